"""The async parent that is in the dumps from 0.5.0 on. Leave it as it is."""

import asyncio

from django_durable import agather, workflow
from tests.releases.stored_features import hold_turn

QUEUE = "family"


@workflow(name="stored.collect")
async def collect():
    children = [await hold_turn.using(queue=QUEUE, id=f"child {name}").aenqueue(name) for name in "abcde"]
    return await asyncio.gather(*(child.aresult() for child in children[:3]), agather(*children[3:]))
