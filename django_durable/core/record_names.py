"""The names under which built-in calls, such as `sleep()`, are recorded among the steps of a run.

They are stored in the histories of runs, and some appear in SQL, so they must never change.
"""

ENQUEUE = "durable.enqueue"
ENQUEUE_MANY = "durable.enqueue_many"
ENQUEUE_TASK = "durable.enqueue_task"
DEBOUNCE = "durable.debounce"
ENQUEUES = (ENQUEUE, ENQUEUE_MANY, DEBOUNCE)  # the calls that enqueue workflows

SEND = "durable.send"
SET_EVENT = "durable.set_event"
WRITE_STREAM = "durable.write_stream"
CLOSE_STREAM = "durable.close_stream"
STATUS = "durable.status"
VALUES = ("durable.now", "durable.uuid4", "durable.random")

# A wait is recorded when it is over. Only a sleep is recorded when it begins, with the time of its end.
SLEEP = "durable.sleep"
RECV = "durable.recv"
GET_EVENT = "durable.get_event"
RESULT = "durable.result"
WAIT_FIRST = "durable.wait_first"
WAITS = (RECV, GET_EVENT, RESULT, WAIT_FIRST)

# A wait with a timeout first records when that ends, under the next step number.
TIMER_SUFFIX = ".timer"
RECV_TIMER = RECV + TIMER_SUFFIX
GET_EVENT_TIMER = GET_EVENT + TIMER_SUFFIX
RESULT_TIMER = RESULT + TIMER_SUFFIX
WAIT_FIRST_TIMER = WAIT_FIRST + TIMER_SUFFIX
TIMERS = (RECV_TIMER, GET_EVENT_TIMER, RESULT_TIMER, WAIT_FIRST_TIMER)

# The failed attempts of a step, under its negated number. A step with a generated idempotency key has this
# record from its first attempt on.
RETRIES = "durable.retries"
GIVEN_UP = "durable.given_up"  # a call that an async workflow function has cancelled
ASYNCIO_TIMER = "durable.asyncio_timer"  # a timer of an async workflow function, under a negative number
EARLIER_CALLS = "durable.earlier_calls"  # what a retried task has set aside, under a negative number

# Prefixes
PATCH = "durable.patch:"  # followed by the name of the patch
BATCH_POSITION = "durable.batches:"  # the position of in_batches(), followed by the name of its step

# The key of the stream that holds a run's log lines. A project's own keys can't begin with a space.
LOG_STREAM = " durable.log"
SALT_STREAM = " durable.salt"  # See `workflows.calls.task_effects`.
# The step of a task's events and stream entries, so that a rewind or a fork from the start discards them.
TASK_STEP = 1


def build_record_name(call: str) -> str:
    """Return the name under which a built-in call, such as `cancel` or `now`, is recorded as a step."""
    return f"durable.{call}"


# The built-in calls with an effect outside their run, which could reverse an earlier step.
COMMANDS = ("cancel", "resume", "delete", "pause", "unpause", "pause_workflows", "unpause_workflows")
EFFECTS = [*ENQUEUES, ENQUEUE_TASK, SEND, *map(build_record_name, COMMANDS)]
