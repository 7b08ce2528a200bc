"""The declarations of steps and workflows, and the registry that maps each name to one workflow."""

import inspect
from annotationlib import Format
from collections.abc import Callable, Iterable, Iterator, Mapping, Sequence
from dataclasses import dataclass, field
from functools import lru_cache, partial
from types import FunctionType, MethodType
from typing import Any, ClassVar, Final, Literal, NamedTuple

from django_durable.core.adapters import Adapter, adapters
from django_durable.core.durations import in_seconds
from django_durable.core.options import NAMES, Options
from django_durable.core.retry import RetryPolicy
from django_durable.core.run import Run
from django_durable.core.validators import (
    check_boolean,
    check_identifier,
    check_integer,
    check_not_template,
    check_optional_duration,
    check_template,
    invalid,
    is_template,
)
from django_durable.declarations import discovery
from django_durable.declarations.placement import check_not_wrapped
from django_durable.declarations.sources import Source
from django_durable.exceptions import (
    DuplicateDeclaration,
    InvalidIdentifier,
    InvalidOption,
    SoftTimeout,
    UnknownWorkflow,
)
from django_durable.exceptions.messages import closest, did_you_mean, quoted
from django_durable.payloads.imports import find_loaded
from django_durable.payloads.key_templates import fill_template
from django_durable.payloads.lazy_instances import unsealed
from django_durable.payloads.row_keys import RowKey, build_row_keys

Call = tuple[tuple[Any, ...], dict[str, Any]]  # the args and kwargs of a call


@lru_cache(maxsize=1024)
def get_signature(function: Callable[..., Any]) -> inspect.Signature:
    """Return a function's signature without its annotations, which may name lazy or missing imports."""
    return inspect.signature(_strip_annotations(function), annotation_format=Format.STRING)


def _strip_annotations(function: Any) -> Any:
    """Return a copy that has only the parameters. Python evaluates annotations even for `Format.STRING`."""
    inner = inspect.unwrap(
        function, stop=lambda each: hasattr(each, "__signature__") or inspect.ismethod(each)
    )
    if isinstance(inner, MethodType):
        return MethodType(_strip_annotations(inner.__func__), inner.__self__)
    if hasattr(inner, "__signature__"):
        return inner
    if isinstance(inner, partial):
        return partial(_strip_annotations(inner.func), *inner.args, **inner.keywords)
    if isinstance(inner, FunctionType):
        return FunctionType(
            inner.__code__, {}, None, inner.__defaults__, inner.__closure__, inner.__kwdefaults__
        )
    return inner


@lru_cache(maxsize=1024)
def explain_mismatch(function: Callable[..., Any], count: int, names: tuple[str, ...]) -> str:
    """Return why the function cannot take `count` positional arguments and these keywords, or else ""."""
    try:
        get_signature(function).bind(*range(count), **dict.fromkeys(names))
    except TypeError as error:
        return str(error)
    return ""


@lru_cache(maxsize=1024)
def _get_positional_names(function: Callable[..., Any]) -> tuple[str, ...]:
    return tuple(
        each.name for each in get_signature(function).parameters.values() if each.kind in BY_POSITION
    )


def name_parameters(parameters: Iterable[inspect.Parameter]) -> list[str]:
    """Return the names that are stored with positional arguments. That of `*args` keeps its asterisk."""
    return [
        each.name if each.kind in BY_POSITION else f"*{each.name}"
        for each in parameters
        if each.kind <= inspect.Parameter.VAR_POSITIONAL
    ]


KEY = "idempotency_key"
STEP_RESULT, STEP_KEY = "step_result", "step_idempotency_key"  # An undo may have these parameters.
MAX_MEGABYTES = 1 << 40
RESERVED_PREFIX = "durable."  # the prefix of the names that the package records itself
BY_POSITION = (inspect.Parameter.POSITIONAL_ONLY, inspect.Parameter.POSITIONAL_OR_KEYWORD)
KEYS = ("limit_key", "partition_key")  # options that may be templates, filled from the arguments
TWO_FUNCTIONS = (
    "two functions have the name {0!r}, so one would execute in place of the other. Give each its own name, "
    "or one with name=. If they have a decorator in common, it needs functools.wraps()."
)


