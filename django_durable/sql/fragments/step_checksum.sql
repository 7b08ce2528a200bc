-- A number that changes whenever the checkpoint `s` is written, by whichever statement.
-- It includes the time because a promoted replica reuses the row addresses and transaction ids of lost commits.
hashtidextended(s.ctid, s.xmin::text::bigint # (date_part('epoch', s.completed_at) * 1000000)::bigint)
