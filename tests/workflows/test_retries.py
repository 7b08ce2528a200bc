"""One retry heals a run whose asyncio tasks have failed, and repeats no finished work."""

import asyncio
import time
from collections import Counter
from contextlib import suppress
from dataclasses import dataclass
from types import SimpleNamespace

import pytest
from asgiref.sync import async_to_sync

from django_durable import (
    Status,
    aclose_stream,
    adeprecate_patch,
    agather,
    aget_event,
    apatch,
    arecv,
    asend,
    asend_many,
    aset_event,
    await_first,
    awrite_stream,
    continue_as_new,
    control,
    gather,
    keyed,
    recv,
    send,
    step,
    workflow,
)
from django_durable.exceptions import RepeatedCall, UnexpectedStep
from django_durable.testing import adrain, crash_at, drain, shift
from django_durable.workflows.runtime.context import enclosing_workflow
from tests.support.event_loop import worker as worker
from tests.support.stopped_runs import raise_mismatch
from tests.support.waiting import until
from tests.testapp.models import Owner

pytestmark = [pytest.mark.slow, pytest.mark.django_db]
HOUR = 3600


@dataclass
class Customer:
    name: str = ""


WRAPPERS = [str, Customer, lambda name: SimpleNamespace(name=name)]

down = set()
done = []
tries = Counter()


@pytest.fixture(autouse=True)
def _new_shop():
    for each in (down, done, tries):
        each.clear()


def act(name):
    tries[name] += 1
    if name in down:
        raise ConnectionError(name)
    done.append(name)
    return name


@step
async def charge(customer, *, idempotency_key=""):
    return act(getattr(customer, "name", customer))


@step
async def note(text):
    return act(text)


@workflow
async def bill(customer, waits=False):
    if waits:
        await arecv()
    return await charge(customer)


async def gather_and_raise(*awaitables):
    outcomes = await asyncio.gather(*awaitables, return_exceptions=True)
    for outcome in outcomes:
        if isinstance(outcome, Exception):
            raise outcome
    return outcomes


def limited(function, items, slots=1):
    limit = asyncio.Semaphore(slots)

    async def call(item):
        async with limit:
            return await function(item)

    return map(call, items)


def fail(function, failing, *args):
    down.update(failing)
    run = workflow(function).enqueue(*args)
    drain()
    assert run.status == Status.ERROR
    return run


def heal(run):
    down.clear()
    run.retry()
    drain()
    assert control.replay(run).fits
    return run


def wake_children(run):
    for child in control.list_workflows(parent=run.id, status=Status.WAITING):
        send(child.id, None)
    drain()


class TestStepsWithKeys:
    def test_a_run_can_wait_after_they_ran_in_tasks(self):
        @workflow
        async def trip():
            await asyncio.gather(*limited(charge, "ab", 2))
            return await arecv()

        self.check(trip.enqueue())

    def test_a_run_can_wait_after_they_ran_in_keyed_blocks(self):
        @workflow
        def payout():
            for seller in "ab":
                with keyed(seller):
                    charge(seller)
            return recv()

        self.check(payout.enqueue())

    def check(self, run):
        drain()
        send(run, "approved")
        drain()
        assert (run.result(), sorted(done)) == ("approved", ["a", "b"])


