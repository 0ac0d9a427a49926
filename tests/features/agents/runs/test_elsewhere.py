"""Runs with polling, and in a group whose leader changes."""

from typing import Any

import pytest

from bot.lab.sandbox import acts
from bot.runner_api import runs
from tests.features.agents.claims.group import GroupHarness
from tests.features.agents.runs.run_harness import NUMBER, WAZAA, RunHarness, start_polling


class Group(RunHarness, GroupHarness):
    pass


@pytest.mark.long
@pytest.mark.parametrize("token", ["ghp_anna", None], ids=["token", "App"])
def test_polling_finds_the_reviews_and_conflicts_of_a_runners_pull_requests(token: str | None) -> None:
    harness = start_polling(3, token)
    jobs = [harness.job(slot, lasting=3_600) for slot in (1, 2, 3)]
    for nth, job in enumerate(jobs):
        harness.deliver(job, NUMBER + nth)
    assert harness.next().job is None
    harness.act(acts.Review("tom", WAZAA, NUMBER + 1, "No", verdict="changes_requested"))
    harness.act_and_settle(acts.MergePull, "anna", f"WAZAA#{NUMBER}")

    turns = [harness.job(1), harness.job_after_push_to_base(2)]

    assert {(job.pull_request, job.needs_repair) for job in turns} == {
        (NUMBER + 1, ("changes-requested",)),
        (NUMBER + 2, ("conflicts",)),
    }
    assert harness.warnings == []


@pytest.mark.long
@pytest.mark.parametrize("delay", [0, 15, 130])
def test_runner_slots_at_several_replicas_keep_the_daily_limit_during_a_leader_change(delay: int) -> None:
    group = Group(4)
    group.limit(daily_attempts=3)
    calls: list[Any] = [
        group.begin_at(1 + slot % 2, "terminal", group.build_next_request(slot)) for slot in (1, 2, 3, 4)
    ]
    group.wait(delay)
    group.crash_and_restart()
    group.settle()
    for call in calls:
        if not call.cancel():
            call.exception()  # a runner calls again

    results: list[runs.NextResult] = [group.next(slot) for slot in (1, 2, 3, 4)]

    assert len({result.job.item for result in results if result.job}) == 3
    assert group.listing().profiles[0].attempts == 3
