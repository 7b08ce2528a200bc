-- Reset the settings, user and role of a session behind a pooler, except for those that are still as they were found.
-- They may come from the pooler's connect query, and other clients may rely on them. `found` has only digests, so this
-- never brings back a value that someone has reset, or copies one to another session.
--   indexes    none
--   locks      nothing
--   returns    nothing
DO $$
DECLARE
    unchanged jsonb := (
        SELECT jsonb_object_agg(setting.key, current_setting(setting.key, true))
        FROM jsonb_each_text(%(found)s) AS setting
        WHERE hashtextextended(current_setting(setting.key, true), 0)::text = setting.value
    );
BEGIN
    RESET ALL;
    RESET SESSION AUTHORIZATION;
    RESET ROLE;
    PERFORM set_config(setting.key, setting.value, false) FROM jsonb_each_text(unchanged) AS setting;
END $$
