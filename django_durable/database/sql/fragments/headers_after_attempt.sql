-- The headers of run `w` once its attempt has ended. If only its mark has kept it from older workers, they may have it again.
(CASE WHEN w.headers ? 'format_of_mark' THEN w.headers - '{min_format,format_of_mark}'::text[] ELSE w.headers END)