class TestChildren:
    @staticmethod
    async def bill_all():
        return await asyncio.gather(bill("a"), bill("b", True), bill("c", True))

    def test_those_that_succeeded_since_are_kept_and_those_that_failed_are_retried(self):
        run = fail(self.bill_all, "ac")
        wake_children(run)
        assert heal(run).result() == ["a", "b", "c"]
        assert sorted(done) == ["a", "b", "c"]

    def test_those_that_are_still_working_are_awaited_again(self):
        run = heal(fail(self.bill_all, "a"))
        wake_children(run)
        assert run.result() == sorted(done) == ["a", "b", "c"]

    def test_one_that_fails_during_the_backoff_costs_no_attempt(self):
        down.update("ac")
        run = workflow(max_attempts=2, backoff=lambda attempt, error: HOUR)(self.bill_all).enqueue()
        drain()
        wake_children(run)
        down.clear()
        shift(HOUR)
        drain()
        assert run.result() == sorted(done) == ["a", "b", "c"]

    def test_one_is_retried_although_its_task_had_yet_to_wait_for_it(self):
        async def bill_all():
            has_enqueued = asyncio.Event()

            async def bill_later():
                child = await bill.aenqueue("b")
                has_enqueued.set()
                await arecv()
                return await child.aresult()

            later = asyncio.create_task(bill_later())
            await has_enqueued.wait()
            return [await charge("a"), await later]

        run = fail(bill_all, "ab")
        send(run, None)
        assert heal(run).result() == ["a", "b"]

    def test_each_gets_one_more_try_in_a_lasting_outage(self):
        run = fail(self.bill_all, "abc")
        wake_children(run)
        for count in (2, 3):
            run.retry()
            drain()
            assert run.status == Status.ERROR
            assert tries == dict.fromkeys("abc", count)

    @pytest.mark.parametrize("fate", ["working", "cancelled", "deleted"])
    def test_one_that_timed_out_is_replaced_only_if_it_cannot_continue(self, fate):
        @workflow
        async def impatient():
            async with asyncio.timeout(HOUR):
                return await bill("a", True)

        run = impatient.enqueue()
        drain()
        shift(HOUR)
        drain()
        (child,) = control.list_workflows(parent=run.id)
        if fate != "working":
            control.cancel(child.id)
        if fate == "deleted":
            control.delete(child.id)
        wake_children(heal(run))
        assert (run.result(), done) == ("a", ["a"])

    @pytest.mark.parametrize("has_failed", [True, False])
    def test_a_fork_replaces_one_that_only_the_original_could_retry(self, has_failed):
        run = fail(self.bill_all, "ac")
        if has_failed:
            wake_children(run)
        down.remove("a")
        run.retry()
        run.cancel()
        fork = run.fork(from_step=6)
        drain()
        wake_children(run)
        down.clear()
        wake_children(fork)
        assert fork.result() == sorted(done) == ["a", "b", "c"]

    def test_a_failed_child_of_the_cleanup_is_not_both_retried_and_started_again(self):
        async def order():
            try:
                await asyncio.gather(*limited(charge, "a"))
            finally:
                with suppress(ConnectionError):
                    await bill("b")

        heal(fail(order, "ab"))
        assert done == ["a", "b"]

    def test_agather_waits_for_a_retried_child_after_other_tasks(self):
        async def bill_all():
            await asyncio.gather(note("prices"), note("customers"))
            return await agather(*[await bill.aenqueue(customer) for customer in "abc"])

        assert heal(fail(bill_all, "a")).result() == ["a", "b", "c"]

    def test_all_are_retried_if_a_sync_parent_raises_one_of_their_errors(self):
        def bill_all():
            for outcome in gather(*map(bill.enqueue, "abc"), return_exceptions=True):
                if isinstance(outcome, Exception):
                    raise outcome

        assert heal(fail(bill_all, "ac")).status == Status.SUCCESS


@pytest.mark.parametrize("slots", [1, 2, 6])
class TestFanOut:
    @pytest.mark.parametrize("pay", [charge, bill])
    def test_only_the_failures_are_repeated(self, pay, slots):
        async def bill_all():
            return await gather_and_raise(*limited(pay, "abcdef", slots))

        assert heal(fail(bill_all, "abe")).result() == sorted(done) == list("abcdef")

    def test_a_handled_failure_stays_handled(self, slots):
        async def pay(customer):
            try:
                return await charge(customer)
            except ConnectionError:
                if customer == "a":
                    raise
                return await note("invoice")

        async def bill_all():
            return await gather_and_raise(*limited(pay, "abc", slots))

        assert heal(fail(bill_all, "ac")).result() == sorted(done) == ["a", "b", "invoice"]

    def test_only_the_cleanup_of_code_that_saw_an_error_is_repeated(self, slots):
        async def pay(customer):
            try:
                await charge(customer)
            finally:
                await note(f"close {customer}")

        async def bill_all():
            try:
                await gather_and_raise(*limited(pay, "abc", slots))
            finally:
                await note("close")

        assert heal(fail(bill_all, "ac")).status == Status.SUCCESS
        assert Counter(done) == Counter([*"abc", "close b", *["close a", "close c", "close"] * 2])


