"""The scenarios that both workers run. Each one disrupts the task labelled `subject`."""

from celery import Signature, chord, group

DISTURBANCES = ("undisturbed", "lost connection", "killed", "killed with acks_late", "TERM")
LIMIT = 6  # seconds. A task has to start within them, even on a busy machine.
LOSS_DELAY = 6  # seconds that Celery may take to report a killed process, while its time limit keeps running


class Case:
    """Builds the signatures of one scenario under one disturbance."""

    def __init__(self, scenario, disturbance):
        self.name = f"{scenario}/{disturbance}"
        self.disturbance = disturbance
        self.limit = LIMIT + (LOSS_DELAY if disturbance in ("killed", "killed with acks_late") else 0)
        self.ids = {}

    def sign(self, name, label, **kwargs):
        self.ids[label] = f"{self.name}/{label}"
        return Signature(name, kwargs=kwargs, options={"task_id": self.ids[label]})

    def task(self, label, action="return", value=2):
        return self.sign("limited", label, action=action, value=value)

    def subject(self, action="return", value=1, kind=None):
        kind = kind or ("late" if self.disturbance == "killed with acks_late" else "limited")
        return self.sign(kind, "subject", action=action, value=value, disturbance=self.disturbance)

    def guard(self, signature):
        """Add an errback of each kind."""
        signature.link_error(self.sign("refund", "errback").set(immutable=True))
        return signature.on_error(Signature("alert"))

    def chord(self, *members):
        return chord(list(members), self.guard(self.task("body")))


# A task with the label `revoked` is revoked before it is sent, and the subjects of TERMINATIONS once they
# hang.
TERMINATIONS = {"terminate": "KILL", "terminate with cleanup": "TERM"}
SCENARIOS = {
    "task": lambda c: c.subject("locale"),
    "task without a limit": lambda c: c.subject(kind="unlimited"),
    "ignored result": lambda c: c.subject().set(ignore_result=True),
    "query": lambda c: c.subject("query"),
    "query with acks_late": lambda c: c.subject("query", kind="only late"),
    "failure": lambda c: c.guard(c.subject("fail")),
    "ignore": lambda c: c.subject("ignore"),
    "reject": lambda c: c.guard(c.subject("reject")),
    "requeue": lambda c: c.subject("requeue", kind="late"),
    "retry": lambda c: c.guard(c.subject("retry") | c.task("next")),
    "last retry": lambda c: c.guard(c.subject("keep failing")),
    "retry if lost": lambda c: c.subject(kind="retried"),
    "soft limit": lambda c: c.guard(c.subject("hang").set(soft_time_limit=c.limit)),
    "hard limit": lambda c: c.guard(c.subject("hang").set(time_limit=c.limit) | c.task("next")),
    "redelivery after a limit": lambda c: c.subject("hang", "once", "patient").set(time_limit=c.limit),
    "revoke": lambda c: c.subject() | c.task("revoked"),
    "expiry": lambda c: c.subject() | c.task("next").set(expires=0.000001),
    "terminate": lambda c: c.guard(c.subject("hang", "with a lock") | c.task("next")),
    "terminate with cleanup": lambda c: c.guard(c.subject("hang", "with a lock") | c.task("next")),
    "links": lambda c: c.guard(c.subject().set(link=[c.task("first"), c.task("second")])),
    "chain": lambda c: c.guard(c.task("first") | c.subject() | c.task("next")),
    "failed chain": lambda c: c.guard(c.subject("fail") | c.task("next")),
    "unserializable result": lambda c: c.subject("unserializable") | c.task("next").set(immutable=True),
    "group": lambda c: c.subject() | group(c.task("first"), c.task("second")),
    "chord": lambda c: c.chord(c.subject(), c.task("other")),
    "failed chord": lambda c: c.chord(c.subject(), c.task("other", "fail")),
    "replace": lambda c: c.subject("replace", c.task("one") | c.task("two")) | c.task("next"),
}
