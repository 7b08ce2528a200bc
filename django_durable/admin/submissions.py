"""Makes a rendered form take effect once, however often it is submitted.

Django masks the CSRF token differently each time that it renders a page, so the token identifies the page. A
submission is recorded in the same transaction as its effect. A concurrent repeat therefore waits for the
outcome, and a crash leaves neither behind.

The Back button loads a page anew, so `resubmit.js` gives its form the token that it was submitted with.
"""

import hashlib
import json
from collections.abc import Callable
from datetime import timedelta
from functools import partial, wraps
from typing import Any

from django.contrib import messages
from django.db.models.functions import Now
from django.http import HttpRequest, HttpResponseRedirect
from django.utils.html import conditional_escape
from django.utils.safestring import SafeString
from django.utils.translation import gettext as _

from django_durable.database import routing
from django_durable.database.retry import run_in_transaction
from django_durable.models.submission import Submission

KEPT = timedelta(days=30)
# These don't tell forms apart: a comment, and what a question has said, which may differ once it is reloaded.
INCIDENTAL = frozenset({"reason", "at", "counted", "counted-from_step", "named"})


def acts_once(view: Callable[..., Any]) -> Callable[..., Any]:
    """Wrap a view so that a repeated POST only leads to the result of the first one.

    A form has taken effect if the view redirects, unless all its messages are errors.
    """

    @wraps(view)
    def wrapper(request: HttpRequest, *args: Any, **kwargs: Any) -> Any:
        respond = partial(view, request, *args, **kwargs)
        if not (request.user.is_authenticated and "csrfmiddlewaretoken" in request.POST):
            return respond()
        using = routing.current()
        Submission.objects.using(using).filter(submitted_at__lt=Now() - KEPT).delete()
        return run_in_transaction(partial(_submit, request, respond, using), using)

    return wrapper


def _submit(request: HttpRequest, respond: Callable[[], Any], using: str) -> Any:
    submission, is_first = Submission.objects.using(using).get_or_create(digest=_identify(request))
    earlier = _peek_at_messages(request)
    if not is_first:
        # After a double click, the browser may not have received the messages of the first response.
        for level, html in submission.messages:
            if (level, html) not in earlier:
                messages.add_message(request, level, SafeString(html))
        if submission.messages:  # Otherwise, the form may only have led to a question.
            messages.info(request, _("This form had already been submitted, so nothing was done again."))
        return HttpResponseRedirect(submission.location)
    response = respond()
    added = _peek_at_messages(request)[len(earlier) :]
    is_refused = {level for level, _html in added} == {messages.ERROR}
    if isinstance(response, HttpResponseRedirect) and not is_refused:
        submission.location, submission.messages = response.url, added
        submission.save(using=using)
    else:
        submission.delete(using=using)
    return response


def _identify(request: HttpRequest) -> str:
    """Return a digest of the URL and the values, which tell the forms and buttons of one page apart."""
    given = sorted(
        each for each in (*request.GET.lists(), *request.POST.lists()) if each[0] not in INCIDENTAL
    )
    return hashlib.sha256(json.dumps([str(request.user.pk), request.path, given]).encode()).hexdigest()


def _peek_at_messages(request: HttpRequest) -> list[tuple[int, str]]:
    """Return the level and the HTML of each message that the next page will show."""
    storage: Any = messages.get_messages(request)
    found = [(message.level, str(conditional_escape(message.message))) for message in storage]
    storage.used = False
    return found
