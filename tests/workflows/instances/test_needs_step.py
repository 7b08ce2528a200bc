"""A workflow function has only the keys of its model instances."""

import copy
import logging
import pickle
from contextlib import suppress

import pytest
from django.contrib.contenttypes.models import ContentType

from django_durable import Status, step
from django_durable.exceptions import NeedsStep
from django_durable.testing import advance
from tests.testapp.models import Account, Owner
from tests.workflows.instances.steps import change, evaluate, perform, raise_refusal, start

pytestmark = pytest.mark.django_db

logger = logging.getLogger("shop")

USES = {
    "field": (lambda row: row.name, "read testapp.Account.name"),
    "foreign key": (lambda row: row.owner_id, "read testapp.Account.owner_id"),
    "related object": (lambda row: row.owner, "read testapp.Account.owner"),
    "assignment": (lambda row: setattr(row, "name", "new"), "assigned testapp.Account.name"),
    "flag": (lambda row: setattr(row, "quiet", True), "assigned testapp.Account.quiet"),
    "copy": (lambda row: copy.copy(row), "used the fields of a testapp.Account"),
    "pickle": (lambda row: pickle.dumps(row), "used the fields of a testapp.Account"),
    "save": (lambda row: row.save(), ""),
    "create": (lambda row: Owner.objects.create(), "queried the database"),
    "refresh": (lambda row: row.refresh_from_db(), ""),
    "query": (lambda row: Account.objects.filter(pk=row.pk).delete(), "queried the database"),
}


@pytest.fixture(params=["sync", "async"])
def call(request, account):
    """Return a function that calls another one in a workflow function, after a step has used the account."""

    def call(use):
        def body(account):
            evaluate(account, "account.name")
            return use(account)

        async def async_body(account):
            await evaluate.acall(account, "account.name")
            return use(account)

        return start(async_body if request.param == "async" else body, account).result()

    return call


@pytest.mark.parametrize(
    "name", [name for name in USES if name not in ("save", "create", "refresh", "query")]
)
def test_using_a_field_is_refused_with_its_line(call, name):
    use, told = USES[name]
    with pytest.raises(NeedsStep, match=f"'rows.body' {told} outside") as raised:
        call(use)
    assert f"({__file__}:{use.__code__.co_firstlineno})" in str(raised.value)


@pytest.mark.parametrize("name", USES)
def test_a_refusal_cannot_be_caught_and_changes_no_row(account, name):
    def body(account):
        with suppress(BaseException):
            USES[name][0](account)
        change(balance=1)

    with pytest.raises(NeedsStep, match=rf"{USES[name][1]}.*test_needs_step.py:\d+"):
        start(body, account).result()
    assert Account.objects.values_list("name", "balance").get() == ("", 0)


def test_an_async_query_is_refused_with_its_line(account):
    async def body(account):
        return await Account.objects.acount()

    with pytest.raises(NeedsStep, match=f"queried.*{__file__}:{body.__code__.co_firstlineno + 1}"):
        start(body, account).result()


def rename(self):
    self.name = "new"


@pytest.mark.parametrize(
    ("use", "told"),
    [
        (lambda row: row.rename(), "assigned testapp.Account.name.*test_needs_step.py"),
        (lambda row: row.double, "read testapp.Account.balance"),
        (lambda row: f"{row}", "read testapp.Account.name"),
    ],
    ids=["method", "cached property", "text"],
)
def test_a_models_own_code_is_refused_if_it_uses_a_field(call, monkeypatch, use, told):
    monkeypatch.setattr(Account, "rename", rename, raising=False)
    with pytest.raises(NeedsStep, match=told):
        call(use)


@pytest.mark.parametrize("wrap", [lambda row: row, lambda row: {"rows": [row]}], ids=["plain", "nested"])
@pytest.mark.parametrize("is_async", [False, True])
def test_an_unsaved_instance_cannot_be_passed_to_a_step(wrap, is_async):
    def body():
        perform(wrap(Owner()), "pass")

    async def async_body():
        await perform.acall(wrap(Owner()), "pass")

    function = async_body if is_async else body
    place = f"{__file__}:{function.__code__.co_firstlineno + 1}"
    with pytest.raises(NeedsStep, match=f"built an unsaved testapp.Owner for step.*{place}"):
        start(function).result()


def test_a_method_that_needs_only_the_key_works(call, account, monkeypatch):
    monkeypatch.setattr(Account, "get_url", lambda self: f"/{self._meta.model_name}/{self.pk}", raising=False)
    assert call(lambda row: row.get_url()) == f"/account/{account.pk}"


def test_a_log_line_can_show_an_instance(call, caplog):
    call(lambda row: logger.warning("%s", row))
    assert "balance=0" in caplog.text


def test_a_log_line_shows_the_key_of_a_deleted_row(account, caplog):
    def body(row):
        perform(None, "Account.objects.all().delete()")
        logger.warning("%s", row)

    start(body, account).result()
    assert f"<testapp.Account {account.pk}>" in caplog.text


def test_a_deep_copy_of_a_container_keeps_the_instance(call):
    assert call(lambda row: copy.deepcopy([row]) == [row])


def test_a_related_manager_can_build_a_query_for_a_step(account):
    run = start(lambda owner: evaluate(owner.account_set.filter(name=""), "account.count()"), account.owner)
    assert run.result() == 1


def test_a_content_type_can_be_looked_up_and_passed_on(account):
    ContentType.objects.clear_cache()
    run = start(lambda row: evaluate(ContentType.objects.get_for_model(row), "account.model"), account)
    assert run.result() == "account"


def test_a_run_with_undos_waits_for_other_code(account):
    undone, is_repaired = [], False

    @step
    def release():
        undone.append(True)

    def body(account):
        step(name="reserve", undo=release)(lambda: None)()
        return is_repaired or account.name

    run = start(body, account)
    with pytest.raises(NeedsStep):
        raise_refusal(run)
    is_repaired = True
    advance(700)
    assert (run.status, undone) == (Status.SUCCESS, [])
