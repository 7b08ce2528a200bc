"""The workflow that the tasks of jobs.py enqueue."""

from django_durable import workflow, workflow_id

done: list[object] = []


@workflow(name="tests.tasks.deliver")
def deliver(item=None):
    done.append(workflow_id() if item is None else item)
    return item
