"""The advice of each refusal finishes the run that it has stopped, and repeats nothing that has succeeded."""

import asyncio
from concurrent.futures import ThreadPoolExecutor

import pytest

from django_durable import Snooze, Status, control, patch, sleep, step, workflow
from django_durable.testing import advance
from tests.support.declarations import undeclare
from tests.testapp.models import Ledger, Owner

pytestmark = [pytest.mark.slow, pytest.mark.django_db]

TOKEN = "a-very-secret-token-0123456789"


def note(name):
    Ledger.objects.create(step=name)


do = step(name="do")(note)
release = step(name="release")(lambda: note("released"))


def list_notes():
    return list(Ledger.objects.order_by("pk").values_list("step", flat=True))


@pytest.fixture(params=[None, release], ids=["failed", "delayed"])
def charge(request):
    """A first step. If it has an undo, a refused run is delayed instead of failing."""
    return step(name="charge", undo=request.param)(lambda: note("charged"))


def deploy(function):
    undeclare("advice.body")
    return workflow(name="advice.body")(function)


def stop(function, *args, told):
    run = deploy(function).enqueue(*args)
    advance(1)
    assert told in run.record.error
    return run


def restart(run):
    run.retry() if run.status == Status.FAILED else control.set_delay(run.id, delay=0)
    advance(3600)
    assert run.status == Status.SUCCEEDED
    return list_notes()


def test_a_query_moves_into_a_step(charge):
    run = stop(lambda: [charge(), note("shipped")], told="Move it into a @step")
    deploy(lambda: [charge(), do("shipped")])
    assert restart(run) == ["charged", "shipped"]


def test_a_snooze_becomes_a_sleep(charge):
    def body():
        charge()
        raise Snooze(60)

    run = stop(body, told="sleep()")
    deploy(lambda: [charge(), sleep(60), do("shipped")])
    assert restart(run) == ["charged", "shipped"]


def test_an_atomic_step_saves_its_change(charge):
    def declare(saves):
        @step(name="rename", atomic=True)
        def rename(owner):
            note("renamed")
            owner.name = "new"
            if saves:
                owner.save()

        return lambda owner: [charge(), rename(owner)]

    run = stop(declare(saves=False), Owner.objects.create(), told="call save()")
    deploy(declare(saves=True))
    assert (restart(run), Owner.objects.get().name) == (["charged", "renamed"], "new")


def test_a_forgotten_call_is_awaited(charge):
    async def forgetful():
        await charge.acall()
        kept.append(do.acall("packed"))
        await do.acall("shipped")

    async def repaired():
        await charge.acall()
        await do.acall("packed")
        await do.acall("shipped")

    kept = []
    run = stop(forgetful, told="add await")
    kept.pop().close()
    deploy(repaired)
    assert sorted(restart(run)) == ["charged", "packed", "shipped"]


def test_a_pool_becomes_a_gather(charge):
    def with_pool():
        charge()
        with ThreadPoolExecutor(1) as pool:
            list(pool.map(do, "ab"))

    async def with_gather():
        await charge.acall()
        await asyncio.gather(*map(do.acall, "ab"))

    run = stop(with_pool, told="asyncio.gather()")
    deploy(with_gather)
    assert sorted(restart(run)) == ["a", "b", "charged"]


def test_a_step_with_an_undo_moves_out_of_another(charge):
    reserve = step(name="reserve", undo=release)(lambda: note("reserved"))
    outer = step(name="outer")(lambda: reserve())
    run = stop(lambda: [charge(), outer()], told="Call it from the workflow function")
    deploy(lambda: [charge(), reserve()])
    assert restart(run) == ["charged", "reserved"]


def test_a_step_gets_the_value_that_was_masked(charge, settings):
    settings.SHOP_TOKEN = TOKEN

    @step
    def fetch():
        raise LookupError({"token": TOKEN})

    def declare(get_token):
        def body():
            charge()
            try:
                fetch()
            except LookupError as error:
                do(get_token(error))

        return body

    run = stop(declare(lambda error: error.args[0]["token"]), told="from a step at this point")
    deploy(declare(lambda error: step(name="token")(lambda: TOKEN)()))
    assert restart(run) == ["charged", TOKEN]


@pytest.mark.parametrize("charge", [None], indirect=True)  # An undone run can't be retried.
def test_a_loop_skips_the_items_that_it_has_finished(charge):
    outages = ["b"]

    @step
    def mail(name):
        if name in outages:
            raise ConnectionError(outages.pop())
        note(name)

    mail_once = step(name="mail_once")(lambda name: name in list_notes() or note(name))

    def declare(send):
        def body():
            charge()
            errors = []
            for name in "abc":
                try:
                    send(name)
                except ConnectionError as error:
                    errors.append(error)
            if errors:
                raise errors[0]

        return body

    run = deploy(declare(mail)).enqueue()
    advance(600)
    run.retry()
    advance(600)
    assert "use patch() to replace the call" in run.record.error
    deploy(declare(lambda name: mail_once(name) if patch("skip") else mail(name)))
    assert restart(run) == ["charged", "a", "c", "b"]