class TestKeptCalls:
    def test_the_function_keeps_what_it_did_before_it_awaited_the_failed_task(self):
        async def bill_all():
            for task in [asyncio.create_task(charge(customer)) for customer in "abc"]:
                await note(f"receipt {await task}")

        assert heal(fail(bill_all, "c")).status == Status.SUCCESS
        assert set(Counter(done).values()) == {1}

    def test_a_call_after_waiting_for_the_failed_task_is_repeated(self):
        async def bill_all():
            tasks = [asyncio.create_task(charge(customer)) for customer in "ab"]
            await asyncio.wait(tasks)
            await note("total")
            return [task.result() for task in tasks]

        heal(fail(bill_all, "a"))
        assert done == ["b", "total", "a", "total"]

    @pytest.mark.parametrize("skip", [note, charge, bill])
    def test_a_task_may_make_other_calls_once_a_shared_flag_is_not_set(self, skip):
        async def bill_all():
            failed = []

            async def pay(customer):
                if failed:
                    return await skip(f"skip {customer}")
                failed.append(customer)
                await charge(customer)
                return failed.pop()

            return await gather_and_raise(*limited(pay, "abc"))

        run = fail(bill_all, "a")
        with crash_at(charge):
            heal(run)
        assert run.result() == done[-3:] == ["a", "b", "c"]

    def test_a_patch_that_the_failed_execution_had_applies_on_a_new_path(self):
        async def bill_all():
            failed = []

            async def pay(customer):
                if failed:
                    return await note(f"skip {customer}")
                failed.append(customer)
                is_patched = await apatch("tax")
                await charge(customer)
                failed.pop()
                return is_patched

            return await gather_and_raise(*limited(pay, "abc"))

        assert heal(fail(bill_all, "a")).result() == [True, True, True]

    @pytest.mark.parametrize(("before", "after"), [(None, apatch), (apatch, adeprecate_patch)])
    def test_a_deploy_may_add_or_deprecate_a_patch_before_them(self, before, after):
        async def pay(customer):
            if check := before if down else after:
                await check("tax")
            await charge(customer)

        async def bill_all():
            await gather_and_raise(*limited(pay, "abc"))
            return await arecv()

        run = heal(fail(bill_all, "a"))
        send(run, "done")
        drain()
        assert (run.result(), sorted(done)) == ("done", ["a", "b", "c"])

    def test_a_task_need_not_make_them_again(self):
        async def order():
            has_failed = asyncio.Event()

            async def monitor():
                await has_failed.wait()
                await note("alert")
                await aset_event("problem", True)
                await aclose_stream("news")

            monitoring = asyncio.create_task(monitor())
            try:
                await charge("a")
            except ConnectionError:
                has_failed.set()
                await monitoring
                raise
            await awrite_stream("news", "shipped")

        run = heal(fail(order, "a"))
        assert (run.status, control.events(run)) == (Status.SUCCESS, {})

    @pytest.mark.parametrize("wrap", WRAPPERS)
    def test_a_consumer_that_gets_its_items_in_another_order_loses_none(self, wrap):
        async def bill_all():
            queue = asyncio.Queue()

            async def produce(customer):
                await note(f"load {customer}")
                queue.put_nowait(customer)

            async def consume():
                while customer := await queue.get():
                    await charge(wrap(customer))

            consumer = asyncio.create_task(consume())
            try:
                await gather_and_raise(*limited(produce, "abc"))
            finally:
                queue.put_nowait(None)
                await consumer

        assert heal(fail(bill_all, ["load a"])).status == Status.SUCCESS
        assert set(done) >= set("abc")

    def test_an_error_that_the_run_had_outlived_is_left_alone(self):
        async def track():
            with suppress(ConnectionError):
                await note("track")

        async def sell():
            await arecv()
            await charge("a")
            await note("ship")

        @workflow
        async def order():
            await asyncio.gather(track(), sell())

        down.update(["track", "ship"])
        run = order.enqueue()
        drain()
        send(run, None)
        drain()
        heal(run)
        assert done == ["a", "ship"]

    def test_a_child_that_was_undone_is_replaced(self):
        @step(undo=note)
        async def reserve(text):
            pass

        @workflow
        async def buy():
            await reserve("release")
            return await charge("b")

        async def order():
            return await gather_and_raise(*limited(lambda each: buy() if each == "b" else charge(each), "ab"))

        assert heal(fail(order, "ab")).result() == ["a", "b"]

    @pytest.mark.parametrize("wrap", WRAPPERS)
    def test_workers_that_divide_a_list_anew_repeat_no_item(self, wrap):
        async def bill_all():
            left, results, errors = list("abcdefgh"), {}, []

            async def work():
                while left:
                    customer = left.pop(0)
                    try:
                        results[customer] = await charge(wrap(customer))
                    except ConnectionError as error:
                        errors.append(error)

            await asyncio.gather(work(), work())
            if errors:
                raise errors[0]
            return results

        run = fail(bill_all, "a")
        down.clear()
        run.retry()
        drain()
        with pytest.raises(RepeatedCall):
            run.result()
        assert len(done) == len(set(done))

    @pytest.mark.parametrize(("is_returned", "reports"), [(True, 2), (False, 3)])
    def test_errors_that_only_seemed_to_be_handled_need_no_further_retry(self, is_returned, reports):
        async def bill_all():
            errors = []

            async def pay(customer):
                try:
                    await charge(customer)
                except ConnectionError as error:
                    await note("log")
                    errors.append(error)
                    return error if is_returned else None

            await asyncio.gather(*limited(pay, "abcd"))
            await note("report")
            if errors:
                raise errors[0]

        assert heal(fail(bill_all, "acd")).status == Status.SUCCESS
        assert tries == {"a": 2, "b": 1, "c": 2, "d": 2, "log": 3, "report": reports}

    def test_a_handled_timeout_stays_handled(self):
        async def pay(customer):
            await charge(customer)
            if customer == "b":
                with suppress(TimeoutError):
                    await asyncio.wait_for(arecv(), HOUR)
                await note("remind")

        @workflow
        async def bill_all():
            await gather_and_raise(*limited(pay, "ab"))

        down.add("a")
        run = bill_all.enqueue()
        drain()
        shift(HOUR)
        drain()
        assert heal(run).status == Status.SUCCESS
        assert done == ["b", "remind", "a"]

    def test_once_they_are_replayed_a_change_of_the_code_stops_the_run(self):
        steps = {"a": charge, "b": charge}

        async def bill_all():
            await gather_and_raise(*limited(lambda customer: steps[customer](customer), "ab"))
            await arecv()

        run = heal(fail(bill_all, "a"))
        steps["b"] = note
        send(run, None)
        drain()
        with pytest.raises(UnexpectedStep):
            raise_mismatch(run)
        assert done == ["b", "a"]

    def test_they_are_forgotten_when_the_run_continues_as_new(self):
        async def bill_all(customers="ab"):
            await gather_and_raise(*limited(charge, customers))
            if customers == "ab":
                continue_as_new("cd")

        assert "retry_state" not in heal(fail(bill_all, "a")).record.headers
        assert done == list("bacd")

    def test_cleanup_is_repeated_on_a_loop_with_another_task_factory(self):
        @workflow
        async def bill_all():
            try:
                await gather_and_raise(*limited(charge, "ab"))
            finally:
                await note("report")

        @async_to_sync
        async def drain_on_loop():
            asyncio.get_running_loop().set_task_factory(lambda loop, work, **rest: asyncio.Task(work, **rest))
            await adrain()

        down.add("a")
        run = bill_all.enqueue()
        drain_on_loop()
        heal(run)
        assert done == ["b", "report", "a", "report"]


