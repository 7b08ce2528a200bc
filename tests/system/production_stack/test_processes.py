"""What a real worker does to its process and its children, beside Sentry and OpenTelemetry."""

import gzip
import json
import socket
import threading
from http.server import BaseHTTPRequestHandler, HTTPServer, ThreadingHTTPServer

import pytest

from tests.stages import only_if_thorough

pytestmark = only_if_thorough

TELEMETRY = """
    import logging

    import sentry_sdk
    from opentelemetry import trace
    from opentelemetry.sdk.trace import TracerProvider
    from opentelemetry.sdk.trace.export import BatchSpanProcessor, ConsoleSpanExporter
    from sentry_sdk.integrations.logging import LoggingIntegration

    sentry_sdk.init(
        integrations=[LoggingIntegration(event_level=logging.ERROR)],
        auto_enabling_integrations=False,  # They take seconds to import.
        _experiments={"transport_compression_algo": "gzip"},
    )
    sentry_sdk.set_tag("site", "shop")

    exporter = ConsoleSpanExporter(out=open("spans", "a"), formatter=lambda span: span.to_json(None) + "\\n")
    provider = TracerProvider()
    provider.add_span_processor(BatchSpanProcessor(exporter))
    trace.set_tracer_provider(provider)
    DURABLE["CONTEXT"] = ["django_durable.tracing.TraceContext"]
"""


@pytest.fixture
def events(project):
    """The events that a local stand-in for Sentry receives from the project."""
    received = []

    class Handler(BaseHTTPRequestHandler):
        def do_POST(self):
            envelope = self.rfile.read(int(self.headers["Content-Length"]))
            items = read_json_lines(gzip.decompress(envelope).decode())
            received.extend(item for item in items if "logger" in item)
            self.send_response(200)
            self.end_headers()

    with HTTPServer(("127.0.0.1", 0), Handler) as server:
        threading.Thread(target=server.serve_forever, daemon=True).start()
        project.environment["SENTRY_DSN"] = f"http://key@127.0.0.1:{server.server_port}/1"
        yield received
        server.shutdown()


def enqueue(project, calls):
    project.python(
        f"from django.core.management import call_command; call_command('migrate')\n"
        f"from app.workflows import *; {calls}"
    )


def read_json_lines(text):
    return [json.loads(line) for line in text.splitlines() if line.startswith("{")]


def test_sentry_events_and_spans_from_steps_and_runs_arrive_once(project, events):
    project.write("settings.py", TELEMETRY)
    project.write(
        "app/workflows.py",
        """
        import logging

        import sentry_sdk
        from opentelemetry import trace

        from django_durable import step, workflow

        @step(isolated=True, name="render")
        def render():
            with trace.get_tracer("shop").start_as_current_span("load fonts"):
                logging.getLogger("shop").error("no font")
            print("printed without a line break", end="")

        @step
        async def tag(customer):
            sentry_sdk.set_tag("customer", customer)

        @workflow(name="invoice")
        def invoice():
            render()

        @workflow
        def fails(customer):
            if customer:
                tag(customer)
            raise LookupError(customer)

        @workflow
        async def fails_async(customer):
            await tag(customer)
            raise LookupError(customer)
        """,
    )
    enqueue(project, "fails.enqueue('a'); fails.enqueue(''); fails_async.enqueue('b'); invoice.enqueue()")
    output = project.manage("run_queues", "--burst", "--slots=1", "--format=json", PYTHONUNBUFFERED="")

    assert "printed without a line break" in output
    [line] = [line for line in read_json_lines(output) if line["logger"] == "shop"]
    assert (line["message"], line["workflow"], line["step"]) == ("no font", "invoice", "render")

    assert [each["logentry"]["message"] for each in events if each["logger"] == "shop"] == ["no font"]
    tags = {each["exception"]["values"][0]["value"]: each["tags"] for each in events if "exception" in each}
    assert tags == {
        "a": {"site": "shop", "customer": "a"},
        "": {"site": "shop"},
        "b": {"site": "shop", "customer": "b"},
    }

    spans = read_json_lines((project.folder / "spans").read_text())
    [_], [parent], [child] = (
        [span for span in spans if span["name"] == name]
        for name in ("run invoice", "step render", "load fonts")
    )
    assert child["parent_id"] == parent["context"]["span_id"]


@pytest.mark.parametrize("has_reported", [False, True], ids=["quiet start", "error while loading"])
@pytest.mark.parametrize("options", [[], ["--preload"]], ids=["one process", "preloaded"])
def test_sentry_gets_the_first_error_of_each_process_while_it_is_still_running(
    project, events, options, has_reported
):
    # Without Sentry's logs, no later batch sends an event that was held back.
    project.write("settings.py", TELEMETRY.replace("(event_level=", "(level=None, event_level="))
    project.write(
        "app/workflows.py",
        f"""
        import logging, sys, time

        import sentry_sdk.logger

        from django_durable import step, workflow

        if {has_reported} and "run_queues" in sys.argv:
            logging.getLogger("shop").error("loading")
            sentry_sdk.logger.info("This starts a thread without a name")
            time.sleep(0.2)  # Sentry's thread is now waiting for the next event.

        def fail(place):
            logging.getLogger("shop").error(place)
            time.sleep(600)

        @step(isolated=True)
        def new():
            fail("new process")

        @step(isolated="reuse")
        def reused():
            fail("reused process")

        @workflow
        def job(place):
            dict(new=new, reused=reused, thread=lambda: fail("thread"))[place]()
        """,
    )
    enqueue(project, "[job.enqueue(place) for place in ('new', 'reused', 'thread')]")
    expected = ["loading"] * has_reported + ["new process", "reused process", "thread"]

    worker = project.worker(*options)
    worker.until(lambda: len(events) >= len(expected), seconds=60)
    assert "while it loads" not in worker.output  # Sentry starts its threads again after a fork.
    assert sorted(each["logentry"]["message"] for each in events) == expected


