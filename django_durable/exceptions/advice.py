"""Lists the errors that anyone may read, because their messages have names, lines and advice, but no values.

Their tracebacks may have values, since they include other errors.
"""

from django_durable import exceptions

_KINDS = (
    *exceptions.RuleViolation.__subclasses__(),
    *(exceptions.UnexpectedStep, exceptions.CallLeftBehind, exceptions.ArgumentsChanged),
    *(exceptions.ReplayFailed, exceptions.ArgumentMismatch, exceptions.TableMismatch),
    *(exceptions.UnknownWorkflow, exceptions.UnknownPatch, exceptions.UnknownUndo, exceptions.StepNotLoaded),
    *(exceptions.UnknownModel, exceptions.UnknownSerialization, exceptions.PayloadTooLarge),
    *(exceptions.StepTimeout, exceptions.StepOutOfMemory, exceptions.StepProcessDied),
    *(exceptions.TaskInterrupted, exceptions.WorkflowParked, exceptions.WrongDatabase),
    *(exceptions.OutsideWorkflow, exceptions.InsideWorkflow, exceptions.AwaitNeeded),
    *(exceptions.AsyncBodyNeeded, exceptions.UnorderedTask, exceptions.UncountedTask),
    *(exceptions.TooManyBranches, exceptions.InsideTransaction, exceptions.WaitInTransaction),
    exceptions.TransactionLeftOpen,
)
ADVICE = frozenset(f"{exceptions.__name__}.{kind.__name__}" for kind in _KINDS)