@step
def save(owner):
    owner.save()


class TestComparingArguments:
    @pytest.mark.parametrize(
        "use",
        [
            agather,
            await_first,
            lambda child: asend(child, None),
            lambda child: asend_many([child], None),
            lambda child: aget_event(child, "total", timeout=0),
            lambda child: aclose_stream(child.id),
        ],
    )
    def test_a_task_keeps_its_calls_after_it_has_used_a_handle_or_closed_a_stream(self, use):
        async def pay(customer):
            await use(await bill.aenqueue(customer.upper()))
            await charge(customer)

        async def bill_all():
            await gather_and_raise(*limited(pay, "abc"))
            await arecv()

        run = heal(fail(bill_all, "a"))
        send(run, None)
        drain()
        assert (run.status, sorted(done)) == (Status.SUCCESS, list("ABCabc"))

    def test_the_order_of_a_set_is_ignored(self):
        before, after = {0, 8}, {8, 0}
        assert list(before) != list(after)

        @step
        async def pay(customer, items):
            act(customer)

        async def bill_all():
            await gather_and_raise(*limited(lambda each: pay(each, before if down else after), "abc"))

        heal(fail(bill_all, "a"))
        assert done == ["b", "c", "a"]

    @pytest.mark.parametrize("slots", [1, 2])
    def test_the_fields_of_an_instance_are_ignored(self, slots):
        @step
        async def pay_for(job, owner):
            act(owner.name)
            job.balance += 1
            await job.asave()

        @step
        def credit(owner):
            owner.balance += 5
            owner.save()

        async def bill_all(job, owners):
            async def pay(owner):
                await credit.acall(owner)
                await pay_for(job, owner)

            await credit.acall(job)
            await gather_and_raise(*limited(pay, owners, slots))

        job, *owners = [Owner.objects.create(name=name) for name in ["new", *"abcdef"]]
        assert heal(fail(bill_all, "a", job, owners)).status == Status.SUCCESS
        assert sorted(done) == list("abcdef")