def check_not_declared(function: object, decorator: str) -> None:
    """Raise TypeError if the function is already a step or workflow, since its options would be lost."""
    declared = getattr(function, "declaration", None)
    if isinstance(declared, StepDeclaration | WorkflowDeclaration) and not inspect.isfunction(function):
        raise TypeError(
            f"@{decorator} expects a plain function, but {quoted(function)} is already a step or workflow. "
            "Pass all options to one decorator, or call it from another function."
        )


def get_function_path(function: object, decorator: str) -> str:
    """Return the dotted path of a function. Raise TypeError if it is not a function."""
    where = [getattr(function, name, None) for name in ("__module__", "__qualname__")]
    if callable(function) and not isinstance(function, type) and all(type(part) is str for part in where):
        return ".".join(map(str, where))
    raise TypeError(
        f"@{decorator} expects a function, got {quoted(function)}. Pass options as keywords, as in "
        f'@{decorator}(name="…"). To use a partial or a callable object, wrap it in a function.'
    )


def get_workflow_path(function: Callable[..., Any]) -> str:
    """Return the dotted path of a workflow function. Reject methods, because a worker has no instance."""
    check_not_declared(function, "workflow")
    path, name = get_function_path(function, "workflow"), function.__qualname__
    is_in_class = "." in name.rpartition("<locals>.")[2]
    if is_in_class and next(iter(get_signature(function).parameters), "") in ("self", "cls"):
        raise TypeError(
            f"{name} is a method, and a worker has no instance to call it on. To use @workflow, move it out "
            "of the class and pass the data that it needs, such as the primary key, as arguments."
        )
    return path


def check_string_list(name: str, given: Iterable[str]) -> tuple[str, ...]:
    """Return the strings of the option `name` as a tuple.

    Raise InvalidOption for a single string, which would be split into characters.
    """
    if isinstance(given, str):
        raise InvalidOption(f"{name} must be a list of strings, such as [{quoted(given)}], got a string")
    return tuple(given)


def _check_name(kind: str, name: str) -> None:
    check_identifier(kind, name)
    if name.startswith(RESERVED_PREFIX):
        raise InvalidIdentifier(
            kind, f"must not begin with the reserved prefix {RESERVED_PREFIX!r}, got {quoted(name)}"
        )


def _check_body(what: str, function: Callable[..., Any]) -> None:
    if inspect.isgeneratorfunction(function) or inspect.isasyncgenfunction(function):
        raise InvalidOption(f"{what} must not be a generator. Return a list, or write to a stream.")


# The option `isolated`: no process, a new process for each attempt, or a process that serves many.
Isolation = bool | Literal["reuse"]
REUSE: Final = "reuse"


def check_isolation(value: object) -> None:
    if not isinstance(value, bool) and value != REUSE:
        raise invalid("isolated", f"{REUSE!r}, True or False", value)


class Limits(NamedTuple):
    """The limits of one attempt of a step or an isolated task. Times are in seconds, and memory is in MB."""

    timeout: float | None
    soft_timeout: float | None
    max_memory: int | None
    reuses_process: bool = False

    @classmethod
    def clean(
        cls, owner: str, isolated: Isolation, timeout: Any, soft_timeout: Any, max_memory: Any
    ) -> Limits:
        """Validate a step's or task's time and memory options, and return them as `Limits`.

        Raise InvalidOption for a bad value. `owner` names the step or task in that error's message.
        """
        hard = in_seconds(check_optional_duration(f"the timeout of {owner}", timeout, positive=True))
        soft = in_seconds(
            check_optional_duration(f"the soft_timeout of {owner}", soft_timeout, positive=True)
        )
        for name, value in (("soft_timeout", soft), ("max_memory", max_memory)):
            if value is not None and not isolated:
                raise InvalidOption(f"{name} requires a separate process. Give {owner} isolated=True.")
        if hard is not None and soft is not None and soft >= hard:
            raise InvalidOption(
                f"the soft_timeout of {owner} ({soft:g} s) must be shorter than its timeout ({hard:g} s)"
            )
        if max_memory is not None and (type(max_memory) is not int or not 1 <= max_memory <= MAX_MEGABYTES):
            raise InvalidOption(
                f"the max_memory of {owner} must be an integer from 1 to {MAX_MEGABYTES} (megabytes), "
                f"got {quoted(max_memory)}"
            )
        return cls(hard, soft, max_memory, isolated == REUSE)


