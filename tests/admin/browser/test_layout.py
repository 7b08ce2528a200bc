"""Each page fits the screen, and its controls can be used. Every release of Django changes the markup."""

import pytest

from django_durable import Status
from django_durable.models import Schedule, WorkflowStatus
from django_durable.payloads.errors import describe
from tests.admin.browser.conftest import ADMIN

pytestmark = [pytest.mark.slow, pytest.mark.rotating("browser")]

RUN_PAGES = (
    "",
    "?status=ERROR",
    "?q=thumbnails-89",
    "billing-december/change/",
    "question-1/change/",
    "sale-13/change/",
    "audit-1/change/",
    "order-4711/change/",
    "order-4711/again/",
    "order-4711/do/fork/",
    "order-4711/do/rewind/",
    "export-large/do/cancel/",
    "ask/retry/?status=ERROR",
    "ask/cancel/?queue=reports",
    "trends/?period=week",
)
OTHER_PAGES = (
    "",
    "queue/",
    "queue/add/",
    "queue/default/change/",
    "queue/default/history/",
    "queue/pauses/",
    "limit/",
    "limit/add/",
    "limit/sms/change/",
    "limit/sms/delete/",
    "schedule/",
    "schedule/add/",
    "executor/",
)
# Lists the controls that are rendered, but that a click would miss because they are clipped or covered.
FIND_UNREACHABLE = """() =>
    [...document.querySelectorAll(
        ":is(#content, .breadcrumbs) :is(a[href], button, summary, input, select, textarea)"
    )]
    .filter(control => control.checkVisibility({visibilityProperty: true}) && !control.closest("svg"))
    .filter(control => {
        control.scrollIntoView({block: "center", inline: "center"});
        return ![...control.getClientRects()].some(
            box => control.contains(document.elementFromPoint(box.x + box.width / 2, box.y + box.height / 2))
        );
    })
    .map(control => control.textContent || control.name)"""
GET_STYLE = "(each, name) => getComputedStyle(each)[name]"


def list_pages():
    schedule = f"schedule/{Schedule.objects.first().pk}/change/"
    return [
        ADMIN + page for page in (*OTHER_PAGES, schedule, *(f"workflowstatus/{each}" for each in RUN_PAGES))
    ]


def find_faults(page):
    is_too_wide = page.evaluate("document.documentElement.scrollWidth > innerWidth")
    page.locator("#content details").evaluate_all("all => all.forEach(each => each.open = true)")
    return page.evaluate(FIND_UNREACHABLE) + ["too wide"] * is_too_wide


@pytest.mark.parametrize("width", [390, 1280])
def test_each_page_fits_the_screen_and_all_its_controls_can_be_clicked(hands, width):
    WorkflowStatus.objects.filter(pk="billing-december").update(name="shop." + "long_name" * 9)
    WorkflowStatus.objects.filter(pk="thumbnails-89").update(queue="long_queue" * 6)
    page, faults = hands.page, {}
    page.set_viewport_size({"width": width, "height": 900})
    for address in list_pages():
        assert page.goto(hands.server + address).ok
        assert page.url.endswith(address)
        faults[address] = find_faults(page)

    # The form for a message has its own page only after an error.
    hands.open_run("question-1").page.locator(".durable-send summary").click()
    page.get_by_label("Message, as JSON").fill("not JSON")
    hands.click("button", "Send", within=".durable-send")
    page.wait_for_url("**/send/")
    faults["send"] = find_faults(page)
    assert {address: found for address, found in faults.items() if found} == {}


def test_the_choices_of_a_filter_do_not_overlap_on_a_phone(hands):
    hands.page.set_viewport_size({"width": 390, "height": 900})
    choices = hands.open(f"{ADMIN}workflowstatus/").page.locator("#changelist-filter li")
    assert choices.count() > 20
    assert choices.evaluate_all("all => all.filter(each => each.scrollWidth > each.clientWidth + 1)") == []


def test_each_tab_leads_to_a_page_with_all_tabs(hands):
    tabs = hands.open().page.locator(".durable-tabs nav a")
    for label in tabs.all_inner_texts():
        hands.click("link", label, within=".durable-tabs nav")
        hands.page.locator(f".durable-tabs nav a[aria-current]:text-is('{label}')").wait_for()
    assert hands.clicks == 7


def test_the_breadcrumbs_look_like_those_of_django_and_lead_to_the_overview(hands):
    def describe_breadcrumbs(page):
        breadcrumbs = hands.open(ADMIN + page).page.locator(".breadcrumbs")
        return breadcrumbs.evaluate(GET_STYLE, "backgroundColor"), breadcrumbs.bounding_box()

    usual = describe_breadcrumbs("queue/")
    for page in ("workflowstatus/trends/", "workflowstatus/ask/retry/?status=ERROR", "queue/pauses/"):
        assert describe_breadcrumbs(page) == usual, page
        hands.click("link", "Durable workflows", within=".breadcrumbs")
        hands.page.wait_for_url(f"**{ADMIN}")


def test_the_title_of_a_run_is_bold(hands):
    title = hands.open_run("order-4711").page.locator("#content h1")
    assert title.evaluate(GET_STYLE, "fontWeight") == "600"


def test_a_long_error_is_cut_to_two_lines_and_does_not_wrap_workflow_names(hands):
    error = ConnectionError("The gateway refused the call (status=502). " * 3)
    WorkflowStatus.objects.filter(status=Status.ERROR).update(
        name="shop.workflows.checkout", error=describe(error)
    )
    hands.page.set_viewport_size({"width": 1366, "height": 900})
    count_lines = "each => Math.round(each.offsetHeight / parseFloat(getComputedStyle(each).lineHeight))"
    name = hands.open().page.locator("#durable-failures").get_by_text("checkout", exact=True)
    assert name.evaluate(count_lines) == 1
    hands.search("refused the call (status=502)")
    assert hands.page.locator("#result_list").get_by_text("The gateway").first.evaluate(count_lines) == 2


def test_twelve_runs_fit_on_the_screen_of_a_laptop(hands):
    hands.page.set_viewport_size({"width": 1366, "height": 900})
    hands.open("/admin/durable/workflowstatus/?name=mail.send&status=SUCCESS")
    box = hands.page.locator("#result_list tbody tr").nth(11).bounding_box()
    assert box["y"] + box["height"] <= 900
