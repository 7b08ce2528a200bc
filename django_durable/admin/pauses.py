"""The page that pauses and resumes workflows and tasks by name."""

from django.contrib import messages
from django.contrib.admin import AdminSite
from django.http import HttpRequest, HttpResponse
from django.shortcuts import redirect
from django.utils.translation import gettext as _

from django_durable import control
from django_durable.admin.base import log_once, render_page, require
from django_durable.admin.display import Links, back, show_reasons
from django_durable.admin.runs.sidebar import list_names
from django_durable.database import routing
from django_durable.declarations import discovery
from django_durable.declarations.registry import workflows
from django_durable.exceptions import InvalidIdentifier, UnknownWorkflow
from django_durable.models import WorkflowStatus
from django_durable.models.pause import read_pauses
from django_durable.runs.reasons.waiting import describe_pause, explain_pause


def pauses_view(request: HttpRequest, site: AdminSite) -> HttpResponse:
    """List the paused workflows and tasks, or pause or resume one on POST.

    A POST to `?resume=<name>` resumes that workflow. Any other POST pauses the one named in the form.
    """
    require(request, "pause_queue")
    discovery.import_available()
    links = Links(site.name)
    url = links.to("queue", page="pauses")
    name = request.GET.get("name", "")
    if request.method == "POST":
        is_resume = "resume" in request.GET
        name = request.GET["resume"] if is_resume else request.POST.get("name", "").strip()
        try:
            # Unpin the database, because the runs of that name may be in any of them.
            with routing.DatabaseScope(routing.current(), pinned=False):
                has_changed = (control.unpause_workflows if is_resume else control.pause_workflows)(name)
        except InvalidIdentifier, UnknownWorkflow:
            messages.error(request, _describe_unknown(name))
        else:
            if has_changed:
                text = _describe_resumed(name) if is_resume else describe_pause(name)
                log_once(request, WorkflowStatus, name, text)
                messages.success(request, text)
            else:
                text = _("'%(name)s' was not paused.") if is_resume else _("'%(name)s' was already paused.")
                messages.error(request, text % {"name": name})
            return redirect(back(request, url))
    reasons = [explain_pause(pause) for pause in read_pauses(routing.current())]
    is_task = workflows.is_task(name)
    title = _("Pause a task") if is_task else _("Pause a workflow or task")
    shown = show_reasons(reasons, links, may_pause=True)
    return render_page(
        request, site, "pauses", title, url=url, name=name, is_task=is_task, names=list_names(), reasons=shown
    )


def _describe_unknown(name: str) -> str:
    text = _("There is no workflow or task named '%(name)s'.") % {"name": name}
    if meant := workflows.meant_by(name):
        text += " " + _("Did you mean '%(name)s'?") % {"name": meant}
    return text


def _describe_resumed(name: str) -> str:
    if workflows.is_task(name):
        return _("Task '%(name)s' is no longer paused.") % {"name": name}
    return _("Workflow '%(name)s' is no longer paused.") % {"name": name}
