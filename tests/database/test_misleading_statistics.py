"""No feature reads other runs' rows after an ANALYZE of idle or empty tables.

Unlike the plan tests, these also see the ORM's queries, the triggers and the SQL functions.
"""

import pytest
from django.db import connection

from django_durable import (
    Status,
    continue_as_new,
    control,
    gather,
    get_event,
    recv,
    send,
    set_event,
    step,
    wait_first,
    workflow,
    write_stream,
)
from django_durable.models import Limit, Queue
from django_durable.testing import drain
from tests.support.plans import LOAD_ENDED, LOAD_PASSING, LOAD_WHAT_HANGS, analyze_without_work
from tests.support.reads import record_reads
from tests.testapp.models import Customer, Order
from tests.testapp.workflows import echo

pytestmark = [
    pytest.mark.slow,
    pytest.mark.django_db(transaction=True),
    pytest.mark.usefixtures("new_tables"),
    pytest.mark.rotating,
]
# Long ids make the primary key as deep as that of a large table, so that any other index seems cheaper.
LOAD_LONG_IDS = LOAD_ENDED.replace("'idle' || i", "i || repeat('-', 450)")


def use_every_feature():
    refund = step(name="refund")(lambda: None)
    charge = step(name="charge", undo=refund, limit_key="partner")(lambda: None)
    publisher = workflow(name="publisher")(lambda: (set_event("key", 1), write_stream("log", 1)))
    failing = workflow(name="failing")(lambda: 1 / 0)

    @workflow(on_failure=workflow(name="handler")(lambda run: None))
    def buy():
        charge()
        raise ValueError

    @workflow
    def talk(is_last=False):
        get_event(child := publisher.enqueue(), "key")
        gather(child, echo.enqueue())
        wait_first(echo.enqueue(), echo.enqueue())
        set_event("received", recv())
        if not is_last:
            continue_as_new(True)
        failing.enqueue().result()

    Limit.objects.set("partner", max_running=5, max_starts=100, window=60)
    order = Order.objects.create(customer=Customer.objects.create())
    talker = talk.using(limit_key="talk", ordered=True).enqueue()
    bought, later = (
        buy.using(limit_key="partner").enqueue(),
        echo.using(delay=60, deduplication_id="later").enqueue(),
    )
    echo.using(delay=60).enqueue(order)
    for number in range(3):
        echo.debounce("key", 60).enqueue(number)
        echo.using(id="same").enqueue(number)
        echo.using(limit_key="account", ordered=True).enqueue()
        for on_duplicate in ("follow", "replace", "return_existing"):
            echo.using(deduplication_id=on_duplicate, on_duplicate=on_duplicate).enqueue()
    drain()
    send(talker, 1, idempotency_key="first")
    drain()
    with connection.cursor() as cursor:
        cursor.execute(
            "SELECT durable_send(%s, '2'), durable_enqueue(%s, id => 'same')", [talker.id, echo.name]
        )
    drain()
    assert talker.status == Status.ERROR
    assert [run.status for run in bought.follow_ups()] == [Status.SUCCESS] * 2
    control.why_waiting(later)
    control.steps(talker)
    control.fork(talker)
    control.retry(talker)
    control.set_priority(later, 1)
    control.set_delay(later, delay=120)
    control.cancel([later, talker], cascade=True)
    control.resume(later)
    control.rewind(talker)
    control.delete(bought)
    order.delete()


@pytest.mark.parametrize("ended", [0, 2000], ids=["empty", "idle"])
def test_queries_do_not_scan_unrelated_runs_when_statistics_are_stale(ended):
    # These runs are in every partial index, but none is due and no worker serves them.
    burst = LOAD_PASSING.replace("'default'", "'elsewhere'").replace(
        "now() + (", "now() + interval '1 day' + ("
    )
    load = ";".join([burst, *LOAD_WHAT_HANGS]).replace("{rows}", "2000").replace("{{}}", "{}")
    with connection.cursor() as cursor:
        cursor.execute(load)
        analyze_without_work(cursor, ended)
        cursor.execute(load)
        cursor.execute(LOAD_LONG_IDS, [5000])
    Queue.objects.set("default")
    for _ in range(2):  # This checks the new turns, and then clears their dead index entries.
        drain()
    with record_reads() as reads:
        use_every_feature()
    assert not {read[1:] for read in reads if read[0] > 500}


def test_a_run_does_not_read_rows_from_before_continue_as_new():
    @workflow
    def counter(total=0):
        for number in range(total, total + 5):
            write_stream("log", recv())
            set_event(f"reply {number}", True)
        continue_as_new(total + 5)

    def count_rows_of_round(first):
        with record_reads() as reads:
            for number in range(first, first + 5):
                send(run, number, idempotency_key=str(number))
            drain()
        return sum(
            rows
            for rows, name, _ in reads
            if name.startswith(("durable_message", "durable_event", "durable_stream"))
        )

    run = counter.enqueue()
    rounds = [count_rows_of_round(first) for first in range(0, 100, 5)]
    assert 0 < rounds[-1] <= 1.5 * rounds[1], rounds
    count_rows_of_round(0)
    assert len(control.events(run)) == 100
