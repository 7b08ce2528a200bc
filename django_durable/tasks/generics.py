"""Django's task classes with type arguments. They are generic only in the stubs for type checkers."""

from typing import TYPE_CHECKING, Any

from django.tasks import Task, TaskContext, TaskResult

type AnyTaskResult = TaskResult[..., Any]
type TaskResults[**P, R] = list[TaskResult[P, R]]

if TYPE_CHECKING:
    AnyTask = Task[..., Any]
    AnyTaskContext = TaskContext[..., Any]

    class GenericTask[**P, R](Task[P, R]): ...

else:
    AnyTask = Task
    AnyTaskContext = TaskContext

    class GenericTask[**P, R](Task): ...
