-- The arrays of checkpoints as the rows `s`. An array that ends early gives nulls.
unnest(
    %(ids)s::text[], %(steps)s::int[], %(names)s::text[], %(outputs)s::text[], %(errors)s::text[],
    %(serializations)s::text[], %(children)s::text[], %(attempts)s::int[], %(seconds)s::float8[], %(keys)s::text[],
    %(marks)s::text[], %(digests)s::text[], %(tokens)s::uuid[], %(previous)s::int[]
) WITH ORDINALITY AS s (
    workflow_id, step, name, output, error, serialization, child, attempts, seconds, key, fingerprints, digest, token,
    previous, position
)
