-- Reject JSON that a worker could not read: larger than 8 MiB, deeper than 500 levels, or with the key "$".
CREATE OR REPLACE FUNCTION durable_check_json(what text, value text) RETURNS void
LANGUAGE plpgsql IMMUTABLE SET search_path FROM CURRENT AS $$
DECLARE
    brackets text;
    inner_ones_gone text;
BEGIN
    IF octet_length(value) > 8388608 THEN
        RAISE EXCEPTION USING ERRCODE = 'invalid_parameter_value',
            MESSAGE = what || ' takes ' || octet_length(value) || ' bytes, and 8388608 is the limit: store it elsewhere';
    ELSIF value ~ '[{,]\s*"(\$|\\u0024)"\s*:' THEN
        RAISE EXCEPTION USING ERRCODE = 'invalid_parameter_value',
            MESSAGE = what || ' must not have the key "$", which marks types that JSON lacks: rename it';
    ELSIF length(value) - length(translate(value, '[{', '')) > 500 THEN
        brackets := regexp_replace(regexp_replace(value, '"([^"\\]|\\.)*"', '', 'g'), '[^][{}]+', '', 'g');
        FOR level IN 1..500 LOOP
            inner_ones_gone := replace(replace(brackets, '[]', ''), '{}', '');
            EXIT WHEN inner_ones_gone = brackets;
            brackets := inner_ones_gone;
        END LOOP;
        IF brackets <> '' THEN
            RAISE EXCEPTION USING ERRCODE = 'invalid_parameter_value',
                MESSAGE = what || ' is nested deeper than 500 levels';
        END IF;
    END IF;
END
$$;
