"""A worker inside real web servers, set up as the documentation says."""

import signal
from http.client import HTTPConnection

import pytest

from tests.stages import only_if_thorough
from tests.system.production_stack.processes import free_port

pytestmark = only_if_thorough

WORKFLOWS = """
    import asyncio, multiprocessing, time
    from pathlib import Path

    from django_durable import step, workflow

    @step(isolated=True)
    def render():
        return "rendered"

    @step
    def abandon_a_pool():
        if multiprocessing.current_process().daemon:  # Hypercorn's processes cannot use multiprocessing.
            return
        with multiprocessing.get_context("fork").Pool(1) as pool:
            pool.apply_async(time.sleep, [600]).wait(0.2)

    @step
    async def outlast_the_stop_signal():
        print("waiting for the signal")
        while not Path("signalled").exists():
            await asyncio.sleep(0.05)
        await asyncio.to_thread(time.sleep, 0.5)

    @workflow
    async def invoice():
        await abandon_a_pool.acall()
        await outlast_the_stop_signal()
        return await render.acall()
"""
ASGI = """
    from django.core.asgi import get_asgi_application

    application = get_asgi_application()

    from django_durable import with_worker

    application = with_worker(application, queue="default", slots=2, shutdown_timeout=60)
"""
WSGI = """
    from django.core.wsgi import get_wsgi_application

    application = get_wsgi_application()
"""
GUNICORN = """
    graceful_timeout = 90

    def post_worker_init(server_worker):
        from django_durable import BackgroundWorker

        server_worker.durable = BackgroundWorker(slots=2, shutdown_timeout=60)
        server_worker.durable.start()

    def worker_exit(server, server_worker):
        if hasattr(server_worker, "durable"):
            server_worker.durable.stop()
"""
SERVERS = {
    "daphne": "daphne --bind 127.0.0.1 --port {port} asgi:application",
    "hypercorn": "hypercorn --bind 127.0.0.1:{port} asgi:application",
    "gunicorn": "gunicorn --bind 127.0.0.1:{port} --worker-class gthread wsgi",
}


@pytest.fixture
def site(project):
    project.write("settings.py", "ROOT_URLCONF = 'urls'")
    project.write("urls.py", "urlpatterns = []")
    project.write("app/workflows.py", WORKFLOWS)
    project.write("asgi.py", ASGI)
    project.write("wsgi.py", WSGI)
    project.write("gunicorn.conf.py", GUNICORN)
    return project


def get(port):
    connection = HTTPConnection("127.0.0.1", port)
    try:
        connection.request("GET", "/")
        return connection.getresponse().status
    finally:
        connection.close()


@pytest.mark.parametrize("name", SERVERS)
def test_a_worker_in_a_web_server_finishes_its_current_run_when_the_server_gets_sigterm(site, postgres, name):
    site.python("""
        from app.workflows import invoice

        invoice.enqueue()
    """)
    port = free_port()
    server = site.start("-m", *SERVERS[name].format(port=port).split()).listens(port)
    assert get(port) == 404
    server.says("waiting for the signal").send(signal.SIGTERM)
    site.write("signalled", "")
    assert server.wait() == 0
    assert postgres.value("SELECT status FROM durable_workflow_status") == "SUCCESS"
    assert postgres.value("SELECT count(*) FROM durable_executor") == 0


def test_gunicorn_does_not_start_a_worker_under_gevent(site):
    server = site.start("-m", "gunicorn", f"--bind=127.0.0.1:{free_port()}", "--worker-class=gevent", "wsgi")
    assert server.wait() != 0
    assert "gevent has patched" in server.output
