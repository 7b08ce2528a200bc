"""Finds the runs that hold a person's data, and decides which of them an erasure may cancel or delete."""

import json
import re
from collections import defaultdict
from collections.abc import Callable, Collection, Iterator, Mapping, Sequence
from contextlib import suppress
from enum import StrEnum
from functools import partial
from itertools import chain
from typing import Any, NamedTuple

from django.core.exceptions import ObjectDoesNotExist
from django.db import DEFAULT_DB_ALIAS, connections, models, transaction
from django.db.models import CASCADE, PROTECT, RESTRICT, Exists, Model, OuterRef, Q, QuerySet, Value
from django.db.models.fields.json import KT

from django_durable.core.adapters import adapters, holds_message
from django_durable.core.headers import FOLLOWS_HEADER, SHARED_HEADER, UNDO_HEADER, Headers
from django_durable.core.record_names import GET_EVENT, LOG_STREAM, RESULT
from django_durable.core.states import ACTIVE, PARKED, Status
from django_durable.database import tenants
from django_durable.database.querysets import may_mention
from django_durable.database.statements import aware
from django_durable.exceptions import MalformedPayload, WorkflowNotFound
from django_durable.models import Message, StepOutput, StreamEntry, Undo, WorkflowStatus
from django_durable.models.about import is_about
from django_durable.models.history import StepOutputQuerySet
from django_durable.models.workflow import UNDO_WORKFLOW
from django_durable.payloads import serializer
from django_durable.payloads.model_references import MARK, collect_references
from django_durable.payloads.row_keys import (
    build_key,
    build_row_keys,
    expand_row_keys,
    parse_row_key,
    split_key,
)
from django_durable.runs import commands
from django_durable.runs.caller_context import build_tenant_filter
from django_durable.runs.conversion import iter_payload_tables
from django_durable.runs.enqueue import DROPPED_ARGUMENTS
from django_durable.runs.headers import read_row_keys
from django_durable.runs.marks import build_publisher_mark

ERASE_WORKFLOW = "django_durable.erase"
COPIES = (RESULT, GET_EVENT)  # the calls whose checkpoints hold a value of another run
# With these values of on_delete, a row can't outlive the one that it refers to.
DEPENDENT = (CASCADE, PROTECT, RESTRICT, models.DB_CASCADE)
PLAIN_KEYS = (models.IntegerField, models.CharField, models.TextField, models.UUIDField)
SCALAR = re.compile(r'"((?:[^"\\]|\\.)*+)"|(-?\d[\d.]*)')  # a string or a number in JSON


class KeepReason(StrEnum):
    """The reasons why `erase()` may keep a run instead of deleting it."""

    SHARED = "shared"  # It is also about another person, or about a row of theirs.
    HOLDER = "holder"  # It is someone else's, and would fail if the person's row were deleted now.
    READER = "reader"  # It is someone else's, and may have passed on a result or an event of the person's.
    NEEDED = "needed"  # Another run can't finish without it.
    UNFINISHED = "unfinished"
    UNDO_FAILED = "undo failed"


class StoredPayload(NamedTuple):
    run: str
    text: str
    tag: str
    is_for_undo: bool


