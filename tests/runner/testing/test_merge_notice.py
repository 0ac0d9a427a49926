"""A command that shows a merge names an old failure itself, so its runner does not."""

from contextlib import nullcontext
from types import SimpleNamespace
from unittest.mock import AsyncMock

import pytest

from bot.runner.jobs.kinds import merge_test
from bot.runner_api.merge_tests import ReportedFiles, ReportMergeTest


@pytest.mark.anyio
@pytest.mark.parametrize(
    ("is_for_one_command", "outcome", "count"), [(True, "passed", 0), (False, "passed", 1), (True, "failed", 1)]
)
@pytest.mark.parametrize("programs", [(), ("hugo",)])
async def test_only_a_lasting_runner_tells_of_an_unchecked_command(
    is_for_one_command, outcome, count, programs, monkeypatch
):
    unchecked = ("npm test",) if outcome == "passed" else ()
    report = ReportMergeTest("kilo", "acme/api#3", 1, outcome, ReportedFiles(1, ()), unchecked_commands=unchecked)
    events = []
    session = SimpleNamespace(
        parts=SimpleNamespace(report=events.append, is_for_one_command=is_for_one_command),
        read_input=lambda _: SimpleNamespace(pull_request="acme/api#3", base="main", repository="acme/api"),
        report=AsyncMock(return_value=True),
    )
    monkeypatch.setattr(merge_test, "use_pull_files", lambda *_: nullcontext())
    test = SimpleNamespace(run=AsyncMock(return_value=report), missing_programs=programs, withheld_files=())
    monkeypatch.setattr(merge_test, "_MergeTestRun", lambda *_: test)

    await merge_test.run_job(session)

    assert len(events) == count + len(programs)
    assert any("install `hugo`" in event.detail for event in events) is bool(programs)
