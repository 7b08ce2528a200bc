"""No form or command lifts a limit unless its user has asked for that."""

from datetime import timedelta

import pytest
from django.utils.module_loading import import_string

from django_durable import schedules, workflow
from django_durable.exceptions import InvalidLimit, InvalidOption
from django_durable.models import Limit, Schedule, WorkflowStatus
from django_durable.tasks import task
from django_durable.testing import drain
from tests.admin.rendered_forms import RenderedForm, list_messages
from tests.support.commands import durable_limits
from tests.testapp.workflows import echo

pytestmark = [pytest.mark.slow, pytest.mark.django_db]

LIMITS = "/admin/durable/limit/"
MINUTE = timedelta(minutes=1)


@pytest.fixture(autouse=True)
def _pattern():
    Limit.objects.set("acct:*", pattern=True, concurrency=3, rate_limit=2, rate_period=60)


def bill(account_id):
    pass


def read(key):
    return Limit.objects.values_list("max_running", "max_starts", "window").get(key=key)


def add_in_the_admin(client):
    form = RenderedForm(client, f"{LIMITS}add/")
    assert set(form.save(key="acct:7", max_running=1)) == {"max_starts", "window"}
    assert "The pattern acct:* sets this value today" in form.response.text
    assert not Limit.objects.filter(key="acct:7").exists()
    assert form.save() == {}


@pytest.mark.parametrize(
    "throttle",
    [
        add_in_the_admin,
        lambda client: durable_limits("set", "acct:7", "--concurrency=1"),
        lambda client: Limit.objects.set("acct:7", concurrency=1),
    ],
    ids=["admin", "command", "python"],
)
def test_throttling_one_customer_keeps_the_rate_of_the_pattern(admin_client, throttle):
    echo.using(limit_key="acct:7").enqueue_many([((1,), {})] * 8)
    throttle(admin_client)
    assert read("acct:7") == (1, 2, MINUTE)
    assert drain() == 2


def test_a_value_of_the_pattern_can_be_lifted_on_purpose(admin_client):
    form = RenderedForm(admin_client, f"{LIMITS}add/")
    assert form.save(key="acct:7", max_running=1)
    assert form.save(max_starts="", window="") == {}
    durable_limits("set", "acct:8", "--concurrency=1", "--rate-limit=none")
    assert read("acct:7") == read("acct:8") == (1, None, None)
    Limit.objects.set("acct:8", concurrency=2)
    assert read("acct:8") == (2, None, None)


def test_the_form_asks_again_about_another_key(admin_client):
    form = RenderedForm(admin_client, f"{LIMITS}add/")
    assert form.save(key="acct:7", max_running=1)
    assert form.save(key="acct:8", max_starts="", window="")


def test_the_form_for_a_given_key_starts_from_the_values_that_apply(admin_client):
    assert RenderedForm(admin_client, f"{LIMITS}add/?key=acct:7").save(max_running=1) == {}
    assert read("acct:7") == (1, 2, MINUTE)


def test_a_longer_pattern_keeps_the_values_of_the_shorter_one():
    Limit.objects.set("acct:eu:*", pattern=True, rate_limit=1)
    Limit.objects.set("acct:eu:7", concurrency=2)
    assert (read("acct:eu:*"), read("acct:eu:7")) == ((3, 1, MINUTE), (2, 1, MINUTE))


def test_a_pattern_cannot_be_unticked_but_an_exact_key_with_a_star_can_be_edited(admin_client):
    assert set(RenderedForm(admin_client, f"{LIMITS}acct_3A*/change/").save(pattern=None)) == {"pattern"}
    Limit.objects.set("b*", pattern=False, concurrency=1)
    assert RenderedForm(admin_client, f"{LIMITS}b*/change/").save(max_running=2) == {}


@pytest.mark.parametrize("key", ["t:{id}*", "user:{user[id]}*", "t:{id:05}*"])
def test_a_pattern_with_a_placeholder_is_refused(admin_client, key):
    errors = RenderedForm(admin_client, f"{LIMITS}add/").save(key=key, pattern="on", max_running=1)
    assert "matches no key" in errors["pattern"][0]
    with pytest.raises(InvalidLimit, match="matches no key"):
        Limit.objects.set(key, pattern=True, concurrency=1)


def test_a_form_whose_row_has_been_declared_meanwhile_says_so(admin_client, settings):
    Limit.objects.set("mail", concurrency=5)
    form = RenderedForm(admin_client, f"{LIMITS}mail/change/")
    settings.DURABLE = {"LIMITS": {"mail": {"concurrency": 4}}}
    drain()
    form.save(max_running=1)
    ((level, message),) = list_messages(form.response)
    assert (level, "declared in DURABLE['LIMITS']" in message, read("mail")[0]) == ("error", True, 4)


def test_a_schedules_key_follows_its_arguments_after_a_change_to_a_workflow(admin_client, settings):
    settings.TASKS = {"default": {"BACKEND": "django_durable.tasks.DurableBackend"}}
    remind = import_string("tests.testapp.jobs.remind")
    workflow(name="tag", schedulable=True)(lambda account_id: None)
    workflow(name="other", schedulable=True)(lambda label: None)
    schedules.set("nightly", remind.using(limit_key="u:{account_id}"), cron="0 3 * * *", args=["b"])
    for typed, key in [
        ({"workflow": "tag"}, "u:b"),
        ({"positional": '["c"]'}, "u:c"),
        ({"workflow": remind.module_path, "positional": '["d"]'}, "u:d"),
        ({"workflow": "tag", "positional": '["e"]'}, "u:e"),
    ]:
        assert RenderedForm(admin_client, "/admin/durable/schedule/nightly/change/").save(**typed) == {}
        assert WorkflowStatus.objects.get(pk=schedules.run_now("nightly").id).limit_key == key
        drain()
    with pytest.raises(InvalidOption, match="'account_id', which is not an argument of other"):
        schedules.set("nightly", "other")
    assert Schedule.objects.get().workflow == "tag"


def test_the_admin_says_that_a_schedule_loses_the_key_of_its_previous_task(
    admin_client, settings, monkeypatch
):
    settings.TASKS = {"default": {"BACKEND": "django_durable.tasks.DurableBackend"}}
    monkeypatch.setitem(globals(), "bill", task(bill, limit_key="u:{account_id}", schedulable=True))
    workflow(name="tag", schedulable=True)(lambda account_id: None)
    schedules.set("nightly", bill, every=60, args=[7])
    form = RenderedForm(admin_client, "/admin/durable/schedule/nightly/change/")
    assert form.save(workflow="tag") == {}
    assert "its limit no longer applies" in list_messages(form.response)[0][1]