class RunsToErase:
    """The runs in one database that hold a person's data, collected to decide which of them can be erased."""

    def __init__(self, keys: Sequence[str], ids: Collection[str], caller: str | None, using: str) -> None:
        self.caller = caller  # the run that has asked for the erasure
        self.using = using
        self.keys = set(expand_row_keys(keys))
        self.rows = (
            WorkflowStatus.objects.using(using).exclude(name=ERASE_WORKFLOW).defer("input", "output", "error")
        )
        self.runs: dict[str, WorkflowStatus] = {}
        self.readers: defaultdict[str, set[str]] = defaultdict(set)  # run id -> runs that read its result
        self.needs: defaultdict[str, set[str]] = defaultdict(set)  # run id -> runs that it depends on
        self.kept: dict[str, KeepReason] = {}
        self._labels = set(map(_get_label, self.keys))
        self._owners: dict[str, set[str]] = {}
        self._collect([*self.rows.filter(is_about(keys)), *self.rows.filter(pk__in=ids)])
        self.others = self._collect_dependents()  # other runs that depend on those in self.runs

        self._keep([run.pk for run in self.runs.values() if self._is_shared(run)], KeepReason.SHARED)
        unfinished = [run for run in self.runs.values() if run.status in ACTIVE]
        self._keep([run.pk for run in unfinished if SHARED_HEADER in run.headers], KeepReason.UNFINISHED)
        self._keep_needed([*self.kept, *self.others])
        self.spared = set(self.kept)  # To cancel one of these would harm someone else's work.

        self._keep([run.pk for run in unfinished], KeepReason.UNFINISHED)
        self._keep([run.pk for run in self.runs.values() if _owes_undo(run)], KeepReason.UNDO_FAILED)
        self._keep_needed(self.kept)

    def _collect(self, found: list[WorkflowStatus]) -> None:
        """Add these runs to `self.runs`, along with their children, forks, undos and failure handlers."""
        while new := {run.pk: run for run in found if run.pk not in self.runs}:
            self.runs |= new
            successors = set[str]()
            copies = set[str]()
            for run in new.values():
                copies.update(Headers(run.headers).follow_ups)
                copies.update(each["run"] for each in run.activity or () if each.get("event") == "fork")
                for adapter in adapters:
                    dependents = adapter.find_dependents(run)
                    successors.update(dependents.successors)
                    self.readers[run.pk].update(dependents.readers)
                    if dependents.is_needed and not self._is_shared(run):
                        self.kept[run.pk] = KeepReason.NEEDED
            # A child that is older than its parent belongs to an earlier run with the same id. One that isn't
            # about the person, although its parent is, dates from before a continue_as_new().
            children = [
                child
                for child in self.rows.filter(
                    parent_id__in=[run.pk for run in new.values() if not self._is_about(run)]
                )
                if child.created_at >= new[str(child.parent_id)].created_at
            ]
            found = [*children, *self.rows.filter(pk__in=successors | copies)]

    def _is_about(self, run: WorkflowStatus) -> bool:
        return not self.keys.isdisjoint(read_row_keys(run.headers))

    def _is_shared(self, run: WorkflowStatus) -> bool:
        owners = map(self._find_owners, read_row_keys(run.headers))
        return any(each and each.isdisjoint(self.keys) for each in owners)

    def _find_owners(self, key: str) -> set[str]:
        """Follow a row's foreign keys to its owners, such as {"shop.customer:3"} for "shop.order:7"."""
        # An owner is any row of the same model as a row that is being erased.
        if _get_label(key) in self._labels:
            return {key}
        if key not in self._owners:
            owners: set[str] = set()
            self._owners[key] = owners  # Store it first, because foreign keys may form a cycle.
            if (row := find_row(key)) is not None:
                keys = build_row_keys(_iter_required_rows(row), is_strict=False)
                owners.update(*map(self._find_owners, keys))
        return self._owners[key]

    def _collect_dependents(self) -> set[str]:
        """Return the ids of other runs that still depend on the runs being erased, such as for a result."""
        if not self.runs:
            return set()
        uses: defaultdict[str, set[str]] = defaultdict(set)
        unsuccessful = self.rows.filter(status__in=set(Status) - {Status.SUCCESS})
        steps = StepOutput.objects.using(self.using).filter(workflow__in=unsuccessful)
        recorded = ((step.workflow_id, used) for step, used in _iter_references(steps, self.runs))
        for dependent, used in chain(recorded, self._iter_waits(), self._iter_mentions()):
            uses[dependent].add(used)
        parents = self.rows.in_bulk({run.parent_id for run in self.runs.values() if run.parent_id})
        for run in self.runs.values():
            if (parent := parents.get(run.parent_id)) and self._remembers(parent, run):
                uses[parent.pk].add(run.pk)
            if follows := Headers(run.headers).follows:
                # An undo or failure handler reads the original run. Only the undo records what was undone.
                self.needs[run.pk].add(follows)
                if run.name == UNDO_WORKFLOW:
                    self.needs[follows].add(run.pk)
        dependents = {run.pk for run in self.rows.filter(pk__in=uses) if _may_continue(run)}
        for dependent in dependents:
            self.needs[dependent] |= uses[dependent]  # This keeps their dependencies from being erased.
        return dependents - self.runs.keys()

    def _iter_waits(self) -> Iterator[tuple[str, str]]:
        """Yield (waiting run id, awaited run id) for each run that is waiting for a run being erased."""
        is_for_run = may_mention("wait_topic", self.runs) | may_mention("wait_topics", self.runs)
        waiters = self.rows.filter(is_for_run, status=Status.WAITING, wait_topic__isnull=False)
        for waiter in waiters.only("wait_topic", "wait_topics"):
            for topic in waiter.topics or [waiter.topic]:
                if topic.run in self.runs:
                    yield waiter.pk, topic.run
                elif topic.event:
                    yield from ((waiter.pk, run) for run in self.runs if topic.is_event_of(run))

    def _iter_mentions(self) -> Iterator[tuple[str, str]]:
        """Yield (run id, mentioned id) for each unfinished run whose data mentions a run being erased."""
        # The caller may have the ids only to pass them to erase(), and may be waiting for the erasure.
        unfinished = (
            self.rows.filter(status__in=ACTIVE).exclude(pk__in=[*self.runs, self.caller]).values("pk")
        )
        ids = {_as_scalar(run): run for run in self.runs}
        for payload in _iter_payloads(unfinished, self.using, partial(may_mention, ids=ids)):
            text = serializer.convert_to_json(payload.text, payload.tag) or ""
            # A Celery message names the tasks that led to it, without needing them.
            if not holds_message(text):
                yield from ((payload.run, ids[each]) for each, _ in SCALAR.findall(text) if each in ids)

    def find_key_holders(self, pks: Mapping[Any, object]) -> set[str]:
        """Return the ids of the runs that still need the primary key of a row that is about to be deleted."""
        live = [run for run in self.runs.values() if run.status in (*ACTIVE, PARKED) or _owes_undo(run)]
        # An undo or a handler reads the payloads of the run that it follows.
        in_use = {each for run in live for each in (run.pk, Headers(run.headers).follows)}
        holders = set()
        for payload in _iter_payloads(list(self.runs.keys() & in_use), self.using):
            # If the erasure cancels the run, only the data that is needed to undo its steps matters.
            if not (payload.run in self.spared or payload.is_for_undo):
                continue
            about = expand_row_keys(read_row_keys(self.runs[payload.run].headers))
            # `pks` maps row keys to primary keys, as in {"shop.order:7": 7}.
            wanted = {_as_scalar(pks[key]) for key in about if key in pks}
            text = serializer.convert_to_json(payload.text, payload.tag) or ""
            if not wanted.isdisjoint(chain.from_iterable(SCALAR.findall(text))):
                holders.add(payload.run)
        return holders

    def _remembers(self, parent: WorkflowStatus, child: WorkflowStatus) -> bool:
        """Return whether a parent run could still ask for the result of this child run."""
        restarted_at = Headers(parent.headers).restarted_at
        if restarted_at is None or aware(child.created_at) >= restarted_at:
            return True
        # After continue_as_new(), the parent knows the child's id only if its stored data contains it.
        payloads = _iter_payloads([parent.pk], self.using)
        texts = [serializer.convert_to_json(payload.text, payload.tag) for payload in payloads]
        return any(text is None or json.dumps(child.pk, ensure_ascii=False) in text for text in texts)

    def _keep(self, ids: Collection[str], reason: KeepReason) -> None:
        self.kept |= dict.fromkeys((each for each in ids if self.kept.get(each) != KeepReason.SHARED), reason)

    def _keep_needed(self, run_ids: Collection[str]) -> None:
        """Mark every run that these runs depend on, directly or indirectly, so that `erase()` keeps it."""
        while run_ids:
            needed = {each for run_id in run_ids for each in self.needs[run_id] if each in self.runs}
            run_ids = needed - self.kept.keys()
            self._keep(run_ids, KeepReason.NEEDED)

    def erase(self) -> int:
        """Delete the person's runs, except those that must be kept, and return how many were deleted.

        Copies of their results and events in other runs' histories are erased too. Call this in a
        transaction.
        """
        wanted = sorted(self.runs.keys() - self.kept.keys())
        ids = commands.lock_allowed("delete", wanted, self.using)
        self._keep(set(wanted).difference(ids), KeepReason.UNFINISHED)  # They have just been restarted.
        for adapter in adapters:
            adapter.erase([self.runs[each] for each in ids])
        commands.delete(ids, using=self.using)
        # Nothing says whose arguments these are.
        Message.objects.using(self.using).filter(topic=DROPPED_ARGUMENTS, consumed_step=None).delete()
        steps = StepOutput.objects.using(self.using)
        parents = {self.runs[each].parent_id for each in ids}
        steps.filter(workflow_id__in=parents, child__in=ids).clear_marks()
        for step, source in _iter_references(steps.filter(name__in=COPIES), ids):  # This can't use an index.
            self.readers[source].add(step.workflow_id)
            # A fork of a reader must not continue with a value that the run never returned.
            error = serializer.encode_error(WorkflowNotFound(source, "it has been erased"))
            steps.filter(pk=step.pk).update(output=None, error=error)
        for each in ids:
            self._keep(self.readers[each] - self.runs.keys(), KeepReason.READER)
        # These runs may have passed the person's data to their steps, and a digest could confirm a guess.
        dependents = parents.union(*(self.readers[each] for each in ids))
        steps.filter(workflow_id__in=dependents).exclude(digest=None).update(digest=None)
        return len(ids)


