"""Real workers go through everyday migrations, and through an upgrade of the package's files."""

import shutil

import pytest

from tests.stages import usually_only
from tests.support.projects import add_celery
from tests.system.production_stack.processes import REPOSITORY

MODELS = """
from django.db import models

class Parcel(models.Model):
    order = models.TextField()
    {}
"""
NOTE = "note = models.TextField(default='')"
MIGRATION = """
from django.db import migrations, models

class Migration(migrations.Migration):
    dependencies = [("app", "0001_initial")]
    operations = [migrations.{}]
"""
# The rest of the new model, and the operation of its migration.
CHANGES = {
    "add a field": (
        f"{NOTE}\n    is_insured = models.BooleanField(default=False)",
        "AddField('parcel', 'is_insured', models.BooleanField(default=False))",
    ),
    "remove a field": ("", "RemoveField('parcel', 'note')"),
    "rename a field": (NOTE.replace("note", "remark"), "RenameField('parcel', 'note', 'remark')"),
    "rename a table": (
        f"{NOTE}\n    class Meta: db_table = 'parcels'",
        "AlterModelTable('parcel', 'parcels')",
    ),
}
ORDERS = ["async", "atomic", "isolated", "key", "policy"]
WORKFLOWS = """
from django_durable import step, workflow
from app.models import Parcel

def note(text):
    with open("effects", "a") as file:
        file.write(f"{text}\\n")

@step
def refund(order):
    note(f"refund {order}")

@step(undo=refund)
def charge(order):
    note(f"charge {order}")

@step(atomic=True)
def ship_atomic(order):
    Parcel.objects.create(order=order)

@step
def ship_key(order, idempotency_key):
    Parcel.objects.get_or_create(order=order)

@step(max_attempts=2, interval=0.01)
def ship_policy(order):
    Parcel.objects.create(order=order)

@step(isolated=True)
def ship_isolated(order, idempotency_key):
    Parcel.objects.create(order=order)

@step
async def ship_async(order, idempotency_key):
    await Parcel.objects.acreate(order=order)

@workflow
def fulfil(order):
    charge(order)
    globals()[f"ship_{order}"](order)

@workflow
async def fulfil_async(order):
    await charge.acall(order)
    await ship_async(order)

def place(orders):
    return [(fulfil_async if each == "async" else fulfil).using(id=each).enqueue(each) for each in orders]
"""


@pytest.fixture
def shop(project):
    project.write("app/models.py", MODELS.format(NOTE))
    project.write("app/workflows.py", WORKFLOWS)
    project.manage("makemigrations", "app")
    project.manage("migrate")
    return project


def assert_only_charged(shop):
    assert sorted((shop.folder / "effects").read_text().splitlines()) == [f"charge {each}" for each in ORDERS]


@pytest.mark.parametrize("first", ["migration", "code"])
@pytest.mark.parametrize("change", usually_only(["rename a field"], CHANGES))
def test_every_order_is_shipped_and_none_is_refunded(shop, change, first):
    model, operation = CHANGES[change]

    def migrate():
        shop.write("app/migrations/0002_change.py", MIGRATION.format(operation))
        shop.manage("migrate")

    def install():
        (shop.folder / "app/models.py").write_text(MODELS.format(model))

    begin, finish = (migrate, install) if first == "migration" else (install, migrate)
    begin()
    worker = shop.worker()
    shop.python(f"from app.workflows import place; place({ORDERS})")
    for order in ORDERS:
        worker.says(rf"workflow: \S+ {order} (suspended|failed)")
    assert worker.stop() == 0
    finish()
    shop.worker().says("has registered")  # Otherwise, result() may print that no worker is alive.
    shipped = shop.python(f"""
        from django_durable import control, retrieve
        from app.models import Parcel

        control.set_delay({ORDERS}, delay=0)
        for order in {ORDERS}:
            retrieve(order).result(60)
        print(*sorted(Parcel.objects.values_list("order", flat=True)))
    """)
    assert shipped.split() == ORDERS
    assert_only_charged(shop)


def test_old_and_new_code_both_work_after_the_manuals_compatible_migrations(project):
    field = "is_insured = models.BooleanField(default=False, db_default=False)"
    removal = """operations = [
        migrations.AlterField("order", "fax", models.TextField(db_default="")),
        migrations.SeparateDatabaseAndState(state_operations=[migrations.RemoveField("order", "fax")]),
    ]"""
    model = "from django.db import models\nclass Order(models.Model):\n    "
    fax = "fax = models.TextField()"
    file = project.folder / "app/models.py"
    for name, fields in [("initial", fax), ("add", f"{fax}; {field}")]:
        file.write_text(model + fields)
        project.manage("makemigrations", "app", f"--name={name}")
    project.write(
        "app/migrations/0003_remove.py",
        f"from django.db import migrations, models\n{removal}\nclass Migration(migrations.Migration):\n"
        "    dependencies = [('app', '0002_add')]\n    operations = operations",
    )
    project.manage("migrate")
    for fields in (fax, field):
        file.write_text(model + fields)
        project.python("from app.models import Order; Order.objects.create().refresh_from_db()")
    assert "No changes" in project.manage("makemigrations", "--check", "app")


IN_WEB_SERVER = """
import logging, signal, django
django.setup()
logging.basicConfig(level="INFO")
from django_durable import BackgroundWorker
BackgroundWorker().start()
signal.pause()
"""
TASKS = """
from django_durable.tasks import task

@task
def count_failures():
    from django_durable import control

    return len(control.list_workflows(error="ValueError"))
"""


WORKERS = {
    "command": ["-m", "django", "run_queues"],
    "preload": ["-m", "django", "run_queues", "--preload"],
    "web server": ["-c", IN_WEB_SERVER],
}


@pytest.mark.parametrize("worker_name", usually_only(["command"], WORKERS))
def test_a_running_worker_does_not_need_the_packages_files(shop, worker_name):
    arguments = WORKERS[worker_name]
    add_celery(shop)
    shop.write("settings.py", 'TASKS = {"default": {"BACKEND": "django_durable.tasks.DurableBackend"}}')
    shop.write("app/tasks.py", TASKS)
    shop.manage("migrate")
    installed = shop.folder / "django_durable"  # This copy comes first on the path.
    shutil.copytree(REPOSITORY / "django_durable", installed)
    worker = shop.start(*arguments).says("has registered")
    shutil.rmtree(installed)
    shop.python(f"""
        from django_durable import retrieve
        from app.tasks import count_failures, say
        from app.workflows import place

        for run in place({ORDERS}):
            run.result(60)
        assert retrieve(count_failures.enqueue().id).result(60) == 0
        assert say.delay("hello").get(60) == "hello"
    """)
    assert_only_charged(shop)
    assert "Traceback" not in worker.output
