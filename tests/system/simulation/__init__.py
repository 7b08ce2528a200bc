"""A seeded simulation of whole runs: real workers on real PostgreSQL, with simulated time and threads.

A seed chooses the workflows, the commands, the faults and the order of all statements. The invariants of
`durable_health --deep` and a model of the guarantees are checked after each commit.

    python -m tests.system.simulation 0-1999 --processes 2    # prints each seed that fails
    python -m tests.system.simulation 17                      # replays one seed, and prints its trace
    python -m tests.system.simulation 0-199 --feature undo    # draws this feature in every seed

A seed also draws up to three features, such as undos or schedules. Their modules in `features` say what must
hold. The `progress` feature runs only with `--feature`.

A seed repeats exactly as long as the code stays the same, so turn what it finds into an ordinary test.
`pytest tests/system/simulation/check_mutants.py` checks that it still finds each fault in `mutants.py`.
Engine code must get its threads, locks and clock from the names that `runtime.py` replaces.
"""
