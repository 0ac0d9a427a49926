"""Readers that run one after another end cleanly when their replica stops."""

import asyncio
from inspect import CORO_CLOSED, getcoroutinestate

from bot.github.shared_reads import run_in_turn


def test_interrupted_run_closes_the_readers_that_have_not_begun():
    readers = [asyncio.sleep(0), asyncio.sleep(0)]
    run = run_in_turn(readers)
    run.send(None)

    run.close()

    assert [*map(getcoroutinestate, readers)] == [CORO_CLOSED] * 2
