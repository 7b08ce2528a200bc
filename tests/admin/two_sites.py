"""A URLconf with a custom AdminSite beside the default one."""

from django.contrib import admin
from django.urls import path

operations = admin.AdminSite(name="operations")
for model, model_admin in admin.site._registry.items():
    if model._meta.app_label == "durable":
        operations.register(model, type(model_admin))

urlpatterns = [path("admin/", admin.site.urls), path("ops/", operations.urls)]
