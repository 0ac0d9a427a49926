"""The test runs of one repository go side by side, and a second try goes alone."""

import asyncio

import pytest

from bot.runner.git.program import Git
from bot.runner.testing.run_lock import take_run_lock


@pytest.mark.anyio
async def test_run_that_is_alone_waits_for_the_running_ones_and_keeps_new_ones_out(tmp_path):
    git = Git({}, {})
    events = []
    may_end = asyncio.Event()

    async def run(name, *, is_alone=False):
        async with take_run_lock(git, tmp_path, is_alone=is_alone):
            events.append(f"{name} begins")
            await may_end.wait()
            await asyncio.sleep(0.05)  # Longer than a waiting run needs to see a free lock.
            events.append(f"{name} ends")

    tasks = [asyncio.create_task(run(name, is_alone=name == "alone")) for name in ("a", "b", "alone", "late")]
    await asyncio.sleep(0)
    may_end.set()
    await asyncio.gather(*tasks)

    assert events[:2] == ["a begins", "b begins"]
    assert events[4:] == ["alone begins", "alone ends", "late begins", "late ends"]
