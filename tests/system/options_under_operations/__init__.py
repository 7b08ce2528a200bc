"""Every option against every operation, such as `expires_in` against a move to another queue.

A cell declares a function with one option, and applies one operation. That leaves an unfinished run. The
option's probe then checks that this run behaves as the option promises.

To add a row, write a probe in `options.py`. It has to fail without its option::

    @promise(queue="mail")
    def queue(case):
        drain("default")
        assert not case.starts
        drain("mail")
        assert case.starts

To add a column, write an operation in `operations.py`. It returns the id of the run to probe::

    @operation(covers=["resume"])
    def resume(case):
        run = case.enqueue()
        control.cancel(run)
        control.resume(run)
        return run

Every cell must hold, unless `exceptions.py` lists it. After a change there, update the manual's table with
`python -m tests.system.options_under_operations`. `test_names.py` fails if the code has an option or an
operation that these files don't know. `test_privacy.py` is a second table, of payloads against the places
where they could leak.
"""