def _iter_references(steps: StepOutputQuerySet, ids: Collection[str]) -> Iterator[tuple[StepOutput, str]]:
    """Yield (step, run id) for each step that started one of these runs, or read its result or event."""
    marks: dict[str | None, str] = {build_publisher_mark(each): each for each in ids}
    for step in steps.referring_to(ids, marks).defer("output", "error"):
        yield step, step.child or marks[step.marks]


def find_row(key: str) -> Model | None:
    """Return the model instance for a key such as "shop.order:7".

    Return None if the row doesn't exist, or if it belongs to a tenant other than the current one.
    """
    using = parts.using if (parts := split_key(key)) else DEFAULT_DB_ALIAS
    if using not in connections or (parsed := parse_row_key(key)) is None:
        return None
    model, pk = parsed
    if key not in expand_row_keys([build_key(model, pk, using)]):
        return None
    columns = len(model._meta.pk_fields)
    rows: QuerySet[Model] = QuerySet(model, using=using)  # Even the base manager may hide soft-deleted rows.
    return rows.filter(pk=pk if columns == 1 else pk.split(",", columns - 1)).first()


def _iter_required_rows(row: Any) -> Iterator[Model]:
    """Yield the rows that this row refers to with a cascading or protecting foreign key."""
    for field in row._meta.concrete_fields:
        if field.is_relation and field.remote_field.on_delete in DEPENDENT:
            with suppress(ObjectDoesNotExist):  # It has just been deleted.
                if (required := getattr(row, field.name)) is not None:
                    yield required


