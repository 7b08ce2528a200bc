"""Invalid URLs and form values never cause a server error."""

from typing import Any
from urllib.parse import quote

import pytest
from django.contrib.admin.utils import quote as key

from django_durable.models import Limit, Queue
from tests.admin.runs import run_in
from tests.factories import ExecutorFactory, LimitFactory, QueueFactory

pytestmark = [pytest.mark.slow, pytest.mark.django_db, pytest.mark.rotating]

MODELS: dict[str, Any] = {
    "workflowstatus": run_in,
    "queue": QueueFactory,
    "limit": LimitFactory,
    "executor": ExecutorFactory,
}
OF_MODELS = {
    "workflowstatus": ["cancel", "resume", "retry"],
    "queue": ["pause", "unpause", "delete_selected"],
    "limit": ["delete_selected"],
    "executor": [],
}
ACTIONS = [(model, action) for model, some in OF_MODELS.items() for action in some]
NUL = "a\0b"
ODD: list[Any] = [
    NUL,
    "",
    " ",
    "\udcff".encode("utf-8", "surrogatepass"),
    "x" * 300,
    "'; --",
    "<b>x</b>",
    "9" * 5000,
    "NaN",
]
LENGTHS = ["NaN", "1e999", "-1s", "9" * 5000, NUL, "<b>x</b>"]


@pytest.mark.parametrize("model", MODELS)
@pytest.mark.parametrize("page", ["change", "history", "delete"])
def test_an_id_with_a_nul_character_causes_no_server_error(admin_client, model, page):
    response = admin_client.get(f"/admin/durable/{model}/{quote(key(NUL))}/{page}/", follow=True)
    assert response.status_code in (200, 403, 404)
    assert response.request["PATH_INFO"] == "/admin/" or response.status_code != 200


@pytest.mark.parametrize("model", MODELS)
@pytest.mark.parametrize("name", ["q", "status", "queue", "name", "pk__in", "parent__exact", "p", "o", "all"])
def test_odd_query_parameters_cause_no_server_error_and_are_escaped(admin_client, model, name):
    MODELS[model]()
    for value in ODD:
        response = admin_client.get(f"/admin/durable/{model}/?{name}={quote(value)}", follow=True)
        assert response.status_code in (200, 400), value
        assert b"<b>x</b>" not in response.content


@pytest.mark.parametrize(
    "term",
    ["a=NaN", "a=1e999", r'a="\u0000"', r'a="\ud800"', "a." * 2000 + "a=1"],
    ids=lambda term: term[:12],
)
def test_a_search_for_an_attribute_that_no_run_can_have_finds_nothing(admin_client, term):
    MODELS["workflowstatus"](attributes={"a": 1})
    response = admin_client.get("/admin/durable/workflowstatus/", {"q": term}, follow=True)
    assert list(response.context["cl"].result_list) == []


@pytest.mark.parametrize(("model", "action"), ACTIONS)
def test_an_action_ignores_a_selected_id_with_a_nul_character(admin_client, model, action):
    row = MODELS[model]()
    for chosen, found in (([NUL], 0), ([NUL, row.pk], 1)):
        form = {"action": action, "_selected_action": chosen, "post": "yes"}
        response = admin_client.post(f"/admin/durable/{model}/", form, follow=True)
        assert response.status_code == 200
        told = " ".join(str(message) for message in response.context["messages"])
        assert ("Items must be selected" in told) == (not found)


@pytest.mark.parametrize("name", ["", " ", NUL, "x" * 300, "a\nb", "<b>x</b>" * 40])
def test_an_invalid_queue_or_limit_name_gives_a_form_error(admin_client, name):
    limit = {"key": name, "max_running": 1, "max_starts": "", "window": ""}
    for model, form in (("queue", {"name": name}), ("limit", limit)):
        response = admin_client.post(f"/admin/durable/{model}/add/", form)
        assert response.status_code == 200
        assert response.context["adminform"].errors
        assert b"<b>x</b>" not in response.content
    assert not Limit.objects.exists()
    assert Queue.objects.count() <= 1


@pytest.mark.parametrize("length", LENGTHS)
def test_the_form_of_a_limit_refuses_an_invalid_window(admin_client, length):
    form = {"key": "k", "max_running": "", "max_starts": 1, "window": length}
    response = admin_client.post("/admin/durable/limit/add/", form)
    assert response.context["adminform"].errors
    assert b"<b>x</b>" not in response.content
