import re

import pytest

from django_durable import workflow


@workflow(name="nonces.idle")
def idle():
    pass


@pytest.mark.django_db
@pytest.mark.parametrize("page", ["", "queue/", "workflowstatus/", "workflowstatus/idle/change/"])
def test_every_script_and_stylesheet_has_the_nonce(admin_client, settings, page):
    [engine] = settings.TEMPLATES
    processors = [*engine["OPTIONS"]["context_processors"], "django.template.context_processors.csp"]
    settings.TEMPLATES = [engine | {"OPTIONS": engine["OPTIONS"] | {"context_processors": processors}}]
    settings.MIDDLEWARE = [*settings.MIDDLEWARE, "django.middleware.csp.ContentSecurityPolicyMiddleware"]
    idle.using(id="idle").enqueue()
    tags = re.findall(r"<(?:script|link|style)\b[^>]*>", admin_client.get(f"/admin/durable/{page}").text)
    assert any("django_durable/" in tag for tag in tags)
    assert [tag for tag in tags if "nonce=" not in tag] == []
