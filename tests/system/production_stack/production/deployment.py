"""Starts the shop's servers and workers, and plays its operator and its customers.

django-tenants needs PgBouncer's session mode for queries outside a transaction. So transaction mode serves
gunicorn, whose views use shared tables, and the worker of the queue `ledger`, whose steps are all atomic.
"""

import json
from contextlib import closing
from itertools import cycle

import requests

from tests.system.production_stack.processes import Process, Project, find_program, free_port, until
from tests.system.production_stack.receiver import Receiver
from tests.system.production_stack.servers import PgBouncer, Replica

PACKAGE = "tests.system.production_stack.production"
TENANTS = ["red", "blue"]
ROLE = "shop"
TOKEN = "for tests only"
CREATE_TENANTS = f"""
from django.core.management import call_command
from {PACKAGE}.customers.models import Customer, Domain

call_command("makemigrations", "customers", "shop", verbosity=0)
call_command("migrate_schemas", verbosity=0)
for schema in {["public", *TENANTS]}:
    customer = Customer(schema_name=schema)
    customer.save(verbosity=0)
    Domain.objects.create(tenant=customer, domain="127.0.0.1" if schema == "public" else f"{{schema}}.test")
"""
CREATE_ROLE = f"""
CREATE ROLE {ROLE} LOGIN;
ALTER ROLE {ROLE} SET statement_timeout = '30s';
REVOKE ALL ON DATABASE postgres FROM PUBLIC;
REVOKE ALL ON SCHEMA public FROM PUBLIC;
GRANT CONNECT ON DATABASE postgres TO {ROLE};
GRANT USAGE ON SCHEMA public, {", ".join(TENANTS)} TO {ROLE};
GRANT SELECT, INSERT, UPDATE, DELETE ON ALL TABLES IN SCHEMA public, {", ".join(TENANTS)} TO {ROLE};
GRANT USAGE ON ALL SEQUENCES IN SCHEMA public, {", ".join(TENANTS)} TO {ROLE};
"""


class Deployment:
    def __init__(self, cleanup, postgres, folder):
        self._own = lambda resource: cleanup.enter_context(closing(resource))
        self.primary = postgres
        self.receiver = self._own(Receiver())
        self.session_pooler = self._own(
            PgBouncer(postgres, [ROLE], pool_mode="session", default_pool_size=80)
        )
        self.transaction_pooler = self._own(PgBouncer(postgres, [ROLE], default_pool_size=5))
        self.poolers = [self.session_pooler, self.transaction_pooler]
        self.project = self._own(Project(folder, postgres.url()))
        self.project.environment |= {
            "DJANGO_SETTINGS_MODULE": f"{PACKAGE}.settings",
            "RECEIVER_ADDRESS": self.receiver.address,
            "XDG_RUNTIME_DIR": str(folder),  # for gunicorn's control socket
            "no_proxy": "127.0.0.1",
        }
        self.ports = {
            name: free_port() for name in ["gunicorn", "uvicorn", "daphne", "worker", "ledger", "prometheus"]
        }
        self.web_servers = ["gunicorn", "uvicorn", "daphne"]
        self.processes = {}
        self.turns = cycle(self.web_servers)
        self._http = self._own(requests.Session())
        self._http.trust_env = False

    def start(self):
        """Migrate as the owner of the tables, then run everything as a role with few rights."""
        self.project.python(CREATE_TENANTS)
        self.primary.query(CREATE_ROLE)
        for pooler in self.poolers:
            pooler.start()
        self.project.environment["DATABASE_URL"] = self.session_pooler.url(user=ROLE)
        for name in self.ports:
            self.start_process(name)
        for name, process in self.processes.items():
            process.listens(self.ports[name])
        return self

    def start_process(self, name):
        port, project = self.ports[name], self.project
        in_transaction_mode = {"DATABASE_URL": self.transaction_pooler.url(user=ROLE)}
        match name:
            case "gunicorn":
                options = ["--bind", f"127.0.0.1:{port}", "--threads=4", "--timeout=120"]
                process = project.start("-m", name, *options, f"{PACKAGE}.wsgi", **in_transaction_mode)
            case "uvicorn":
                options = ["--host", "127.0.0.1", "--port", port, "--no-access-log"]
                process = project.start("-m", name, *options, f"{PACKAGE}.asgi:application")
            case "daphne":
                options = ["--bind", "127.0.0.1", "--port", port, "--verbosity=0"]
                process = project.start("-m", name, *options, f"{PACKAGE}.asgi:application")
            case "worker":
                process = project.start("-m", f"{PACKAGE}.worker", port, "--exclude=ledger", "--slots=6")
            case "ledger":
                options = ["--queue=ledger", "--slots=4", "--no-listen"]
                process = project.start("-m", f"{PACKAGE}.worker", port, *options, **in_transaction_mode)
            case "prometheus":
                process = self._start_prometheus(port)
        self.processes[name] = process
        return process

    def add_replica(self):
        return self._own(Replica()).follow(self.primary)

    def fail_over(self, replica):
        self.primary.crash()
        replica.promote()
        self.primary = replica
        for pooler in self.poolers:
            pooler.point_to(replica)

    def until(self, condition, seconds):
        """Wait for a condition, but fail at once if a server or a worker exits."""

        def check():
            assert [name for name, process in self.processes.items() if not process.is_running] == []
            return condition()

        return until(check, seconds=seconds)

    def request(self, method, path, tenant, server):
        url = f"http://127.0.0.1:{self.ports[server]}/{path}"
        headers = {"Host": f"{tenant}.test", "Authorization": f"Bearer {TOKEN}", "Connection": "close"}
        return self._http.request(method, url, headers=headers, timeout=120)

    def measure(self, expression):
        """Return the value of a PromQL expression, or None if it has no samples."""
        url = f"http://127.0.0.1:{self.ports['prometheus']}/api/v1/query"
        response = self._http.get(url, params={"query": expression}, timeout=120)
        response.raise_for_status()
        samples = response.json()["data"]["result"]
        return float(samples[0]["value"][1]) if samples else None

    def _start_prometheus(self, port):
        def job(name, servers):
            targets = [f"127.0.0.1:{self.ports[server]}" for server in servers]
            secret = {"credentials": TOKEN}
            return {"job_name": name, "authorization": secret, "static_configs": [{"targets": targets}]}

        jobs = [job("queues", self.web_servers), job("workers", ["worker", "ledger"])]
        self.project.write(
            "prometheus.yml", json.dumps({"global": {"scrape_interval": "3s"}, "scrape_configs": jobs})
        )
        arguments = [
            find_program("prometheus"),
            "--config.file=prometheus.yml",
            "--storage.tsdb.path=metrics",
            f"--web.listen-address=127.0.0.1:{port}",
        ]
        process = Process(arguments, self.project.folder / "prometheus.log", cwd=self.project.folder)
        self.project.processes.append(process)
        return process
