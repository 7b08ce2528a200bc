-- Reject the same identifiers as Python does, in the same words.
-- Characters are listed by code point, because classes such as [:space:] depend on the locale.
CREATE OR REPLACE FUNCTION durable_check_identifier(kind text, value text) RETURNS void
LANGUAGE plpgsql IMMUTABLE SET search_path FROM CURRENT AS $$
DECLARE
    space CONSTANT text := '[ \u00a0\u1680\u2000-\u200a\u202f\u205f\u3000]';
BEGIN
    IF value IS NULL OR btrim(value) = '' THEN
        RAISE EXCEPTION USING ERRCODE = 'invalid_parameter_value', MESSAGE = kind || ' must not be empty';
    ELSIF value !~ ('[^\u0001-\u0020\u007f-\u00a0\u00ad\u034f\u0600-\u0605\u061c\u06dd\u070f\u0890\u0891\u08e2\u115f'
        '\u1160\u1680\u17b4\u17b5\u180b-\u180f\u2000-\u200f\u2028-\u202f\u205f-\u2064\u2066-\u206f\u2800\u3000\u3164'
        '\ufe00-\ufe0f\ufeff\uffa0\ufff9-\ufffb\U000110bd\U000110cd\U00013430-\U0001343f\U0001bca0-\U0001bca3'
        '\U0001d173-\U0001d17a\U000e0001\U000e0020-\U000e007f\U000e0100-\U000e01ef]') THEN
        RAISE EXCEPTION USING ERRCODE = 'invalid_parameter_value', MESSAGE = kind || ' must contain a visible character';
    ELSIF octet_length(value) > 255 THEN
        RAISE EXCEPTION USING ERRCODE = 'invalid_parameter_value',
            MESSAGE = kind || ' takes ' || octet_length(value) || ' bytes, and 255 is the limit';
    ELSIF value ~ '[\u0001-\u001f\u007f-\u009f\u2028\u2029]' OR value ~ ('^' || space || '|' || space || '$') THEN
        RAISE EXCEPTION USING ERRCODE = 'invalid_parameter_value',
            MESSAGE = kind || ' must not contain control characters or line breaks, nor begin or end with white space';
    END IF;
END
$$;
