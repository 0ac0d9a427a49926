"""An update across master issues, found by CrewAI with a provider."""

import pytest

from bot.crews.port import Finished, Job, Step
from tests.crews.conftest import Home
from tests.crews.provider import Provider
from tests.crews.test_provider import playing
from tests.features.drafts.test_updates import approved, close, linked, rest, work
from tests.replica.harness import ReplicaHarness
from tests.replica.virtual import Course


def played(course: Course | None = None) -> ReplicaHarness:
    harness = linked(course=course)
    work(harness, "Still to do")
    rest(close(harness, work(harness, "Survive a thousand clients")))
    return harness


@pytest.mark.long
def test_a_model_finds_a_statement_without_shared_words(asking: Home, provider: Provider) -> None:
    provider.behaviour = playing(
        matching='{"pairs":[{"theory":"T3","work":["W3"]}]}',
        review='{"pairs":[{"theory":"T3","right":["W3"],"wrong":[],"why":"Trust me."}]}',
    )
    by_titles = played()
    assert not by_titles.said("WAZAA#29")
    job = by_titles.jobs[0]  # its bookings go to a replica on virtual time
    finished = asking.run(Job(job.draft, job.brief, job.done, job.allowance))

    def crew(_: Job) -> tuple[tuple[Step, ...], Finished]:
        return tuple(asking.steps), finished

    section = approved(played(Course(crew=crew)))
    assert "“Survive a thousand clients” is **closed** (found by a model)" in section
    assert "Trust me" not in section
