import pytest
from django.contrib.admin import AdminSite
from django.urls import path

pytestmark = pytest.mark.slow


def test_the_pages_open_on_a_site_that_is_set_up_as_described(load_page, admin_client, settings):
    site = AdminSite(name="own")
    load_page("reference/integrations.md").run_snippet("site.register", site=site)
    settings.ROOT_URLCONF = (path("own/", site.urls),)
    for page in ("", "overviewlink/", "workflowstatus/", "queue/", "limit/", "schedule/", "executor/"):
        assert admin_client.get(f"/own/durable/{page}", follow=True).status_code == 200