def find_holders(keys: set[str], using: str) -> tuple[set[str], set[str]]:
    """Find the runs that may still load one of the model instances named in `keys`, as in "shop.order:7".

    Return two sets of run ids: all such runs, and those that need the instance to undo a step.
    """
    runs = WorkflowStatus.objects.using(using)
    # Search every unfinished run, because a run can refer to an instance without naming it in `about=`.
    unfinished = runs.filter(status__in=[*ACTIVE, PARKED])
    undoing = runs.filter(name=UNDO_WORKFLOW).exclude(status=Status.SUCCESS)
    # An undo or a handler reads the payloads of the run that it follows.
    followed = (unfinished | undoing).values(run=KT(f"headers__{FOLLOWS_HEADER}"))
    may_refer = partial(_may_refer, pks=set(map(_get_stored_pk, keys)))
    payloads = chain(*(_iter_payloads(ids, using, may_refer) for ids in (unfinished.values("pk"), followed)))
    holding = [payload for payload in payloads if _may_hold(payload.text, payload.tag, keys)]
    if schema := tenants.get_schema():
        # In another tenant's run, the same model and primary key mean the same row only in a shared table.
        own = runs.filter(build_tenant_filter()).only("pk").in_bulk({each.run for each in holding})
        shared = {key for key in keys if not (parts := split_key(key)) or parts.schema != f"{schema}/"}
        holding = [each for each in holding if each.run in own or _may_hold(each.text, each.tag, shared)]
    return {each.run for each in holding}, {each.run for each in holding if each.is_for_undo}


