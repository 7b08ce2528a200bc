"""Searching the run list by id, name, key, attribute, error or time."""

import html
import random
import re
from dataclasses import dataclass
from datetime import UTC, datetime
from decimal import Decimal

import pytest
from django.contrib.auth.models import Permission, User

from django_durable import Status, control, step, workflow
from tests.admin.runs import altered, back_off, call_step, run_in
from tests.factories import QueueFactory
from tests.testapp.models import Customer, Order, Place

pytestmark = [pytest.mark.slow, pytest.mark.django_db, pytest.mark.rotating]

LIST = "/admin/durable/workflowstatus/"


@pytest.fixture
def _runs():
    QueueFactory(name="mail")
    run_in(Status.ENQUEUED, id="0199aa-1", queue="mail", deduplication_id="order-1")
    run_in(id="0199ab-2", partition_key="acme", attributes={"order": 4711, "customer": {"id": "7"}})
    run_in(id="0199ab-3", limit_key="acme", attributes={"order": "4712"})
    run_in(id="a=b", limit_key="stripe")


@pytest.mark.usefixtures("_runs")
@pytest.mark.parametrize(
    ("term", "found"),
    [
        ("0199aa-1", ["0199aa-1"]),
        ("0199a", ["0199aa-1", "0199ab-2", "0199ab-3"]),
        ("0199ab", ["0199ab-2", "0199ab-3"]),
        ("id:0199ab", ["0199ab-2", "0199ab-3"]),
        ("id:a=b", ["a=b"]),
        ("exact:0199ab", []),
        ("id:", []),
        ("prefix:", []),
        (" ", []),
        ("order-1", ["0199aa-1"]),
        ("acme", ["0199ab-2", "0199ab-3"]),
        ("limit:acme", ["0199ab-3"]),
        ("stripe", ["a=b"]),
        ("order=4711", ["0199ab-2"]),
        ("order=4712", ["0199ab-3"]),
        ("customer.id=7", ["0199ab-2"]),
        ("order=4713", []),
        ("a=b", ["a=b"]),
        ("0199%", []),
        ("_199aa-1", []),
        ("=", ["a=b"]),
    ],
)
def test_the_search_finds_runs_by_id_prefix_key_or_attribute(admin_client, term, found):
    runs = admin_client.get(LIST, {"q": term}).context["cl"].result_list
    assert sorted(run.pk for run in runs) == found


def find(client, **filters):
    return sorted(run.pk for run in client.get(LIST, filters).context["cl"].result_list)


UUID = "0199aabb-6ff5-7566-a24f-26cc39516950"


@pytest.fixture
def _shown_runs():
    QueueFactory(name="mail")
    pay = workflow(name="shop.pay")(lambda currency, order, note="": None)
    pay.using(id=UUID).enqueue("EUR, net", 77)
    pay.using(id="by-name", queue="mail").enqueue("77", order=770, note="Zürich")
    pay.using(id="decimal").enqueue("USD", Decimal("84.50"))
    run_in(Status.ERROR, id="failed", raised=ConnectionError("no answer"), attributes={"shop": 4711})


@pytest.mark.usefixtures("_shown_runs")
def test_search_finds_runs_by_id_workflow_queue_error_or_argument(admin_client):
    expected = {
        UUID.upper(): [UUID],
        "…39516950": [UUID],
        "shop.pay": [UUID, "by-name", "decimal"],
        "mail": ["by-name"],
        "ConnectionError": ["failed"],
        "no answer": ["failed"],
        "4711": ["failed"],
        "Zürich": ["by-name"],
        "order=77": [UUID],
        "order=84.50": ["decimal"],
        "order = 770": ["by-name"],
        'currency="EUR, net"': [UUID],
    }
    assert {term: find(admin_client, q=term) for term in expected} == expected
    assert "order=77<" in admin_client.get(LIST).text
    assert "&#x27;shop.pay&#x27; anywhere" in admin_client.get(LIST, {"q": "shop.pay"}).text


@pytest.mark.usefixtures("_shown_runs")
def test_a_search_reveals_no_payload_to_a_user_who_may_not_see_it(client):
    user = User.objects.create_user("staff", is_staff=True)
    user.user_permissions.set(
        Permission.objects.filter(codename__in=["view_workflowstatus", "retry_workflow"])
    )
    client.force_login(user)
    run_in(attributes={"order": 77})
    assert find(client, q="attribute:order=77") == []
    for term in ("Zürich", "text:Zürich", "order=77", "argument:order=77", "anywhere:order=77", "no answer"):
        assert find(client, q=term) == [], term
    assert "Retry 0 runs" in client.get(f"{LIST}ask/retry/", {"q": "text:no answer"}).text
    assert find(client, q="39516950") == [UUID]