@dataclass(frozen=True, slots=True, kw_only=True)
class FunctionDeclaration:
    """What the declarations of steps and workflows have in common."""

    name: str
    function: Callable[..., Any]
    retries: RetryPolicy
    source: Source | None = None  # set by the decorators
    is_async: bool = field(init=False)

    @property
    def parameters(self) -> tuple[str, ...]:
        """The names of the positional parameters, in order."""
        return _get_positional_names(self.function)

    def list_parameters(self) -> list[inspect.Parameter]:
        """Return the parameters whose arguments are stored with a call."""
        return list(get_signature(self.function).parameters.values())

    def arguments(self, args: tuple[Any, ...], kwargs: Mapping[str, Any]) -> dict[str, Any]:
        """Map each parameter to its argument or default. Raise TypeError if the arguments don't match."""
        bound = get_signature(self.function).bind(*args, **kwargs)
        bound.apply_defaults()
        return bound.arguments

    def check_not_replaced(self, name: str, found: object) -> None:
        """Raise DuplicateDeclaration if `found`, which a worker would find by `name`, is another function."""
        source = found.source if isinstance(found, FunctionDeclaration) else None
        if self.source and source and self.source.differs_from(source):
            raise DuplicateDeclaration(TWO_FUNCTIONS.format(name))


