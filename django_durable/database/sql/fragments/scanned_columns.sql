-- The fields of claims.in_flight.Scanned. The buffers come last, so that they include the subqueries of other columns.
scan.runs, scan.running, scan.groups, scan.last, scan.runs < %(most)s::bigint, {{table_buffers}} - before.buffers