class TestAfterTheFunctionHasRaised:
    def test_new_calls_are_refused_with_one_warning(self, caplog):
        tasks = []

        async def order():
            tasks.extend(map(asyncio.create_task, [note("alert"), *limited(note, "ab")]))
            raise ValueError

        fail(order, "")
        assert not tries
        assert [vars(each).get("event") for each in caplog.records].count("call_after_failure") == 1

    def test_the_cleanup_of_a_cancelled_task_executes_even_in_further_tasks(self):
        async def listen():
            try:
                await arecv()
            finally:
                await note("first")
                await asyncio.gather(note("second"), asyncio.shield(note("third")))

        async def order():
            await asyncio.gather(listen(), charge("a"))

        fail(order, "a")
        assert sorted(done) == ["first", "second", "third"]

    def test_a_task_that_the_function_has_cancelled_may_begin_its_cleanup(self):
        async def hold():
            try:
                await asyncio.Event().wait()
            finally:
                await note("unlock")

        async def order():
            holder = asyncio.create_task(hold())
            try:
                await charge("a")
            finally:
                holder.cancel()

        fail(order, "a")
        assert done == ["unlock"]

    def test_a_cleanup_that_waits_for_a_refused_call_does_not_hang(self, monkeypatch):
        monkeypatch.setattr("django_durable.workflows.concurrency.asyncio_tasks.MARGIN", 0.05)

        async def order():
            queue = asyncio.Queue()

            async def write():
                await note(await queue.get())
                queue.task_done()

            async def listen():
                try:
                    await arecv()
                finally:
                    queue.put_nowait("audit")
                    await queue.join()

            await asyncio.gather(write(), listen(), charge("a"))

        assert fail(order, "a").status == Status.ERROR

    def test_a_sync_step_that_was_running_is_recorded(self):
        @step
        def send_mail():
            act("mail")
            until(lambda: down == set() or enclosing_workflow().branches.given_up)

        async def order():
            sending = asyncio.create_task(send_mail.acall())
            while not done:
                await asyncio.sleep(0)
            act("check")
            await sending

        heal(fail(order, ["check"]))
        assert done.count("mail") == 1

    @pytest.mark.django_db(transaction=True)
    @pytest.mark.parametrize("options", [{}, {"limit_key": "cards"}])
    @pytest.mark.parametrize("in_worker", [False, True])
    def test_an_async_step_that_has_returned_is_recorded_although_the_thread_is_busy(
        self, worker, in_worker, options
    ):
        async def wait_for(name):
            while name not in done:
                await asyncio.sleep(0)

        @step(**options)
        async def pay():
            act("begun")
            await wait_for("mail")
            act("paid")
            return Customer("a")  # Unlike a plain value, this is serialized on the thread.

        @step
        def send_mail():
            act("mail")
            until(lambda: down == set() or enclosing_workflow().branches.given_up)
            time.sleep(0.05)  # Stay busy until the other task has been cancelled too.

        @workflow
        async def order():
            paying = asyncio.create_task(pay())
            await wait_for("begun")
            sending = asyncio.create_task(send_mail.acall())
            await wait_for("paid")
            act("check")
            return await asyncio.gather(paying, sending)

        down.add("check")
        run = order.enqueue()
        if in_worker:
            worker.start(run)
            worker.await_ends(1)
        drain()
        assert heal(run).result() == [Customer("a"), None]
        assert done.count("paid") == 1

    @pytest.mark.django_db(transaction=True)
    def test_a_wait_in_the_cleanup_ends_when_the_run_is_stopped(self, worker):
        async def listen():
            try:
                await arecv()
            finally:
                await note("cleanup")
                waiting = arecv()
                act("waiting")
                await waiting

        @workflow
        async def order():
            await asyncio.gather(listen(), charge("a"))

        down.add("a")
        worker.start(order.enqueue())
        until(lambda: "waiting" in done)
        worker.stop()
        worker.await_ends(1)


class TestReceivingOnTheLoop:
    def test_a_message_may_arrive_between_the_call_and_its_start(self, monkeypatch):
        monkeypatch.setattr("django_durable.workflows.concurrency.mailbox.TOPICS_CACHE_SECONDS", 0)

        @step
        def ask():
            send("order", "signed", "buyer")

        @workflow
        async def order():
            await arecv("cancel", 0)
            signature = arecv("buyer")
            await ask.acall()
            await arecv("cancel", 0)
            return await signature

        run = order.using(id="order").enqueue()
        drain()
        assert run.result() == "signed"

    def test_a_rewind_may_keep_a_cancelled_call(self, monkeypatch):
        monkeypatch.setattr("django_durable.workflows.concurrency.cancellations.MARGIN", 0.05)

        async def order():
            async with asyncio.TaskGroup() as group:
                address = group.create_task(arecv())
                group.create_task(charge("a"))
            return address.result()

        run = fail(order, "a")
        down.clear()
        run.rewind(to_step=3)
        send(run, "here")
        drain()
        assert run.result() == "here"
