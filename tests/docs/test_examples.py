"""Each example works in a new project that has nothing but the blocks of its page and of the index."""

import os
import re
import shlex
import subprocess
from pathlib import Path
from xml.etree import ElementTree

import psycopg
import pytest
from django.contrib.staticfiles import finders

from example_project.database import database
from tests.docs.blocks import BLOCKS, blocks, commands
from tests.docs.project_files import PROGRAMS, PYTHONPATH, write_file
from tests.meta.tree import ROOT
from tests.stages import usually_only

pytestmark = [pytest.mark.slow, pytest.mark.rotating]

INDEX = "docs/examples/index.md"
PAGES = sorted({path.relative_to(ROOT).as_posix() for path in ROOT.glob("docs/examples/**/*.md")} - {INDEX})


class Project:
    """A reader's project. Each shell block is executed, and every other block has to name its file."""

    def __init__(self, folder, address):
        self.folder = folder
        self.run("django-admin startproject mysite .")
        (folder / "pytest.ini").write_text(*blocks("ini", "docs/developing/testing.md"))
        (settings,) = blocks("py", "docs/quickstart.md")
        write_file(folder, f"{settings}INSTALLED_APPS.remove('shop')\nDATABASES['default'] = {address!r}\n")

    def run(self, line, *, exit_code=0):
        program, *arguments = shlex.split(line)
        inherited = {key: value for key, value in os.environ.items() if not re.match("DJANGO_|PYTEST_", key)}
        environment = inherited | {
            "PYTHONPATH": PYTHONPATH,
            "PYTEST_DISABLE_PLUGIN_AUTOLOAD": "1",  # A reader doesn't have this suite's other plugins.
            "PYTEST_ADDOPTS": "-p pytest_django.plugin -W error --junitxml=results.xml --basetemp=temporary",
        }
        command = [*PROGRAMS[program], *arguments]
        done = subprocess.run(command, cwd=self.folder, env=environment, capture_output=True, text=True)
        assert done.returncode == exit_code, f"{line}\n{done.stdout}{done.stderr}"
        return done.stdout + done.stderr

    def add_example(self, page):
        """Create the page's app and its migrations. Return the commands that are left to run."""
        own = [block for name in (INDEX, page) for block in BLOCKS if block.page == name]
        files = [block.text for block in own if block.language != "sh"]
        migrations = [file for file in files if re.match(r"# \w+/migrations/", file)]
        (app,) = re.findall(r"^# (\w+)/models\.py", "".join(files), re.MULTILINE)
        scripts = [block.text.replace("drip", app) for block in own if block.language == "sh"]
        start_app, make_migrations, *remaining = commands(*scripts)

        self.run(start_app)
        for file in files:
            if file not in migrations:
                write_file(self.folder, file)
        self.run(make_migrations)
        for file in migrations:
            write_file(self.folder, file)
        return remaining


@pytest.fixture
def project(tmp_path):
    name, url = f"examples_{os.getpid()}", os.environ["DATABASE_URL"]
    with psycopg.connect(url, autocommit=True) as server:
        server.execute(f"CREATE DATABASE {name}")
        try:
            yield Project(tmp_path, {**database(url), "NAME": name})
        finally:
            server.execute(f"DROP DATABASE {name} WITH (FORCE)")


@pytest.mark.parametrize(
    "page",
    usually_only(["docs/examples/billing.md", "docs/examples/export.md"], PAGES),
    ids=lambda page: Path(page).stem,
)
def test_all_the_tests_of_an_example_run_and_pass(project, page):
    for line in project.add_example(page):
        assert "WARNINGS" not in project.run(line)  # of the system checks

    shown = re.findall(r"^\s*def (test_\w+)", (ROOT / page).read_text(), re.MULTILINE)
    results = ElementTree.parse(project.folder / "results.xml")
    assert shown
    assert sorted({case.get("name").partition("[")[0] for case in results.iter("testcase")}) == sorted(shown)
    assert not results.findall(".//skipped")


def test_the_example_migrations_wait_until_a_worker_has_filled_the_existing_rows(project):
    project.add_example("docs/examples/many-rows.md")
    project.run("python manage.py migrate durable")
    project.run("python manage.py migrate catalogue 0001")
    shell = 'python manage.py shell -c "{}"'.format
    project.run(shell("Product.objects.bulk_create([Product(name='Red teapot', price=1)])"))

    assert "fill_slugs" in project.run("python manage.py migrate", exit_code=1)
    project.run("python manage.py run_queues --burst")
    project.run("python manage.py migrate")
    assert "red-teapot" in project.run(shell("print(Product.objects.get().slug)"))


def test_the_script_of_the_progress_bar_exists():
    (template,) = blocks("html", "docs/examples/export.md")
    (path,) = re.findall(r"""<script src="{% static '(.+?)' %}""", template)
    assert finders.find(path)