def test_the_end_time_filter_uses_the_current_time_zone_and_applies_to_bulk_actions(admin_client, settings):
    settings.TIME_ZONE = "Asia/Tokyo"
    for minute in (4, 5, 39, 40):
        altered(
            run_in(Status.ERROR, id=f"{minute:02}"), completed_at=datetime(2026, 7, 1, 5, minute, tzinfo=UTC)
        )
    outage = {"ended_after": "2026-07-01T14:05", "ended_before": "2026-07-01T14:40"}
    assert find(admin_client, **outage) == ["05", "39"]
    assert find(admin_client, ended_after="soon") == find(admin_client, ended_after="0001-01-01T00:00") == []
    admin_client.post(admin_client.get(f"{LIST}ask/retry/", outage).context["address"])
    assert find(admin_client, status="ENQUEUED") == ["05", "39"]


def test_a_number_is_found_with_the_punctuation_of_its_sentence(admin_client):
    for number in (45, 46):
        run_in(id=f"order-{number}", attributes={"number": f"W-000{number}"})
    for term in ("W-00045.", " w-00045, ", "order-45."):
        assert find(admin_client, q=term) == ["order-45"]


def test_the_error_of_a_step_that_is_being_retried_is_found(admin_client, settings):
    error = ConnectionError('Connection refused by "carrier"\nin Zürich')
    run_in(
        Status.WAITING, id="a", does=lambda: call_step("book", raised=error, max_attempts=2, interval=1800)
    )
    run_in(Status.WAITING, id="b", does=back_off)
    for term in ("connection refused", 'by "carrier" in ZÜRICH', "ConnectionError: Connection refused"):
        assert find(admin_client, q=term) == ["a"]
    for term in ("message", "builtins", "KeyError: Connection refused"):
        assert find(admin_client, q=term) == []
    settings.DURABLE = {"REDACT": f"{__name__}.hide_everything"}
    assert find(admin_client, q="connection refused") == []


def test_an_ambiguous_time_shows_its_readings_and_its_field_accepts_one(admin_client, settings):
    settings.TIME_ZONE = "Europe/Berlin"
    readings = ["2026-10-25T02:30:00+02:00", "2026-10-25T02:30:00+01:00"]
    assert " or ".join(readings) in admin_client.get(LIST, {"ended_after": "2026-10-25T02:30"}).text
    for typed, kind in [
        ("2026-10-25T02:30", "text"),
        (readings[1], "text"),
        ("2026-10-25T03:30", "datetime"),
    ]:
        page = admin_client.get(LIST, {"ended_after": typed}).text
        assert re.search(f'<input type="{kind}[^>]* name="ended_after" value="{re.escape(typed)}"', page)


@pytest.mark.parametrize(
    ("term", "found"),
    [
        ("ConnectionError", ["carrier", "whole"]),
        ("call_carrier", ["carrier"]),
        ("KeyError", ["other"]),
        ("Error", ["whole"]),  # Text is searched in the error of a run, but not in those of its steps.
        ("(\\", []),
    ],
)
def test_retrying_runs_are_found_by_their_step_and_their_error(admin_client, term, found):
    def fail_twice():
        call_step("earlier", raised=ConnectionError(), max_attempts=2, interval=0)
        call_step("look_up", raised=KeyError(), max_attempts=2, interval=1800)

    run_in(Status.WAITING, id="carrier", does=back_off)
    run_in(Status.WAITING, id="other", does=fail_twice)
    failed = run_in(Status.ERROR, raised=ConnectionError())
    altered(run_in(Status.DELAYED, id="whole"), attempt=1, max_attempts=2, error=failed.error)
    runs = admin_client.get(LIST, {"q": term, "status": "retrying"}).context["cl"].result_list
    assert sorted(run.pk for run in runs) == found


def test_search_finds_a_run_by_the_message_topic_that_it_is_waiting_for(admin_client):
    for topic in ("payment", "signature"):
        run_in(Status.WAITING, id=f"run-{topic[0]}", topic=topic)
    assert find(admin_client, q="payment") == find(admin_client, q="contains:payment") == ["run-p"]


def test_an_argument_that_is_copied_from_the_list_finds_its_run(admin_client):
    greet = workflow(name="greet")(lambda customer: None)
    run, _ = (greet.enqueue(Place.objects.create(pk=pk)) for pk in (7, 8))
    shown = "customer=testapp.Place(pk=7)"
    assert shown in admin_client.get(LIST).text
    assert find(admin_client, q=shown) == [run.id]


@pytest.fixture
def _orders():
    run_in(id="attribute", attributes={"order": 4711})
    workflow(name="fulfil")(lambda order: None).using(id="argument").enqueue(4711)
    run_in(Status.ERROR, id="error", raised=ConnectionError('"Zoë" refused [order=4711] (status=502)'))
    run_in(Status.SUCCESS, "https://shop.example/?page=2", id="address")


