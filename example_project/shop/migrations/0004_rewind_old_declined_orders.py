"""Rewinds the unfinished runs of declined orders whose histories don't fit the code.

They have declined an order with other steps, and no patch marker tells their histories from the others.
In your own app, use patch() when you change a workflow, so that you never have to edit a history.
"""

from django.db import migrations
from django.db.models import F


def rewind(apps, schema_editor):
    def rows(model):
        return apps.get_model(model)._base_manager.using(schema_editor.connection.alias)

    unfinished = rows("durable.WorkflowStatus").filter(
        status__in=["DELAYED", "ENQUEUED", "PENDING", "WAITING"]
    )

    # A failure handler's history may lack the step order_exists. The handler is safe to repeat.
    for run_id in unfinished.filter(name="shop.close_order").values_list("pk", flat=True):
        history = rows("durable.StepOutput").filter(workflow_id=run_id)
        if history.filter(step=2, name="durable.result").exists():
            history.delete()

    # A run of fulfil without a failure handler has no undos, and declines an order itself.
    without_undos = unfinished.filter(name="shop.fulfil", pk__regex=r"^order-\d+$").exclude(
        headers__has_key="on_failure"
    )
    for run_id in without_undos.values_list("pk", flat=True):
        history = rows("durable.StepOutput").filter(workflow_id=run_id)
        order_id = int(run_id.removeprefix("order-"))
        if history.filter(name="decline").exists():
            history.exclude(name__in=["reserve", "charge"]).delete()  # The failure handler sends the email.
        elif rows("shop.Order").filter(pk=order_id, card="declined").exists():
            # Start again, so that the reservation is recorded with its undo.
            movements = rows("shop.StockMovement").filter(order_id=order_id)
            for movement in movements.filter(from_shelf=True):
                rows("shop.Stock").filter(pk=movement.product_id).update(
                    on_hand=F("on_hand") - movement.quantity
                )
            movements.delete()
            history.delete()


class Migration(migrations.Migration):
    dependencies = [
        ("durable", "0039_teams"),
        ("shop", "0003_reword_labels"),
    ]

    operations = [
        migrations.RunPython(rewind, migrations.RunPython.noop, elidable=True),
    ]