@dataclass(frozen=True, slots=True, kw_only=True)
class StepDeclaration(FunctionDeclaration):
    """A step function and its options. `timeout` is in seconds per attempt, and `max_memory` is in MB."""

    atomic: bool = False
    timeout: float | None = None
    soft_timeout: float | None = None
    soft_timeout_error: type[BaseException] = SoftTimeout
    # For Celery tasks: whether to raise SystemExit in the step's process before it is killed to stop the run.
    may_clean_up: Callable[[], bool] | None = None
    isolated: Isolation = False
    max_memory: int | None = None
    undo: StepDeclaration | None = None
    limit_key: str | None = None
    cost: int | Callable[..., int] = 1
    ignore_changes: tuple[str, ...] = ()
    title: str = field(init=False)  # how messages refer to the step
    async_call: str = field(init=False)  # the call that messages suggest for an async workflow
    wants_idempotency_key: bool = field(init=False)

    def __post_init__(self) -> None:
        _check_name("step name", self.name)
        _check_body(f"step {self.name!r}", self.function)
        check_boolean("atomic", self.atomic)
        key = get_signature(self.function).parameters.get(KEY)
        wants_key = key is not None and key.kind is not inspect.Parameter.POSITIONAL_ONLY
        object.__setattr__(self, "wants_idempotency_key", wants_key)
        object.__setattr__(self, "title", f"step {self.name!r}")
        object.__setattr__(self, "async_call", f"{getattr(self.function, '__name__', 'its')}.acall()")
        object.__setattr__(self, "is_async", inspect.iscoroutinefunction(self.function))
        limits = Limits.clean(self.title, self.isolated, self.timeout, self.soft_timeout, self.max_memory)
        object.__setattr__(self, "timeout", limits.timeout)
        object.__setattr__(self, "soft_timeout", limits.soft_timeout)
        if self.atomic and self.is_async:
            raise InvalidOption(
                f"{self.title} is atomic and cannot be async, because Django has no async transactions"
            )
        self._check_isolation()
        self._check_limit_key()
        self._check_ignored()
        if self.isolated:
            isolated_steps.add((self.name, limits.reuses_process))

    def _check_isolation(self) -> None:
        """Check that an isolated step can be imported and run by a process with its own connection."""
        if isinstance(self.isolated, str):
            check_isolation(self.isolated)
        if self.isolated and (self.atomic or self.is_async):
            raise InvalidOption(f"{self.title} is isolated, so it cannot be async or atomic")
        error = self.soft_timeout_error
        if not (isinstance(error, type) and issubclass(error, BaseException)):
            raise invalid("soft_timeout_error", "an exception class", error)
        if self.isolated and "<locals>" in self.function.__qualname__:
            raise InvalidOption(f"{self.title} is isolated, so it must be defined at module level")

    def _check_limit_key(self) -> None:
        if not callable(self.cost):
            check_integer(f"the cost of {self.title}", self.cost)
        if self.limit_key is None:
            if self.cost != 1:
                raise InvalidOption(f"{self.title} has a cost, so it needs a limit_key")
        elif is_template(check_identifier("limit key", self.limit_key)):
            check_template("limit_key", self.limit_key, get_signature(self.function).parameters, self.title)

    def _check_ignored(self) -> None:
        parameters = get_signature(self.function).parameters
        for name in self.ignore_changes:
            if not (isinstance(name, str) and name in parameters):
                hint = did_you_mean(closest(str(name), parameters)) or f". It has: {', '.join(parameters)}"
                raise InvalidOption(f"ignore_changes: {self.title} has no parameter {quoted(name)}{hint}")

    def get_key_and_cost(self, args: tuple[Any, ...], kwargs: Mapping[str, Any]) -> tuple[str, int]:
        """Return the limit key of a step call, and how many units of its rate limit each attempt uses."""
        key, cost = self.limit_key, self.cost
        if is_template(key):
            key = fill_template(str(key), self.arguments(args, kwargs))
        if callable(cost):
            cost = cost(*args, **{name: value for name, value in kwargs.items() if name != KEY})
        return check_identifier("limit key", key), check_integer(f"the cost of {self.title}", cost, 0) or 1

    @property
    def path(self) -> str:
        """The step's import path, "module:name", which is stored when it is used as an `undo`."""
        return f"{getattr(self.function, '__module__', '')}:{self.name}"

    def check_undo(self, args: tuple[Any, ...], kwargs: Mapping[str, Any]) -> str:
        """Check that this step's `undo` step accepts these arguments, and return its "module:name" path.

        Raise TypeError if it doesn't, and DuplicateDeclaration if another step has the same path.
        """
        undo = self.undo
        assert undo is not None
        if mismatch := undo.explain_undo_mismatch(args, kwargs):
            raise TypeError(f"{undo.title} must take the arguments of {self.title} to undo it: {mismatch}")
        undo.check_not_replaced(undo.path, steps.get(undo.path))
        return undo.path

    def check_importable(self) -> None:
        """Raise DuplicateDeclaration if the step is isolated, and its process would import another one."""
        if self.isolated:
            module, name = self.function.__module__, self.function.__qualname__
            found = getattr(find_loaded(module, name), "declaration", None)
            self.check_not_replaced(f"{module}.{name}", found)

    def explain_undo_mismatch(self, args: Sequence[Any], kwargs: Mapping[str, Any]) -> str:
        """Return why this step cannot undo a call with these arguments, or an empty string if it can."""
        supplied = self.get_undo_parameters(args, kwargs)
        if self.lacks_idempotency_key(args, kwargs):
            supplied[KEY] = None
        return explain_mismatch(self.function, len(args), (*kwargs, *supplied))

    def get_undo_parameters(self, args: Sequence[Any], kwargs: Mapping[str, Any]) -> dict[str, Any]:
        """Return which of `step_result` and `step_idempotency_key` this undo step takes but wasn't given.

        The result maps each name to the parameter's default, or to None if it has none.
        """
        parameters = get_signature(self.function).parameters
        given = {*kwargs, *self.parameters[: len(args)]}
        asked = [parameters[name] for name in (STEP_RESULT, STEP_KEY) if name in parameters.keys() - given]
        return {each.name: None if each.default is each.empty else each.default for each in asked}

    @property
    def needs_idempotency_key(self) -> bool:
        """Whether the step has a parameter `idempotency_key` without a default."""
        wanted = self.wants_idempotency_key
        return wanted and get_signature(self.function).parameters[KEY].default is inspect.Parameter.empty

    def has_empty_idempotency_key(self, args: Sequence[Any], kwargs: Mapping[str, Any]) -> bool:
        """Return whether this call passes None or an empty string as its idempotency key."""
        given = dict(zip(self.parameters, args, strict=False), **kwargs)
        return KEY in given and given[KEY] in (None, "")

    def lacks_idempotency_key(self, args: Sequence[Any], kwargs: Mapping[str, Any]) -> bool:
        """Return whether the step takes an idempotency key that this call does not pass."""
        if not self.wants_idempotency_key or KEY in kwargs:
            return False
        return KEY not in self.parameters[: len(args)]


def check_undo(undo: object) -> StepDeclaration | None:
    """Return the declaration of the step given as `undo`, or raise InvalidOption."""
    check_not_wrapped(undo, "step")
    declared = getattr(undo, "declaration", None)
    if undo is not None and not isinstance(declared, StepDeclaration):
        raise invalid("undo", "a @step function", undo)
    if declared is not None and declared.undo is not None:
        raise InvalidOption(f"{declared.title} undoes another step, so it cannot have an undo itself")
    return declared


