"""The workflows of the stress tests."""

import os
import time

from django_durable import apatch, asleep, patch, sleep, step, workflow

RELEASE = int(os.environ.get("STRESS_RELEASE", "0"))  # of the code of this process
STAGES = 8  # steps that every release has
SHORT = 0.2  # seconds of a step
LEAVES = 3.0  # seconds of a sleep for which a run leaves its worker


def note(*facts: object) -> None:
    """Add a line and the time to the record. It is a file, as the database may be away."""
    record = os.open(os.environ["STRESS_RECORD"], os.O_WRONLY | os.O_APPEND | os.O_CREAT)
    os.write(record, f"{' '.join(map(str, facts))} {time.time()}\n".encode())
    os.close(record)


@step
def work(run: str, number: int | str, seconds: float) -> int | str:
    note("begins", run, number)
    time.sleep(seconds)
    note("ends", run, number)
    return number


@workflow(name="stress.works")
def works(run: str, steps: int, seconds: float) -> None:
    for number in range(steps):
        work(run, number, seconds)


def changes(stage: int) -> list[str]:
    """What the releases up to this one have added behind a stage: one step each, all over the body."""
    return [f"release-{number}" for number in range(1, RELEASE + 1) if number * 5 % STAGES == stage]


@workflow(name="stress.changing")
def changing(run: str) -> list[int | str]:
    done = []
    for stage in range(STAGES):
        done.append(work(run, stage, SHORT))
        for change in changes(stage):
            if patch(change):
                done.append(work(run, change, SHORT))
        if stage == STAGES // 2:
            sleep(LEAVES)
    return done


@workflow(name="stress.achanging")
async def achanging(run: str) -> list[int | str]:
    done = []
    for stage in range(STAGES):
        done.append(await work.acall(run, stage, SHORT))
        for change in changes(stage):
            if await apatch(change):
                done.append(await work.acall(run, change, SHORT))
        if stage == STAGES // 2:
            await asleep(LEAVES)
    return done
