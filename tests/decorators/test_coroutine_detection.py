"""asgiref and Django can tell whether a step is a coroutine function."""

import warnings

from asgiref.sync import async_to_sync, iscoroutinefunction, sync_to_async

from django_durable import step


@step
async def fetch(number):
    return number


@step
def load(number):
    return number


async def loaded(number):
    return await sync_to_async(load)(number)


def test_an_async_step_is_a_coroutine_function_and_a_sync_step_is_not():
    assert [iscoroutinefunction(each) for each in (fetch, load, load.acall, fetch.acall)] == [
        True,
        False,
        True,
        True,
    ]


def test_steps_work_with_asgiref_adapters_outside_a_workflow():
    with warnings.catch_warnings():
        warnings.simplefilter("error")
        assert async_to_sync(fetch)(5) == 5
        assert async_to_sync(loaded)(5) == 5