def check_handler(on_failure: object) -> WorkflowDeclaration | None:
    """Return the declaration of the workflow given as `on_failure`, or raise InvalidOption."""
    if on_failure is None:
        return None
    check_not_wrapped(on_failure, "workflow")
    declared = getattr(on_failure, "declaration", None)
    if not isinstance(declared, WorkflowDeclaration) or getattr(on_failure, "options", 0) != declared.options:
        raise invalid("on_failure", "a @workflow function, without using()", on_failure)
    title = f"the failure handler {declared.name!r}"
    if mismatch := explain_mismatch(declared.function, 1, ()):
        raise InvalidOption(f"{title} must take one argument, the handle of the run: {mismatch}")
    if declared.depends_on_arguments or declared.options.ordered:
        raise InvalidOption(f"{title} cannot be ordered, or have keys or about= that refer to its arguments")
    return declared


def check_about(about: object, function: Callable[..., Any], owner: str) -> tuple[str, ...]:
    """Validate a decorator's `about` option, and return it as a tuple of parameter names.

    These parameters hold the model instances to which a run is linked. Raise InvalidOption if `function`
    lacks one of them.
    """
    names = () if about is None else tuple(about) if isinstance(about, list | tuple) else (about,)
    for name in names:
        if not isinstance(name, str) or name not in get_signature(function).parameters:
            raise InvalidOption(
                f"about must name a parameter of {owner}, got {quoted(name)}. "
                "To pass a model instance, use using(about=…)."
            )
    return names


def find_row_keys(names: Iterable[str], arguments: Mapping[str, Any]) -> tuple[RowKey, ...]:
    """Return the keys, such as "shop.order:7", of the model instances in the arguments called `names`.

    None is skipped. Raise InvalidOption for a value that doesn't identify a row.
    """
    return tuple(
        key for name in names for key in build_row_keys(arguments[name], f"the argument {name!r} in about=")
    )


