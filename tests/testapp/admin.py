from django.contrib import admin

from django_durable.admin import RunsPanel
from tests.testapp.models import Order


@admin.register(Order)
class OrderAdmin(RunsPanel, admin.ModelAdmin):
    pass
