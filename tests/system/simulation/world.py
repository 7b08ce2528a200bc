"""One seed: its workers, runs, commands and faults."""

import logging
from collections import Counter
from collections.abc import Callable, Collection, Iterator
from contextlib import contextmanager, nullcontext
from functools import partial
from itertools import count
from typing import Any

from django.conf import settings as django_settings
from django.db import OperationalError, connection, transaction

from django_durable import control, send
from django_durable.core import conf
from django_durable.core.states import ACTIVE, FINAL
from django_durable.exceptions import TransitionRefused, WorkflowNotFound
from django_durable.models import Limit, Queue
from django_durable.worker.maintenance.retention import Pruner
from django_durable.worker.options import WorkerOptions
from django_durable.worker.signals import StopRequests
from django_durable.worker.worker import Worker
from tests.system.simulation import programs
from tests.system.simulation.features.batches import Batches
from tests.system.simulation.features.deploys import Deploys
from tests.system.simulation.features.follow_ups import FollowUps
from tests.system.simulation.features.limits import Limits
from tests.system.simulation.features.notifications import Notifications
from tests.system.simulation.features.progress import Progress
from tests.system.simulation.features.quarantine import Quarantine
from tests.system.simulation.features.rates import Rates
from tests.system.simulation.features.schedules import Schedules
from tests.system.simulation.features.tasks import Tasks
from tests.system.simulation.features.transactions import Transactions
from tests.system.simulation.features.turns import Turns
from tests.system.simulation.model import Attempt, Model
from tests.system.simulation.network import Network
from tests.system.simulation.scheduler import Actor, Failure, Killed, Process, Scheduler
from tests.system.simulation.server import Server

LEASE = 2.0
LONG_LEASE = 15.0  # saves heartbeats in seeds that need no recovery
STUCK_AFTER = 60.0
QUEUE, KEY = "default", "key"
COMMANDS = ("cancel", "retry", "resume", "rewind", "fork", "debounce", "pause", "limit", "prune", "delete")
FAULTS = ("kill", "freeze", "stop", "cut", "lose_answer", "fail_over")
# If two families choose the same option or setting, the later one wins.
FAMILIES = (
    Rates,
    FollowUps,
    Batches,
    Turns,
    Limits,
    Tasks,
    Schedules,
    Quarantine,
    Notifications,
    Deploys,
    Transactions,
    Progress,
)
FEATURES = [feature for family in FAMILIES for feature in family.features]
# The others need --feature. Adding to this list changes what most seeds do.
RANDOM_FEATURES = [feature for feature in FEATURES if feature not in Progress.features]
FEATURE_COUNTS = [0] * 8 + [1] * 8 + [2, 2, 2, 3]


