-- Drop the sequence of the unused column `arrival`, which an upgraded database has.
DROP SEQUENCE IF EXISTS durable_arrival_seq
