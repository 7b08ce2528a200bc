-- True unless the workflow of run `w` is one of the `paused` ones.
(%(paused)s::text[] IS NULL OR w.name <> ALL(%(paused)s::text[]))
