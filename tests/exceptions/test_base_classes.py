"""An `except` clause catches the exceptions that the reference says inherit from its class."""

import pytest

from django_durable import exceptions

SUBCLASSES = {
    ValueError: (
        exceptions.InvalidIdentifier,
        exceptions.InvalidLimit,
        exceptions.InvalidOption,
        exceptions.InvalidSchedule,
        exceptions.PayloadTooLarge,
        exceptions.PayloadUnreadable,
    ),
    TypeError: (exceptions.ArgumentMismatch, exceptions.NotSerializable),
    LookupError: (
        exceptions.ReferenceLost,
        exceptions.UnknownModel,
        exceptions.UnknownSerialization,
        exceptions.UnknownWorkflow,
        exceptions.WorkflowNotFound,
    ),
    TimeoutError: (exceptions.ResultTimeout, exceptions.StepTimeout),
    MemoryError: (exceptions.StepOutOfMemory,),
    RuntimeError: (
        exceptions.AnotherThread,
        exceptions.AsyncBodyNeeded,
        exceptions.AwaitNeeded,
        exceptions.InsideTransaction,
        exceptions.InsideWorkflow,
        exceptions.OutsideWorkflow,
        exceptions.TooManyBranches,
        exceptions.TransactionLeftOpen,
        exceptions.UncountedTask,
        exceptions.UnorderedTask,
        exceptions.WrongDatabase,
    ),
    exceptions.InsideTransaction: (exceptions.WaitInTransaction,),
    exceptions.PayloadUnreadable: (exceptions.MalformedPayload, exceptions.UnknownModel),
    exceptions.StepProcessDied: (exceptions.StepNotLoaded,),
    exceptions.UnexpectedStep: (exceptions.CallLeftBehind, exceptions.ReplayFailed),
    exceptions.WorkflowCancelled: (exceptions.ChildCancelled,),
    exceptions.DurableError: (exceptions.TableMismatch, exceptions.TaskInterrupted),
}
CONTROL_FLOW = {
    exceptions.Cancel,
    exceptions.ContinuedAsNew,
    exceptions.ControlFlow,
    exceptions.DeadlinePassed,
    exceptions.Fail,
    exceptions.GivenUp,
    exceptions.Snooze,
    exceptions.SoftTimeout,
    exceptions.Superseded,
    exceptions.Suspended,
    exceptions.UnknownPatch,
    exceptions.UnknownUndo,
    exceptions.WorkerStopping,
}


@pytest.mark.parametrize("base", SUBCLASSES, ids=lambda base: base.__name__)
def test_an_error_inherits_from_its_documented_base_class(base):
    assert [kind for kind in SUBCLASSES[base] if not issubclass(kind, base)] == []


def test_except_exception_catches_no_control_flow():
    assert {kind for kind in CONTROL_FLOW if issubclass(kind, exceptions.ControlFlow)} == CONTROL_FLOW
    assert {kind for kind in CONTROL_FLOW if issubclass(kind, Exception)} == set()


def test_every_other_exception_is_a_durable_error():
    classes = [value for value in vars(exceptions).values() if isinstance(value, type)]
    own = {kind for kind in classes if kind.__module__ == exceptions.__name__}
    assert {kind for kind in own if not issubclass(kind, exceptions.DurableError)} == CONTROL_FLOW
    assert issubclass(exceptions.DurableError, Exception)


@pytest.mark.parametrize("name", ["NeedsStep", "NeedsWorkflow", "NeverAwaited", "UnsavedChanges"])
def test_one_base_class_catches_the_breaches_of_the_rules(name):
    assert issubclass(getattr(exceptions, name), exceptions.RuleViolation)
