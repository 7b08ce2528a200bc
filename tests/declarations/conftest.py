import sys

import pytest
from django.apps import AppConfig, apps

from django_durable.declarations import discovery, placement


@pytest.fixture
def start(tmp_path, monkeypatch, settings):
    """Return a function that installs an app with the given modules, as django.setup() would."""
    package = tmp_path / "bakery"
    package.mkdir()
    monkeypatch.syspath_prepend(tmp_path)
    monkeypatch.setattr(discovery, "_postponed", set())
    monkeypatch.setattr(discovery, "_required", [])
    monkeypatch.setattr(placement, "_decorated", [])
    monkeypatch.setattr(placement, "_errors", [])

    def start(**modules):
        for name, text in {"__init__": "", "urls": "urlpatterns = []", **modules}.items():
            (package / name).parent.mkdir(parents=True, exist_ok=True)
            (package / f"{name}.py").write_text(text)
        settings.ROOT_URLCONF = "bakery.urls"
        config = AppConfig.create("bakery")
        monkeypatch.setitem(apps.app_configs, "bakery", config)
        config.apps = apps
        config.import_models()
        discovery.import_early()

    yield start
    discovery._postponed.clear()
    for name in [name for name in sys.modules if name.startswith("bakery")]:
        del sys.modules[name]