@pytest.mark.usefixtures("_orders")
def test_a_term_with_an_equals_sign_matches_attributes_arguments_and_errors(admin_client):
    expected = {
        "order=4711": ["argument", "attribute", "error"],
        "attribute:order=4711": ["attribute"],
        "argument:order=4711": ["argument"],
        '"Zoë" refused [order=4711] (status=502)': ["error"],
        "(status=": ["error"],
        "https://shop.example/?page=2": ["address"],
        "status=503": [],
        "anywhere:": [],
    }
    assert {term: find(admin_client, q=term) for term in expected} == expected


def hide_everything(value, **where):
    return "hidden"


@pytest.mark.usefixtures("_orders")
def test_a_term_with_an_equals_sign_reveals_nothing_that_is_redacted(admin_client, settings):
    settings.DURABLE = {"REDACT": f"{__name__}.hide_everything"}
    assert find(admin_client, q="order=4711") == ["attribute"]
    assert find(admin_client, q="status=502") == find(admin_client, q="anywhere:status=502") == []


@pytest.mark.usefixtures("_orders")
def test_attribute_search_also_finds_runs_too_old_for_the_payload_search(admin_client, monkeypatch):
    monkeypatch.setattr("django_durable.admin.runs.filters.MAX_SEARCHED", 1)
    run_in(Status.ERROR, id="old failure", attributes={"order": 4711})
    for _ in range(2):
        run_in()
    assert find(admin_client, q="order=4711") == ["argument", "attribute", "old failure"]
    further_back = admin_client.get(LIST, {"q": "order=4711"}).context["cl"].further_back
    assert "/error/" in admin_client.get(LIST + further_back).text
    admin_client.post(admin_client.get(f"{LIST}ask/retry/", {"q": "order=4711"}).context["address"])
    assert find(admin_client, status="ERROR") == ["error"]


def test_search_finds_runs_by_the_primary_key_of_a_model_argument(admin_client):
    fulfil = workflow(name="fulfil", about="order")(lambda items, customer, order: None)
    customer, items = Customer.objects.create(), [{"price": Decimal(1), "name": 'a "b"], 4711'}]
    order, other = (Order.objects.create(pk=pk, customer=customer) for pk in (4711, 47110))
    runs = [fulfil.enqueue(items, customer, order), fulfil.enqueue(items, customer, order=order)]
    fulfil.enqueue(4711, 4711, other)
    for term in ("order=4711", "testapp.order:4711", "testapp.Order:4711", f"customer={customer.pk}"):
        assert sorted(find(admin_client, q=term)) == sorted(run.id for run in runs), term


def test_a_term_that_could_be_an_id_a_key_or_a_queue_hides_no_other_match(admin_client):
    QueueFactory(name="45")
    for run_id in ("45", "45ab-1", "order-45", "other"):
        run_in(id=run_id)
    run_in(Status.ENQUEUED, id="queued", queue="45")
    run_in(id="keyed", partition_key="45")
    run_in(Status.SUCCESS, 45, id="argument")
    run_in(id="attribute", attributes={"number": "W-00045"})
    expected = ["45", "45ab-1", "argument", "attribute", "keyed", "order-45", "queued"]
    assert find(admin_client, q="45") == expected
    assert sorted(run.id for run in control.list_workflows(search="45")) == expected


MESSAGES = {
    "refused": "Connection refused",
    "column": 'column "vat_id" does not exist\nLINE 1: SELECT vat_id',
    "prefixed": "error: no such bucket",
    "foreign": "Überweisung für Ærø (C:\\new) abgelehnt, 100% sicher?",
    "long": "The carrier answered: " + "very " * 300 + "late",
}


@pytest.fixture
def _failures():
    for run_id, message in MESSAGES.items():

        @step(name=f"try_{run_id}", max_attempts=3, interval=0)
        def attempt(message=message):
            error = ConnectionError(message)
            error.body = {"message": "never shown"}
            raise error

        run_in(Status.ERROR, id=run_id, does=attempt)