def test_isolated_steps_do_not_share_a_connection_to_the_collector_of_their_spans(project):
    clients = []

    class Handler(BaseHTTPRequestHandler):
        protocol_version = "HTTP/1.1"  # The exporter keeps its connection.

        def do_POST(self):
            if b"resize" in self.rfile.read(int(self.headers["Content-Length"])):
                clients.append(self.client_address)
            self.send_response(200)
            self.send_header("Content-Length", "0")
            self.end_headers()

    with ThreadingHTTPServer(("127.0.0.1", 0), Handler) as server:
        threading.Thread(target=server.serve_forever, daemon=True).start()
        project.write(
            "app/workflows.py",
            f"""
            from opentelemetry import trace
            from opentelemetry.exporter.otlp.proto.http.trace_exporter import OTLPSpanExporter
            from opentelemetry.sdk.trace import TracerProvider
            from opentelemetry.sdk.trace.export import BatchSpanProcessor

            from django_durable import step, workflow

            exporter = OTLPSpanExporter("http://127.0.0.1:{server.server_port}/v1/traces")
            trace.set_tracer_provider(provider := TracerProvider())
            provider.add_span_processor(BatchSpanProcessor(exporter, schedule_delay_millis=600_000))
            trace.get_tracer("shop").start_span("load").end()

            @step(isolated=True)
            def work():
                trace.get_tracer("shop").start_span("resize").end()

            @workflow
            def album():
                for _ in range(3):
                    work()
            """,
        )
        enqueue(project, "album.enqueue()")
        project.manage("run_queues", "--burst")
        server.shutdown()
    assert len(clients) == len(set(clients)) == 3


def test_isolated_steps_share_no_connection_that_an_app_opened_at_startup(project, postgres):
    project.write(
        "app/workflows.py",
        """
        from django.db import connection

        from django_durable import step, workflow

        connection.ensure_connection()

        @step(isolated=True)
        def backend():
            connection.ensure_connection()
            return connection.connection.info.backend_pid

        @workflow
        def backends():
            assert len({backend(), backend()}) == 2
        """,
    )
    enqueue(project, "backends.enqueue()")
    assert "is called again" not in project.manage("run_queues", "--burst")
    assert postgres.value("SELECT status FROM durable_workflow_status") == "SUCCESS"


def test_isolated_steps_inherit_globals_set_by_manage_py_but_not_the_random_state(project, postgres):
    project.write(
        "manage.py",
        """
        import builtins, sys

        if __name__ == "__main__":
            builtins.SET_UP = "by manage.py"
            from django.core.management import execute_from_command_line

            execute_from_command_line(sys.argv)
        """,
    )
    project.write(
        "app/workflows.py",
        """
        import random, sys, threading, time

        from django_durable import step, workflow

        generator = sys.modules["numpy.random"] = random.Random()  # Like NumPy's, a fork copies its state.
        threading.Thread(target=time.sleep, args=[600], name="mail-sender", daemon=True).start()

        @step(isolated=True)
        def draw():
            return SET_UP, generator.random()

        @workflow
        def draws():
            assert draw() != draw()
        """,
    )
    enqueue(project, "draws.enqueue()")
    worker = project.start("manage.py", "run_queues", "--burst")
    assert worker.wait() == 0
    assert "while it loads: mail-sender." in worker.output
    assert postgres.value("SELECT status FROM durable_workflow_status") == "SUCCESS"


def test_a_script_with_its_own_settings_and_preload_list_can_use_isolated_steps(project):
    project.write("heavy.py", "")
    project.write(
        "script.py",
        """
        import multiprocessing, sys

        import django
        from django.conf import settings

        multiprocessing.set_forkserver_preload(["heavy"])
        settings.configure(SECRET_KEY="from the script", INSTALLED_APPS=["django_durable"])

        from django_durable import step

        @step(isolated=True)
        def read_key():
            return settings.SECRET_KEY

        def is_preloaded():
            return "heavy" in sys.modules

        if __name__ == "__main__":
            django.setup()
            key = read_key()
            with multiprocessing.get_context("forkserver").Pool(1) as pool:
                print(key, pool.apply(is_preloaded))
        """,
    )
    script = project.start("script.py", DJANGO_SETTINGS_MODULE="")
    assert script.wait() == 0
    assert "from the script True" in script.output


def test_autoreload_works_with_workflows_that_read_stdin_and_use_process_pools(project, postgres):
    project.write("prices.py", "PRICE = 1")
    project.write(
        "app/workflows.py",
        """
        import multiprocessing, subprocess, time

        from django_durable import step, workflow

        @workflow(name="quote")
        def quote():
            print_price()

        @step
        def print_price():
            import prices

            subprocess.run(["cat"], check=True)
            for _ in range(10):
                with multiprocessing.get_context("fork").Pool(1) as pool:
                    pool.apply_async(time.sleep, [600])
            print("the price is", prices.PRICE)
        """,
    )
    enqueue(project, "quote.enqueue()")
    worker = project.worker("--reload").says("the price is 1")
    project.write("prices.py", "PRICE = 2")
    worker.says("exited normally")
    postgres.query("SELECT durable_enqueue('quote')")
    worker.says("the price is 2")
    assert worker.stop() == 0


def test_a_burst_worker_fails_if_its_child_processes_cannot_start(project):
    with socket.create_server(("127.0.0.1", 0)) as taken:
        worker = project.worker("--burst", "--processes=2", f"--metrics-port={taken.getsockname()[1]}")
        assert worker.wait() == 1
    assert "cannot be served" in worker.output
