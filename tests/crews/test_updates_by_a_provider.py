"""Real CrewAI with a fake provider finds an update that one master issue owes to another."""

import pytest

from bot.crews.port import CrewRequest, Finished, Step
from tests.crews.conftest import CrewHarness
from tests.crews.provider import Provider
from tests.crews.provider_harness import reply_by_agent
from tests.features.plans.drafts.updates_harness import (
    approve_and_read_section,
    close,
    open_part_issue,
    start_with_linked_plans,
    wait_for_updates,
)
from tests.replica.harness import ReplicaHarness
from tests.replica.virtual import SimulationSettings


def build_harness_with_closed_issue(course: SimulationSettings | None = None) -> ReplicaHarness:
    harness = start_with_linked_plans(course=course)
    open_part_issue(harness, "Still to do")
    wait_for_updates(close(harness, open_part_issue(harness, "Survive a thousand clients")))
    return harness


@pytest.mark.long
def test_model_matches_a_plan_statement_to_an_issue_without_shared_words(
    asking: CrewHarness, provider: Provider
) -> None:
    provider.behaviour = reply_by_agent(
        matching='{"pairs":[{"theory":"T3","work":["W3"]}]}',
        review='{"pairs":[{"theory":"T3","right":["W3"],"wrong":[],"why":"Trust me."}]}',
    )
    by_titles = build_harness_with_closed_issue()
    assert not by_titles.list_reply_texts("WAZAA#29")
    job = by_titles.jobs[0]  # its bookings go to a replica on virtual time
    finished = asking.run(CrewRequest(job.draft, job.brief, job.done, job.allowance))

    def crew(_: CrewRequest) -> tuple[tuple[Step, ...], Finished]:
        return tuple(asking.steps), finished

    section = approve_and_read_section(build_harness_with_closed_issue(SimulationSettings(crew=crew)))
    assert "“Survive a thousand clients” is **closed** (found by a model)" in section
    assert "Trust me" not in section
