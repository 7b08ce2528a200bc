"""Real clients fail against a mock on loopback, and no table holds their credentials afterwards."""

import base64
import re
import threading
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer

import pytest

from tests.support.projects import add_celery
from tests.system.production_stack.processes import free_port

# The name of the first variable is on no list, so only the error itself shows that it is a credential.
KEYS = {
    "FROM_A_ROW": "dummy4Kq7Zt1Vw8Xn3Rb6Yc9Md2Lf5Hs",
    "SERVICE_API_KEY": "Gp3Tj8Wa5Ue1Nk7Qz4Bv9Cx6Sy2dummy",
}
CLIENTS = """
    import asyncio
    import os

    def with_aiohttp(url, key):
        import aiohttp

        async def get():
            headers = {"Authorization": f"Bearer {key}"}
            async with aiohttp.ClientSession(headers=headers, raise_for_status=True) as session:
                await session.get(url)

        asyncio.run(get())

    def with_anymail(url, key):
        from anymail.backends.mailgun import EmailBackend
        from django.core.mail import EmailMessage

        message = EmailMessage("Hello", "Hello", "shop@example.org", ["customer@example.org"])
        EmailBackend(api_key=key, api_url=url).send_messages([message])

    def with_botocore(url, key):
        import botocore.config
        import botocore.session

        config = botocore.config.Config(retries={"total_max_attempts": 1}, s3={"addressing_style": "path"})
        client = botocore.session.Session().create_client(
            "s3", "us-east-1", endpoint_url=url, config=config,
            aws_access_key_id="dummy", aws_secret_access_key="dummy", aws_session_token=key,
        )
        client.put_object(Bucket="files", Key="drop", Body=b"x")

    def with_replica(url, key):
        from django.db import connection

        replica = connection.copy()
        replica.settings_dict |= {"PORT": os.environ["CLOSED_PORT"], "PASSWORD": key}
        replica.cursor()

    def call(name, variable):
        globals()[f"with_{name}"](os.environ["MOCK_URL"], os.environ[variable])
"""
WORKFLOWS = """
    from django_durable import step, workflow

    from app.clients import call

    @workflow(name="call")
    def call_in_a_step(name):
        step(name="attempt", max_attempts=2, interval=0)(call)(name, "FROM_A_ROW")
"""
TASKS = """
    from app.clients import call

    @shared_task(autoretry_for=[Exception], max_retries=1, default_retry_delay=0, ignore_result=True)
    def retry(name):
        call(name, "SERVICE_API_KEY")
"""
ERRORS = {
    "aiohttp": "ClientResponseError",
    "anymail": "AnymailRequestsAPIError",
    "botocore": "ConnectionClosedError",
    "replica": "OperationalError",
}


class Refusing(BaseHTTPRequestHandler):
    def do_POST(self):
        self.rfile.read(int(self.headers.get("Content-Length", 0)))
        if "drop" not in self.path:
            self.send_error(401)

    do_GET = do_PUT = do_POST


@pytest.fixture
def mock_url():
    with ThreadingHTTPServer(("127.0.0.1", 0), Refusing) as server:
        threading.Thread(target=server.serve_forever, daemon=True).start()
        yield f"http://127.0.0.1:{server.server_port}"
        server.shutdown()


def test_the_credentials_of_real_clients_are_not_stored(postgres, project, mock_url):
    add_celery(project)
    project.write("app/clients.py", CLIENTS)
    project.write("app/workflows.py", WORKFLOWS)
    project.write("app/tasks.py", TASKS)
    project.environment |= {"MOCK_URL": mock_url, "CLOSED_PORT": str(free_port()), **KEYS}
    project.environment |= {"AWS_EC2_METADATA_DISABLED": "true", "NO_PROXY": "*", "no_proxy": "*"}
    project.manage("migrate")
    project.python(f"""
        from app.tasks import retry
        from app.workflows import call_in_a_step

        for name in {list(ERRORS)}:
            call_in_a_step.enqueue(name)
            retry.delay(name)
    """)
    project.manage("run_queues", "--burst")

    errors = postgres.query("SELECT error FROM durable_workflow_status WHERE status = 'ERROR'")
    for kind in ERRORS.values():
        assert sum(kind in error for (error,) in errors) == 2
    tables = postgres.query("SELECT tablename FROM pg_tables WHERE schemaname = 'public'")
    stored = str([postgres.query(f"SELECT * FROM {table}") for (table,) in tables])
    encoded = re.findall(r'"bytes\\+",\\+"v\\+":\\+"([\w+/=]+)', stored)
    assert encoded
    stored += str([base64.b64decode(each) for each in encoded])
    for key in KEYS.values():
        assert key not in stored
        assert base64.b64encode(f"api:{key}".encode()).decode() not in stored