@pytest.mark.usefixtures("_failures")
def test_an_error_is_found_in_any_case_and_however_it_is_pasted(admin_client):
    expected = {
        "connection refused": ["refused"],
        '  "CONNECTION  refused" ': ["refused"],
        "“connection refu…”": ["refused"],
        "Connection refu...": ["refused"],
        "ConnectionError: Connection refused": ["refused"],
        "error:connection refused": ["refused"],
        "error: Connection refused": ["refused"],
        "KeyError: Connection refused": [],
        'column "vat_id" does not': ["column"],
        "does not exist LINE 1:": ["column"],
        "error: no such bucket": ["prefixed"],
        "üBERWEISUNG FÜR æRØ (c:\\new)": ["foreign"],
        "100% sicher?": ["foreign"],
        "very late": ["long"],
        MESSAGES["long"]: ["long"],
        "x(" * 10_000: [],
        "error:connectionerror": sorted(MESSAGES),
    }
    assert {term: find(admin_client, q=term) for term in expected} == expected
    cells = re.findall(r'class="durable-two-lines"[^>]*>(.*?)</span>', admin_client.get(LIST).text, re.DOTALL)
    shown = [html.unescape(re.sub("<.*?>", "", cell)) for cell in cells]
    assert sorted(find(admin_client, q=text) for text in shown) == [[each] for each in sorted(MESSAGES)]


@dataclass
class Address:
    street: str
    city: str


@pytest.fixture
def _parcels():
    send = workflow(name="post")(lambda what, note="", **more: None)
    values = {
        "a": (Address("Rue d'Été", "Paris"), 'say "hi"'),
        "b": ([{"price": Decimal("84.50"), "tags": ("x", "y")}], ""),
        "c": (Place.objects.create(pk=7), "word " * 50),
        "d": (datetime(2026, 7, 1, tzinfo=UTC), None),
    }
    for run_id, (what, note) in values.items():
        send.using(id=run_id, queue="q", attributes={"shop": f"Shop {run_id}"}).enqueue(what, note=note)


@pytest.mark.usefixtures("_parcels")
def test_the_arguments_of_each_row_find_it_as_the_list_shows_them(admin_client):
    shown = map(
        html.unescape, re.findall(r'<code title="(what=.*?)">', admin_client.get(LIST).text, re.DOTALL)
    )
    found = {text: find(admin_client, q=text) for text in shown}
    assert sorted(found.values()) == [["a"], ["b"], ["c"], ["d"]], found
    expected = {"RUE D'ÉTÉ": ["a"], '"price": 84.50': ["b"], "Place(pk=7)": ["c"], "SHOP=shop D": ["d"]}
    assert {term: find(admin_client, q=term) for term in expected} == expected


@pytest.mark.usefixtures("_parcels", "_failures")
def test_a_search_finds_nothing_that_is_only_part_of_the_stored_json(admin_client):
    terms = ["message", "args", "kwargs", "decimal", "dataclass", "tuple", "model", "builtins:", "suppress"]
    terms += ["never shown", '{"', '":', "$", "v=84.50", "[]", "…", '""', "tests.admin.test_search:A"]
    found = {term: find(admin_client, q=term) for term in terms}
    assert found == {term: [] for term in terms}


@pytest.mark.usefixtures("_parcels", "_failures")
def test_no_form_of_a_term_reveals_what_is_redacted(admin_client, settings):
    settings.DURABLE = {"REDACT": f"{__name__}.hide_everything"}
    for prefix in (
        "",
        "text:",
        "text: ",
        "anywhere: ",
        "unredacted:text:",
        "contains:Error: ",
        "argument: note=",
    ):
        assert find(admin_client, q=f"{prefix}word") == find(admin_client, q=f"{prefix}bucket") == [], prefix
    assert find(admin_client, q="shop A") == ["a"]
    assert find(admin_client, q="connectionerror") == sorted(MESSAGES)


def test_a_search_of_a_large_backlog_says_where_it_stopped(admin_client, monkeypatch):
    monkeypatch.setattr("django_durable.admin.runs.filters.MAX_SCANNED", 1)
    for number in range(4):
        run = run_in(Status.ENQUEUED, "teapot", id=f"run-{number}")
        altered(run, created_at=datetime(2026, 1, 1 + number, tzinfo=UTC))
    page = admin_client.get(LIST, {"q": "teapot"})
    assert find(admin_client, q="teapot") == ["run-2", "run-3"]
    assert "Unfinished runs that were created before" in page.text
    assert find(admin_client, q="run-0") == ["run-0"]
    assert "Cancel 2 runs" in admin_client.get(f"{LIST}ask/cancel/", {"q": "teapot"}).text
    assert admin_client.get(LIST + page.context["cl"].further_back).context["cl"].result_count == 4


def test_no_term_makes_a_search_fail():
    run_in(Status.ERROR, "some text", attributes={"a": 1})
    pieces = [
        *"\"'\\[](){}=:,.…$^*+?|-% \nßİa1",
        "error:",
        "text:",
        "argument:",
        "about:",
        "id:",
        "a=",
        "\\u0000",
    ]
    rng = random.Random(1)
    terms = ["".join(rng.choices(pieces, k=rng.randint(1, 7))) for _ in range(100)]
    for term in [*terms, "z…" * 600, '" ' * 3000, "z=1, " * 300, "ü " * 600]:
        assert control.list_workflows(search=f"{term}zq") == []