@dataclass(frozen=True, slots=True, kw_only=True)
class WorkflowDeclaration(FunctionDeclaration):
    """A workflow function and its default options.

    `origin` is the function's dotted path. It is used to detect two functions with the same workflow name.
    """

    is_task: ClassVar[bool] = False

    origin: str
    aliases: tuple[str, ...] = ()
    options: Options
    schedulable: bool = False  # whether it can be scheduled at runtime, for example in the admin
    on_failure: WorkflowDeclaration | None = None
    about: tuple[str, ...] = ()  # the parameters that hold the rows which a run is about
    headers: Mapping[str, Any] = field(default_factory=dict)  # for runs that a schedule starts
    templates: Mapping[str, str] = field(init=False)  # the options that contain placeholders, by name

    def __post_init__(self) -> None:
        _check_name("workflow name", self.name)
        for alias in self.aliases:  # An alias may be an old name that _check_name() would reject.
            check_identifier("workflow name", alias)
        _check_body(f"workflow {self.name!r}", self.function)
        check_boolean("schedulable", self.schedulable)
        templates = {name: key for name in KEYS if is_template(key := getattr(self.options, name))}
        object.__setattr__(self, "templates", templates)
        for option, key in templates.items():
            check_template(option, key, get_signature(self.function).parameters, f"workflow {self.name!r}")
        object.__setattr__(self, "is_async", inspect.iscoroutinefunction(self.function))

    def get_retry_delay(self, run: Run, error: BaseException) -> float | None:
        """Return the seconds until the next attempt after this error, or None if there is none."""
        failures = run.attempt + 1
        if failures < run.max_attempts and self.retries.allows(error):
            return self.retries.delay(failures, error)
        return None

    def identify_scheduled_call(
        self, options: Options, given: str, serialization: str
    ) -> tuple[str | None, str | None]:
        """Return the deduplication id for a scheduled run, and the hash that equal calls of a task share."""
        return options.deduplication_id, None

    @property
    def queue(self) -> str | None:
        return self.options.queue

    def get_template(self, option: str) -> object:
        """Return what the decorator makes a key from, such as "user:{user_id}" for `limit_key`."""
        return self.templates.get(option)

    def get_call_options(
        self, read_call: Callable[[], Call], templates: Mapping[str, Any] | None = None
    ) -> Options:
        """Return the options that the decorator gives a call. Its arguments are read only if they matter.

        `templates` are those of an earlier call. Only a task's can differ from the decorator's.
        """
        return self._fill_keys(self.options, self.arguments(*read_call())) if self.templates else self.options

    def _fill_keys(self, options: Options, arguments: Mapping[str, Any]) -> Options:
        """Fill in templates such as `limit_key="account:{account_id}"`, unless `options` overrides them."""
        templates = {name: key for name, key in self.templates.items() if getattr(options, name) == key}
        keys = {name: fill_template(template, arguments) for name, template in templates.items()}
        return options.changed({"templates": templates}, **keys)

    def check_literal_keys(self, options: Mapping[str, Any]) -> None:
        """Raise InvalidOption if a caller's key or id is a template. Only the decorator's are filled in."""
        for name in (*KEYS, "id", "deduplication_id"):
            if (key := options.get(name)) is not None and key != getattr(self.options, name):
                self.check_literal_key(name, key)

    def check_literal_key(self, option: str, key: object) -> None:
        if isinstance(key, str):
            check_not_template(option, key, [each.name for each in self.list_parameters()], self.name)

    def fill_options(self, options: Options, args: tuple[Any, ...], kwargs: Mapping[str, Any]) -> Options:
        """Return the options for one run, completed from the arguments of the call.

        This fills in placeholders such as `limit_key="account:{account_id}"`, and links the run to the model
        instances in the parameters that the decorator's `about` option names.
        """
        if not self.depends_on_arguments:
            return options
        arguments = self.arguments(args, kwargs)
        with unsealed():
            if self.about:
                about = (*find_row_keys(self.about, arguments), *build_row_keys(options.about))
                options = options.changed(about=about or None)
            return self._fill_keys(options, arguments) if self.templates else options

    def complete_options(self, given: Options, call: Call) -> Options:
        """Return the decorator's options for a call, overridden by those given to `enqueue_by_name()`."""
        return self.fill_options(self.options.changed(**given.list_changes(Options())), *call)

    @property
    def depends_on_arguments(self) -> bool:
        return bool(self.about or self.templates)

    def check_call(self, args: tuple[Any, ...], kwargs: Mapping[str, Any]) -> None:
        """Raise TypeError for wrong arguments now, in the caller, rather than later in a worker."""
        workflows.check_current(self)
        if mismatch := explain_mismatch(self.function, len(args), tuple(kwargs)):
            raise TypeError(
                f"workflow {self.name!r} cannot be called with these arguments: "
                f"{mismatch}{self._suggest_using(kwargs)}"
            )

    def _suggest_using(self, kwargs: Mapping[str, Any]) -> str:
        options = [
            name for name in kwargs if name in NAMES and name not in get_signature(self.function).parameters
        ]
        if not options:
            return ""
        shown = ", ".join(f"{name}=…" for name in options)
        return f". Pass options to using(), as in .using({shown}).enqueue(…)"