def _may_refer(column: str, pks: set[str | None]) -> Q:
    """Return a condition for JSON that may refer to a row with one of these primary keys. None means any."""
    has_instance = Q(**{f"{column}__contains": MARK})
    return has_instance if None in pks else has_instance & may_mention(column, map(_as_scalar, pks))


def _get_stored_pk(key: str) -> str | None:
    """Return the "7" of "shop.order:7", or None if a reference to the row may spell that differently."""
    if (parsed := parse_row_key(key)) is None:
        return None
    model, pk = parsed
    field: Any = model._meta.pk
    while field.is_relation:
        field = field.target_field
    is_custom = type(field).__module__ != models.Field.__module__
    return pk if isinstance(field, PLAIN_KEYS) and not is_custom else None


def _iter_payloads(
    runs: Sequence[str] | QuerySet[Any], using: str, condition: Callable[[str], Q] | None = None
) -> Iterator[StoredPayload]:
    """Yield these runs' stored arguments, step results, undo arguments, events, messages and streams.

    `condition` takes the name of a column, and selects among the payloads that are stored as plain JSON.
    """
    for rows, (column, *_) in iter_payload_tables(runs, using):
        is_wanted = Q() if condition is None else condition(column) | ~Q(serialization=serializer.NATIVE)
        yield from _read_stored_payloads(rows.filter(is_wanted), column)


def _read_stored_payloads(rows: QuerySet[Any], column: str) -> Iterator[StoredPayload]:
    if rows.model is StreamEntry:
        rows = rows.exclude(key=LOG_STREAM)  # A run doesn't need what it has only logged.
    owner = "pk" if rows.model is WorkflowStatus else "workflow_id"
    # An undo receives the arguments of its step, and may ask for the result.
    undos = Undo.objects.filter(workflow_id=OuterRef("workflow_id"), step_name=OuterRef("name"))
    is_for_undo = Exists(undos) if rows.model is StepOutput else Value(rows.model is Undo)
    values = (
        rows.exclude(**{column: None}).order_by().values_list(owner, column, "serialization", is_for_undo)
    )
    with transaction.atomic(rows.db):  # Behind a pooler, a server-side cursor needs a transaction.
        yield from map(StoredPayload._make, values.iterator())


def _as_scalar(value: object) -> str:
    """Format an id as it appears in JSON, without the quotes."""
    return json.dumps(str(value), ensure_ascii=False)[1:-1]


def _may_hold(text: str, tag: str, keys: set[str]) -> bool:
    if not serializer.may_query(text, tag):
        return False
    try:
        with collect_references() as references:
            serializer.decode(text, tag)
        return not keys.isdisjoint(build_row_keys(references))
    except MalformedPayload, ObjectDoesNotExist:  # No run can use it.
        return False
    except Exception as error:
        if serializer.is_unreadable(error):
            return True
        raise


def _get_label(key: str) -> str:
    return parts.label if (parts := split_key(key)) else key


def _has_undo(run: WorkflowStatus) -> bool:
    return bool(run.headers.get(UNDO_HEADER, {}).get("run") == run.pk)


def _may_continue(run: WorkflowStatus) -> bool:
    """Return whether the run is unfinished, or can be retried or resumed."""
    is_undone = _has_undo(run) and run.status in (Status.ERROR, Status.CANCELLED)
    return run.status != Status.SUCCESS and not is_undone


def _owes_undo(run: WorkflowStatus) -> bool:
    """Return whether the run is an unsuccessful undo, or is quarantined with steps still to undo."""
    if run.name == UNDO_WORKFLOW:
        return run.status not in (*ACTIVE, Status.SUCCESS)
    return run.status == PARKED and _has_undo(run)