class World(logging.Handler):
    """Draws everything from the seed. `run` raises Failure if the engine breaks a promise."""

    def __init__(self, server: Server, scheduler: Scheduler, features: Collection[str]) -> None:
        super().__init__()
        self.rng = scheduler.rng
        self.server = server
        self.scheduler = scheduler
        self.model = Model(server.control)
        self.network = Network(scheduler, server, self._observe)
        self.events = self._draw(COMMANDS) + self._draw(FAULTS)
        self.features = {*features, *self.rng.sample(RANDOM_FEATURES, self.rng.choice(FEATURE_COUNTS))}
        # The families may change these, and add events.
        self.settings: dict[str, object] = {}
        self.worker_options = {"listens": False, "schedules": False}
        self.change: str | None = None  # how the code of new workers differs from the usual
        self.has_faults = bool({*FAULTS} & {*self.events})
        self.last_kind: str | None = None  # the operation with which the first run ends
        self.needs_recovery = self.has_limits = self.has_customers = self.has_handlers = False
        self.needs_side_queue = False
        self.families = self.model.families = [
            family(self, drawn) for family in FAMILIES if (drawn := self.features & set(family.features))
        ]
        self._kinds = [kind for family in self.families for kind in family.kinds]
        self.generator = programs.Generator(self.rng, self._kinds, fails="retry" in self.events)
        self.is_calm = not self.network.delays and not self.needs_recovery and not self.has_faults
        self.changes = 0  # commits that changed a run; commands and faults are timed by them
        self.logged: list[tuple[float, str, str]] = []
        self._changed_at = 0.0
        self.span = 0  # about how many changes the runs will make
        self._workers: dict[Process, StopRequests] = {}
        self._numbers = count(1)
        self._pending: list[Actor] = []  # the end waits for them
        self._calls: Counter[tuple[str, str]] = Counter()
        self._called_at: dict[tuple[str, str, str], float] = {}  # by run, token and label
        self._expected: set[tuple[str, str]] = set()
        self._promised: list[programs.Program] = []  # whose enqueue was acknowledged
        self._failovers = 0
        self._inputs: set[str] = set()
        programs.outside = self

    def run(self) -> None:
        scheduler = self.scheduler
        needs_recovery = self.needs_recovery or {"kill", "freeze", "fail_over"} & set(self.events)
        self._configure(LEASE if needs_recovery else LONG_LEASE)
        self._later("setup", self._set_up)
        while scheduler.failure is None and not self._is_over():
            if scheduler.now >= self._changed_at + STUCK_AFTER:
                state = self.model.state
                runs = (state.runs | state.holders).values()
                stuck = [
                    f"{run.id} is {run.status}" for run in runs if run.status in ACTIVE or run.holds_slot
                ]
                raise Failure(f"nothing has moved for {STUCK_AFTER:g} s: {', '.join(stuck)}")
            scheduler.wait(self._is_over, self._changed_at + STUCK_AFTER - scheduler.now)
        if scheduler.failure is not None:
            raise scheduler.failure
        self.model.check_end()
        for program in self._promised:
            if not any(f'"{program[0][1]}"' in text for text in self._inputs):
                raise Failure(f"no run has executed the enqueued program {program}")

    # What workflows see

    def step_is_called(self, run: str, token: str, label: str) -> None:
        self._called_at[run, token, label] = self.scheduler.now
        self.model.first_calls.setdefault((run, label), self.scheduler.now)

    def get_step(self, label: str, usual: Any) -> Any:
        if self.scheduler.current.process.change is None:
            return usual
        return self.get_family(Deploys).get_step(label, usual)

    @contextmanager
    def attempting(self, run: str, token: str, label: str) -> Iterator[int]:
        actor, now = self.scheduler.current, self.scheduler.now
        if actor.process.is_dead:
            raise Killed
        self._calls[run, label] += 1
        called_at = self._called_at.get((run, token, label), now)
        self._called_at[run, token, label] = now
        times = called_at, max(called_at, actor.transaction_began_at), now
        attempt = Attempt(run, token, label, self._calls[run, label], actor.process, *times)
        self.scheduler.log(f"calls {label} of {run}")
        self._checking(self.model.check_attempt, attempt)
        try:
            yield attempt.number
        finally:
            if not actor.process.is_dead:
                self._checking(self.model.check_overlap, attempt)

    def expects_message(self, run: str, topic: str, delay: float) -> None:
        if (run, topic) not in self._expected and not self.scheduler.current.process.is_dead:
            self._expected.add((run, topic))
            self.scheduler.spawn("sender", partial(self._deliver, run, topic, delay))

    def pause(self, seconds: float) -> None:
        self.scheduler.sleep(seconds)

    def crash(self) -> None:
        self.scheduler.log("FAULT: the step kills its worker")
        self._kill(self.scheduler.current.process)
        raise Killed

    def get_family(self, family: type) -> Any:
        return next(each for each in self.families if isinstance(each, family))

    def handle(self, record: logging.LogRecord) -> bool:
        """Keep the engine's log. An error that no fault explains fails the seed."""
        scheduler = self.scheduler
        if not scheduler.current.process.is_dead:
            self.logged.append((scheduler.now, scheduler.current.name, f"logs: {record.getMessage()}"))
            error = record.exc_info[1] if record.exc_info else None
            is_of_worker = record.name == "django_durable.worker"
            is_unexplained = is_of_worker and error is not None and not isinstance(error, OperationalError)
            if record.levelno >= logging.CRITICAL or is_unexplained:
                failure = Failure(f"the worker logged: {record.getMessage()}")
                failure.__cause__ = error
                scheduler.failure = scheduler.failure or failure
        return True

    # The plan

    def _draw(self, kinds: tuple[str, ...]) -> list[str]:
        return self.rng.choices(self.rng.choices(kinds, k=2), k=self.rng.choice([0, 1, 1, 2, 3]))

    def _configure(self, lease: float) -> None:
        self.scheduler.most_late = lease / 10
        django_settings.DURABLE = {
            "LEASE": lease,
            "SUSPEND_AFTER": 2 * programs.SHORT,
            "NOTIFY": False,
            "CURSORS": self.rng.choice(["never"] * 7 + ["always"]),
            **self.settings,
        }
        conf.settings.cache_clear()

    def enqueue_run(self, name: str, kinds: list[str], last_kind: str | None = None) -> None:
        """Enqueue a random program that includes these kinds of operation."""
        rng, generator = self.rng, self.generator
        length = rng.choice([1, 1, 2] if self.features else [1, 2, 3])  # Features add enough work.
        program = generator.program(max(length - len(kinds), 0)) + generator.program_of(kinds)
        rng.shuffle(program)
        if len(program) > 1 and kinds and rng.random() < 0.15:
            program = generator.in_branches(program)
        program += generator.program_of([last_kind] if last_kind else [])
        options = {
            "id": name,
            "limit_key": rng.choice([None, KEY]),
            "partition_key": rng.choice([None, "tenant"]),
            "max_attempts": rng.choice([1, 2]),
            "delay": rng.choice([None] * 9 + [programs.LONG]),
            "timeout": rng.choice([None] * 19 + [programs.LONG]),
        }
        for family in self.families:
            options |= family.choose_options()
        traits = {trait: options.pop(trait, False) for trait in ("is_ordered", "has_handler")}
        enqueuer = programs.workflow_for(program, is_async=rng.random() < 0.15, **traits).using(**options)
        self.span += 3 + 2 * len(list(programs.operations(program, of_children=True)))
        self.enqueue(enqueuer, program)

    def _set_up(self) -> None:
        rng = self.rng
        is_limited = rng.random() < 0.2
        limits = {
            "concurrency": rng.choice([None, 1, 2]),
            "worker_concurrency": rng.choice([None, None, 1]),
            "partition_concurrency": rng.choice([None, None, 1]),
            "fair": rng.random() < 0.2,
            "waiting_holds_slot": rng.random() < 0.5,
        }
        others = [programs.CHILD_QUEUE, *[programs.SIDE_QUEUE] * self.needs_side_queue]
        Queue.objects.bulk_create([Queue(QUEUE, **limits if is_limited else {}), *map(Queue, others)])
        if rng.random() < 0.2:
            Limit.objects.bulk_create([Limit(KEY, max_running=1)])
        for family in self.families:
            family.set_up()
        limits_queue = is_limited or "limit" in self.events
        may_outwait = self.has_customers and not limits_queue and rng.random() < 0.2
        if self._kinds or not self.span or len(self.features) > 1:  # Otherwise a family has its own runs.
            self.enqueue_run("runA", self._kinds + ["outwait"] * may_outwait, self.last_kind)
        if self.features:
            counts = [1, 1, 2] if self.has_limits else [1] if limits_queue else [0, 0, 0, 1]
        else:
            counts = [1, 2] if limits_queue else [0, 0, 0, 1, 1, 2]
        for name in "BC"[: rng.choice(counts)]:
            self.enqueue_run(f"run{name}", [])
        for _ in range(rng.choice([1, 1, 2])):
            self._start_worker()
        acts = [(kind, getattr(self, f"_{kind}")) for kind in self.events]
        acts += [("operator", command) for family in self.families for command in family.commands]
        for name, act in acts:
            self._later(name, act, after=self.changes + rng.randint(1, self.span))

    def _later(self, name: str, act: Callable[[], object], after: int = 0) -> None:
        """Do something in a process of its own, once `after` changes are committed or all runs have ended."""

        def wait_and_act() -> None:
            self.scheduler.wait(lambda: self.changes >= after or self.model.state.is_at_rest)
            for _ in range(self.rng.randrange(4)):
                self.scheduler.sleep(0)
            self.attempt(act)

        self._pending.append(self.scheduler.spawn(name, wait_and_act))

    def attempt(self, act: Callable[[], object]) -> bool:
        """Call `act` as an operator would. Returns False if it was rejected or the database failed."""
        try:
            act()
        except (OperationalError, TransitionRefused, WorkflowNotFound) as error:
            self.scheduler.log(f"gets {type(error).__name__}")
            return False
        finally:
            connection.close()
        return True

    def insist(self, act: Callable[[], object]) -> None:
        while not self.attempt(act):
            self.scheduler.sleep(programs.LONG)

    def _is_over(self) -> bool:
        return self.model.state.is_at_rest and all(actor.is_done for actor in self._pending)

    def _observe(self, writers: list[Process]) -> None:
        is_quiet = all(each.session.is_idle for each in self.network.connections)
        actor = self.scheduler.current
        self.model.transaction_began_at = actor.transaction_began_at if writers == [actor.process] else 0.0
        if changes := self._checking(self.model.observe, writers, is_quiet=is_quiet):
            self.scheduler.log(f"    => {', '.join(changes)}")
            self.scheduler.made_progress()
            self.changes += 1
            self._changed_at = self.scheduler.now
            self._inputs.update(run.input for run in self.model.state.runs.values() if run.status in FINAL)

    def _checking(self, check: Callable, *args: object, **kwargs: object):
        try:
            return check(*args, **kwargs)
        except Exception as failure:
            self.scheduler.fail(failure)

    # Commands

    def enqueue(self, enqueuer, program: programs.Program) -> None:
        self.scheduler.log(f"enqueues {program}")
        failovers = self._failovers
        enqueuer.enqueue(program)
        if self._failovers == failovers or self._is_stored(program):  # A failover may have lost the commit.
            self._promised.append(program)

    def _deliver(self, run: str, topic: str, delay: float) -> None:
        """Send a message whenever the run lacks it, as a failover may drop it."""

        def is_needed() -> bool:
            state = self.model.state
            is_active = run in state.runs and state.runs[run].status in ACTIVE
            if is_active and topic.startswith("outwait"):  # A blocked key must not hold up the other keys.
                others = set(programs.CUSTOMERS) - {state.runs[run].limit_key}
                if any(each.limit_key in others and each.status in ACTIVE for each in state.runs.values()):
                    return False
            return is_active and not any(message[:2] == (run, topic) for message in state.messages)

        def send_it() -> None:
            with transaction.atomic() if self.rng.random() < 0.3 else nullcontext():
                send(run, topic, topic, idempotency_key=self.rng.choice([None, topic]))

        while self.scheduler.wait(is_needed):
            self.scheduler.sleep(delay or self.rng.choice([0, 0, 0.01, 2 * programs.LONG]))
            if is_needed() and not self.attempt(send_it):
                self.scheduler.sleep(programs.LONG)

    def command(
        self, command: Callable, statuses: Collection[str], only: str | None = None, **options: object
    ) -> None:
        """Wait for a run in one of these statuses, and apply a command to it. `only` names the run."""

        def found() -> list[str]:
            runs = self.model.state.runs.values()
            return [run.id for run in runs if run.status in statuses and only in (None, run.id)]

        self.scheduler.wait(lambda: found() or self.model.state.is_at_rest)
        if runs := found():
            run = self.rng.choice(runs)
            self.scheduler.log(f"COMMAND: {command.__name__} {run} {options or ''}")
            if command is control.cancel:
                self.model.cancelled.add(run)
            self.model.commanded[run].add(command.__name__)
            command(run, **options)

    def _cancel(self) -> None:
        self.command(control.cancel, ACTIVE, cascade=self.rng.random() < 0.5)

    def _resume(self) -> None:
        self._cancel()
        self.scheduler.sleep(self.rng.choice([0, programs.LONG]))
        self.command(control.resume, ["CANCELLED"])

    def _retry(self) -> None:
        self.command(control.retry, ["ERROR"])

    def _rewind(self) -> None:
        if self.rng.random() < 0.3:
            self._cancel()
        self.command(control.rewind, FINAL, to_step=self.rng.choice([None, 1, 2, 3]))

    def _fork(self) -> None:
        options = {"from_step": self.rng.choice([None, 1, 2, 3]), "new_id": f"fork{next(self._numbers)}"}
        self.command(control.fork, ACTIVE | FINAL, **options)

    def _delete(self) -> None:
        self.command(control.delete, FINAL)

    def _prune(self) -> None:
        self.scheduler.wait(lambda: any(run.status in FINAL for run in self.model.state.runs.values()), LEASE)
        self.scheduler.log("COMMAND: prune")
        Pruner("default", dict.fromkeys(self.rng.sample(sorted(FINAL), 3), 0)).run_once()

    def _debounce(self) -> None:
        debounced = programs.workflow_for([]).debounce(f"key{next(self._numbers)}", period=programs.LONG)
        self.scheduler.log("COMMAND: debounce")
        debounced.enqueue(self.generator.simple_program())
        self.scheduler.sleep(self.rng.choice([0, programs.LONG, 2 * programs.LONG]))
        self.enqueue(debounced, self.generator.simple_program())

    def _pause(self) -> None:
        queue = self.rng.choice([QUEUE, programs.CHILD_QUEUE])
        self.scheduler.log(f"COMMAND: pause {queue}")
        self.attempt(lambda: control.pause(queue))
        self.scheduler.sleep(self.rng.choice([0.01, 1.0]))
        self.insist(lambda: control.unpause(queue))
        failovers = self.server.failovers
        self.scheduler.spawn("unpause", lambda: self._unpause_again(queue, failovers))

    def _unpause_again(self, queue: str, failovers: int) -> None:
        while self.scheduler.wait(lambda: self.server.failovers > failovers):  # noqa: B023
            failovers = self.server.failovers
            self.insist(lambda: control.unpause(queue))

    def _limit(self) -> None:
        most, of_key = self.rng.choice([None, 1, 2]), self.rng.random() < 0.5
        self.scheduler.log(f"COMMAND: limit {KEY if of_key else QUEUE} to {most}")
        self.model.has_changed_limits = True
        if not of_key:
            Queue.objects.set(QUEUE, concurrency=most)
        elif most is None:
            Limit.objects.clear(KEY)
        else:
            Limit.objects.set(KEY, max_running=most)

    # Workers and faults

    def _start_worker(self) -> None:
        process = Process(f"worker{next(self._numbers)}", is_worker=True, change=self.change)
        options = WorkerOptions(
            using="default",
            slots=self.rng.choice([1, 2, 3]),
            poll_interval=0.5,
            shutdown_timeout=self.rng.choice([0, programs.LONG]),
            worker_id=process.name,
            **self.worker_options,
        )
        requests = self._workers[process] = StopRequests()

        def serve() -> None:
            Worker(options, requests).run()
            self._end(process)

        self.scheduler.spawn(process.name, serve, process)

    def _end(self, process: Process) -> None:
        process.is_dead = True
        self.network.cut([each for each in self.network.connections if each.process is process])

    def _victim(self, fault: str) -> Process:
        """Choose a worker, if possible one that has a run."""
        state = self.model.state
        busy = {state.workers.get(run.executor) for run in state.runs.values()}
        process = self.rng.choice(
            [each for each in self._workers if each.name in busy] or list(self._workers)
        )
        self.scheduler.log(f"FAULT: {fault} {process.name}")
        return process

    def _kill(self, process: Process | None = None) -> None:
        self._workers.pop(process := process or self._victim("kill"), None)
        self._end(process)
        if not self._workers:
            self._start_worker()

    def deploy(self, change: str | None) -> None:
        """Start a worker with other code, and then stop the old ones."""
        self.scheduler.log(f"DEPLOY: {change or 'the usual code'}")
        self.change = change
        self._start_worker()
        self.scheduler.sleep(self.rng.choice([0, 0, programs.LONG]))
        for process in [each for each in self._workers if each.change != change]:
            self._stop(process)

    def _stop(self, process: Process | None = None) -> None:
        process = process or self._victim("stop")
        process.is_stopping = True
        self._workers.pop(process).stop()
        if not self._workers:
            self._start_worker()

    def _freeze(self) -> None:
        seconds = self.rng.choice([0.5, 2, 2]) * LEASE
        self._victim(f"freeze for {seconds} s:").frozen_until = self.scheduler.now + seconds
        if len(self._workers) == 1:
            self._start_worker()
        self.scheduler.sleep(seconds + programs.LONG)

    def _cut(self) -> None:
        process = self._victim("cut connections of")
        self.network.cut(
            [c for c in self.network.connections if c.process is process and self.rng.random() < 0.7]
        )

    def _lose_answer(self) -> None:
        self.network.answers_to_lose += 1

    def _fail_over(self) -> None:
        self.scheduler.log("FAULT: the replica falls behind")
        replica, failovers = self.server.replicate(), self.server.failovers
        memories = self.model.replicate()
        until = self.changes + self.rng.choice([0, 1, 1, 2, 3])
        self.scheduler.wait(lambda: self.changes >= until, 1.0)
        if self.server.failovers == failovers:
            self.scheduler.log("FAULT: the replica is promoted")
            self.network.cut(self.network.connections)
            self.network.down_until = self.scheduler.now + self.rng.choice([0, 0, 0.2, LEASE])
            self.model.remember_workers()
            self.server.promote(replica)
            self.model.fail_over(memories)
            self._failovers += 1
            self._promised = [each for each in self._promised if self._is_stored(each)]

    def _is_stored(self, program: programs.Program) -> bool:
        return any(run.program == program for run in self.model.state.runs.values())
