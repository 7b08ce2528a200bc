"""Random programs that combine the features of the workflow API, each under an event such as an outage.

`grammar.py` generates the programs, `workflows.py` executes them, `trials.py` plays their events in a real
worker, and `oracle.py` judges what has happened. A program that fails is shrunk and printed.

To try other programs, run `pytest tests/system/random_programs -k many` with these environment variables:

    PROGRAM_SEEDS=100:3100   a range of seeds, or a single one
    PROGRAM='{...}'          a program from a failure message, which is run once for each seed
    SHRINK_SECONDS=60        the time to spend on shrinking each kind of fault, 20 by default

With `-s`, the test also prints how many programs needed more than one retry.

These shapes are left out, because the manual says that they repeat work or can't continue:

* undos in a run that is to be resumed, retried by hand, forked, rewound or imported, or in a retried child;
* a task as the root, unless it has `at_most_once` and isn't resumed, forked, rewound or imported;
* a function that collects an error, makes further calls, and raises the error later.

So are timeouts that race with a step, which `tests/workflows/replay/asyncio_programs.py` covers, and waits in
the cleanup of a task that outlives its function, which take real time. Loops aren't nested.
"""
