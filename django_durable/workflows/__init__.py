"""Executes one run, from its claim to its outcome.

A workflow is an ordinary function whose *durable calls*, such as steps and sleeps, are numbered and recorded
in the run's *history*. To continue a run, a worker calls the function again from its first line. Each call
that has a record returns it, and the first one without a record executes. To wait for long, a call raises
Suspended, which ends the function and frees the worker's slot. A task has no history, and is simply called.

Begin with `Runner.execute()` in `runner`, which goes through these stages:

    admit      A run that has crashed too often is quarantined instead.
    read       `replay.history` reads the history, if there is one.
    choose     `modes` picks a `Body` for the task or workflow, and gives it a `WorkflowContext`.
    call       The body decodes the arguments and calls the function.
    end        A result completes the run. `outcome.handle_error()` turns an exception into a suspension, a
               retry, a failure or another call, and asks `faults` who is to blame.
    store      The outcome goes to the writer (`runs.writer`), after the run's other writes.

A step that the function calls takes this path, and the other durable calls in `calls/` take a similar one:

    decorators.Step       finds the context, and calls `steps.call.call_step()`.
    runtime.driver        begins the call, and does its waiting for sync or async code.
    runtime.context       gives it a step number, and looks for its record.
    steps.call            returns that record, or has `steps.attempts` call the step's function.
    state.journal         sends the result to the writer.

The folders are these. The first three import the others, and never the other way round.

    earlier/       Runs that earlier releases have begun.
    concurrency/   Async workflows, whose asyncio tasks must be replayed in their original order.
    bodies/        Tasks and sync workflows, and what all bodies share.
    steps/         Steps, with their retries, rate limits and batches.
    calls/         The other durable calls: children, sleeps, messages, events and streams.
    processes/     The separate processes of isolated steps and tasks.
    runtime/       The context, the driver, and the checks of what the project's code may do.
    instances/     The model instances of each attempt of a step.
    replay/        Matches calls with their records.
    state/         The parts of a context: its journal, its host, its rules and its reason to stop.
"""
