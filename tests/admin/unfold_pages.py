"""A script that requests each admin page under django-unfold and prints the results."""

import os
import sys

import django
from django.conf import settings

PAGES = (
    "",
    "workflowstatus/",
    "workflowstatus/run/change/",
    "workflowstatus/ask/cancel/?q=run",
    "workflowstatus/trends/",
    "queue/default/change/",
)


def main() -> None:
    os.environ["DJANGO_SETTINGS_MODULE"] = "tests.settings"
    settings.INSTALLED_APPS = ["unfold", *settings.INSTALLED_APPS]
    settings.ALLOWED_HOSTS = ["testserver"]
    settings.DATABASES["default"]["NAME"] = sys.argv[1]
    django.setup()
    from django.contrib.auth.models import User
    from django.test import Client

    client = Client()
    client.force_login(User.objects.get())
    for page in PAGES:
        response = client.get(f"/admin/durable/{page}")
        html = response.content.decode()
        print(response.status_code, "unfold/css" in html, "durable-" in html, page)


if __name__ == "__main__":
    main()
