"""Users' text cannot forge a log line or control a terminal, and odd ids work or are rejected everywhere."""

import io
import json
import logging
import re
from pathlib import Path
from urllib.parse import urljoin

import pytest
from django.core.management import CommandError, call_command
from django.db import DataError, connection, transaction

import django_durable
from django_durable import Cancel, logs, step, workflow
from django_durable.core.validators import check_identifier
from django_durable.exceptions import InvalidIdentifier
from django_durable.models import WorkflowStatus
from django_durable.testing import drain

EVIL = "x\x1b[2J\x9b2J\u2028\rFORGED\nFORGED"


def assert_harmless(text):
    assert "FORGED" in text
    assert not re.search("[\x1b\x9b\r\u2028]", text)
    assert not re.search(r"^\s*FORGED", text, re.MULTILINE)


@step(max_attempts=2, interval=0.001)
def refuse(text):
    raise ValueError(text)


@workflow(name="controls.ends")
def ends(how, text):
    if how == "cancel":
        raise Cancel(text)
    if how == "step":
        refuse(text)
    if how == "return":
        return text
    error = KeyError()
    error.add_note(text)
    raise ValueError("plain") from error


@pytest.mark.django_db
@pytest.mark.parametrize("how", ["cancel", "step", "note"])
def test_project_log_handlers_receive_escaped_text(caplog, how):
    caplog.set_level(logging.DEBUG, "django_durable")
    ends.enqueue(how, EVIL)
    drain()
    assert_harmless("\n".join(map(logging.Formatter().format, caplog.records)))


def test_every_package_logger_escapes_control_characters(caplog):
    sources = "".join(path.read_text() for path in Path(django_durable.__file__).parent.rglob("*.py"))
    names = set(re.findall(r'getLogger\("(django_durable[^"]*)"\)', sources))
    assert len(names) > 10
    assert "getLogger(__name__)" not in sources
    for name in names:
        logging.getLogger(name).error("%s: %s", name, EVIL, extra={"workflow": EVIL})
        assert_harmless(logging.Formatter("%(message)s %(workflow)s").format(caplog.records[-1]))


@pytest.mark.parametrize("formatter", [logs.TextLines, logs.JSONLines])
def test_worker_log_formatters_escape_control_characters_in_project_records(formatter):
    error = ValueError(EVIL)
    record = logging.makeLogRecord({"name": "shop", "msg": EVIL, "exc_info": (ValueError, error, None)})
    assert_harmless(formatter().format(record))
    assert record.msg == EVIL


def printed(*args):
    out = io.StringIO()
    try:
        call_command(*args, stdout=out, stderr=out)
    except CommandError as error:
        out.write(str(error))
    return out.getvalue()


@pytest.mark.django_db
def test_commands_escape_control_characters_in_an_imported_run(tmp_path):
    document = json.loads(printed("durable_runs", "export", ends.enqueue("return", "").id))
    document["run"] |= {"name": EVIL, "queue": EVIL, "error": "\x1b[2J", "status": "ERROR"}
    document["run"]["completed_at"] = document["run"]["created_at"]
    (tmp_path / "run.json").write_text(json.dumps(document))
    assert_harmless(printed("durable_runs", "import", tmp_path / "run.json", "--id", "copy"))
    for command in (("durable_runs", "list"), ("durable_runs", "show", "copy"), ("durable_replay", "copy")):
        assert_harmless(printed(*command))


def is_valid_in_python(text):
    try:
        return bool(check_identifier("id", text))
    except InvalidIdentifier:
        return False


def is_valid_in_sql(text):
    try:
        with transaction.atomic(), connection.cursor() as cursor:
            cursor.execute("SELECT durable_check_identifier('id', %s)", [text])
    except DataError:
        return False
    return True


@pytest.mark.django_db
def test_the_sql_and_python_validators_accept_the_same_ids():
    odd = [each for each in map(chr, range(1, 0x3100)) if each.isspace()]
    odd += "\x01\x7f\x80\x9f\xad\xe4\u0890\u180e\u200b\u2800\ufeff\U0001d173\U0001f600"
    texts = [form.format(each) for each in odd for form in ("{}", "{}a", "a{}", "a{}a")]
    assert [text for text in texts if is_valid_in_sql(text) != is_valid_in_python(text)] == []


@pytest.mark.django_db
@pytest.mark.parametrize("run_id", [".", "..", "_2E_2E"])
def test_the_admin_links_to_a_run_whose_id_is_a_dot_segment(admin_client, run_id):
    ends.using(id=run_id).enqueue("return", "")
    runs = "/admin/durable/workflowstatus/"
    (link,) = set(re.findall(r'href="([^"]*/change/)"', admin_client.get(runs).text))
    page = admin_client.get(urljoin(f"http://testserver{runs}", link))
    assert page.context["original"].pk == run_id
    (cancel,) = set(re.findall(r'href="([^"]*/cancel/[^"]*)"', page.text))
    admin_client.post(urljoin(f"http://testserver{runs}", cancel))
    assert WorkflowStatus.objects.get().status == "CANCELLED"


@pytest.mark.django_db
def test_sql_and_python_reject_an_id_without_visible_characters_with_the_same_message():
    reason = "must contain a visible character"
    with pytest.raises(InvalidIdentifier, match=reason):
        check_identifier("id", "\u200b")
    with pytest.raises(DataError, match=reason), connection.cursor() as cursor:
        cursor.execute("SELECT durable_enqueue('shop.mail', id => %s)", ["\u200b"])