class Registry:
    """Maps names to workflows. A function may register again, so that modules can be reloaded."""

    def __init__(self) -> None:
        self._declared: dict[str, WorkflowDeclaration] = {}
        self._task_paths: dict[str, str] = {}  # for the names and aliases that tasks have chosen
        self._sources: dict[str, Source] = {}  # the function that last claimed each name
        self._find: Callable[[str], WorkflowDeclaration | None] = lambda name: None

    def register_finder(self, find: Callable[[str], WorkflowDeclaration | None]) -> None:
        """Set the function that looks up a name which isn't registered yet.

        `find` returns a declaration or None. The one from `apps` imports a django.tasks task by its dotted
        path, with `tasks.execution.import_declaration()`.
        """
        self._find = find

    def add(self, declaration: WorkflowDeclaration) -> None:
        names = (declaration.name, *declaration.aliases)
        for name in names:
            self._check_duplicate(name, declaration.origin)
        if declaration.source is not None:
            self.claim(names, declaration.source)
        for name in names:
            self._declared[name] = declaration

    def claim(self, names: Sequence[str], source: Source) -> None:
        """Reserve names for a workflow or task. Raise DuplicateDeclaration if another function has one."""
        for name in names:
            if name in self._sources and self._sources[name].conflicts_with(source):
                raise DuplicateDeclaration(TWO_FUNCTIONS.format(name))
        self._sources.update(dict.fromkeys(names, source))

    def check_current(self, declaration: WorkflowDeclaration) -> None:
        """Raise DuplicateDeclaration if another function has replaced this one or its failure handler."""
        declaration.check_not_replaced(declaration.name, self._declared.get(declaration.name))
        if declaration.on_failure is not None:
            self.check_current(declaration.on_failure)

    def add_task_names(self, names: Sequence[str], path: str) -> None:
        """Map a task's custom name and aliases to its dotted path."""
        for name in names:
            _check_name("task name", name)
            self._check_duplicate(name, path)
        # The task's declaration isn't registered until it is first looked up.
        task_paths.add(path)
        self._task_paths.update(dict.fromkeys(names, path))

    def get_task_path(self, name: str) -> str:
        """Return the dotted path of the task with this name or alias. By default, the path is the name."""
        discovery.import_postponed()
        return self._task_paths.get(name, name)

    def knows(self, name: str) -> bool:
        """Return whether a workflow or task with this name exists.

        Unlike `name in registry`, this imports and registers a task that hasn't been used yet.
        """
        if name not in self and (found := self._find(name)) is not None:
            self.add(found)
        return name in self._declared

    def has_imported(self, name: str) -> bool:
        """Like `knows()`, but without importing the module of a task, which the caller may want to avoid."""
        return name in self or (self.is_task(name) and self.knows(name))

    def get(self, name: str) -> WorkflowDeclaration:
        if name not in self._declared and not self.knows(name):
            raise UnknownWorkflow(name, self.meant_by(name))
        return self._declared[name]

    def list_names(self, name: str) -> tuple[str, ...]:
        """Return a workflow's current name and then its aliases, which older runs may have."""
        if not self.has_imported(name):
            return (name,)
        declaration = self._declared[name]
        return (declaration.name, *declaration.aliases)

    def find_adapter(self, name: str) -> Adapter | None:
        """Return the adapter if `name` is registered as a task of another library, such as Celery."""
        if name in self:
            for adapter in adapters:
                if self._declared[name].function is adapter.get_body():
                    return adapter
        return None

    def list_parameters(self, name: str) -> list[inspect.Parameter] | None:
        """Return the parameters of a workflow or task, or None if this process lacks its code."""
        if adapter := self.find_adapter(name):
            return adapter.list_parameters(name)
        return self.get(name).list_parameters() if self.knows(name) else None

    def is_task(self, name: str) -> bool:
        """Return whether this is the name of a Django task, or of a task of a library such as Celery.

        Unlike `knows()`, this doesn't import the task's module.
        """
        if name in self:
            return self.get(name).is_task or bool(self.find_adapter(name))
        return self.get_task_path(name) in task_paths

    def meant_by(self, name: str) -> str | None:
        """Return the registered name most similar to `name`, for a "Did you mean" hint, or None.

        `name` may be a dotted path or just a function name.
        """
        # Another thread may add to the registry. A task isn't declared until it is first looked up.
        named = dict(self._task_paths)
        names = sorted({*list(self._declared), *named, *(task_paths - set(named.values()))})
        short = {known.rpartition(".")[2]: known for known in names}
        close = name if name in short and name not in names else closest(name, names) or closest(name, short)
        return close if close is None or close in names else short[close]

    def remove(self, declaration: WorkflowDeclaration) -> None:
        self._declared = {name: each for name, each in self._declared.items() if each is not declaration}
        self._sources = {name: each for name, each in self._sources.items() if each is not declaration.source}

    def __contains__(self, name: str) -> bool:
        if name not in self._declared:
            discovery.import_postponed()
        return name in self._declared

    def __iter__(self) -> Iterator[WorkflowDeclaration]:
        discovery.import_postponed()
        declarations = list(self._declared.values())  # Another thread may add to the registry.
        return iter({id(declaration): declaration for declaration in declarations}.values())

    def _check_duplicate(self, name: str, origin: str) -> None:
        owner = self._declared[name].origin if name in self._declared else self._task_paths.get(name)
        if owner not in (None, origin):
            raise DuplicateDeclaration(
                f"two workflows have the name {name!r}: {owner} and {origin}. "
                "Rename one with name=, or remove the alias."
            )


workflows: Registry = Registry()
# All steps by their path, so that a stored undo can be found.
steps: dict[str, StepDeclaration] = {}
# The dotted paths of all tasks that have been imported.
task_paths: set[str] = set()

# The name of each isolated step and task, and whether it reuses processes.
isolated_steps: set[tuple[str, bool]] = set()
# The dotted paths of the schedulable tasks. `workflows` resolves them once the models are loaded.
schedulable_tasks: set[str] = set()
