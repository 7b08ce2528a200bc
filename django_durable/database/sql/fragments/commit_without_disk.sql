-- Commit the claim without waiting for the disk. A server crash can lose a claim only if its runs have written nothing.
set_config('synchronous_commit', 'off', true)
