"""The bot hands a profile's work to its fallback, within that one's limits and rights."""

from copy import replace

import pytest

from bot.basics.errors import UserMistake
from bot.features.agents.runs.operations import PREVIEW
from bot.features.agents.runs.turn import TurnCause
from bot.features.agents.runs.turns.finder import TurnFinder
from bot.messaging.tokens import OPERATOR_GRANT
from bot.record.clients import AgentAttemptEnding as Ending
from bot.record.clients import ApiTokenGrant
from bot.record.policy import Agent
from bot.runner_api import runs
from bot.runner_api.run_listing import Set
from tests.features.agents.claims.harness import AGENT_REPOS
from tests.features.agents.runs.requests_harness import STRICT
from tests.features.agents.runs.run_harness import NUMBER, POLICY, PROFILE, RunHarness
from tests.features.oversight.awareness.needs_harness import view

SECOND = "second"


class FallbackHarness(RunHarness):
    def __init__(self, parts=1, second=SECOND, **more):
        super().__init__(parts, **more)
        self.limits = runs.ProfileLimits(slots=4, attempts=1, dollars=1)
        self.fallbacks = (runs.Fallback(second, runs.ProfileLimits(attempts=2, minutes=10, dollars=5)),)
        self.ask(runs.Enroll(second))

    def build_next_request(self, slot=1, **more):
        return super().build_next_request(slot, fallbacks=self.fallbacks, **more)

    def end(self, job, ending, **more):
        return self.ask(runs.End(job.fallback or PROFILE, job.token, ending, **more))

    def find_turn(self, issue=None):
        finder = TurnFinder(view(self).work, self.collect_live_facts())
        turn = finder.find_turn(self.get_item_id(issue or self.issue))
        return turn.cause, turn.profile


def test_person_is_asked_only_once_the_fallback_has_used_up_its_own_limits():
    harness = FallbackHarness(policy=STRICT)
    harness.ask(runs.Request(harness.issue, PROFILE))
    assert not harness.end(harness.job(), Ending.TESTS_FAILED, seconds=900, dollars=1).asked
    assert harness.find_turn() == (TurnCause.QUEUED, SECOND)
    preview = harness.run(harness.request(OPERATOR_GRANT, harness.build_next_request(), PREVIEW))
    assert "1 left to the fallback" in preview.message

    job = harness.job()
    assert (job.fallback, job.taken_over, job.has_fallback) == (SECOND, (PROFILE, "tests-failed"), False)
    assert (job.seconds_left, job.dollars_left) == (600, 5)
    harness.crash_and_restart()
    assert [runner.profile for runner in harness.collect_live_facts().runners] == [PROFILE]
    harness.settle()
    job = harness.job()
    assert (job.fallback, job.resumed) == (SECOND, True)
    assert not harness.end(job, Ending.CRASHED, dollars=2).asked
    assert harness.end(harness.job(), Ending.CRASHED, dollars=1).asked
    assert {row.name: row.dollars for row in harness.listing().profiles} == {PROFILE: 1, SECOND: 3}

    harness.comment_and_settle("anna", harness.issue, "Try again.")
    assert harness.job().fallback == ""


@pytest.mark.slow
def test_fallback_takes_only_what_is_handed_over_and_only_in_its_own_number_of_slots():
    harness = FallbackHarness(3)
    for job in [harness.job(1), harness.job(2)]:
        harness.end(job, Ending.QUOTA)

    for slot, number in ((3, NUMBER), (4, NUMBER + 1)):
        job = harness.job(slot)
        assert (job.fallback, job.attempt) == (SECOND, 2)
        assert harness.next(1).job is None
        harness.deliver(job, number)

    assert harness.next().reason == "paused"
    assert harness.find_turn(harness.issues[2]) == (TurnCause.BACKOFF, PROFILE)


@pytest.mark.slow
@pytest.mark.parametrize("obstacle", ["paused", "removed"])
def test_person_is_asked_if_the_fallback_cannot_take_over_after_all(obstacle):
    harness = FallbackHarness()
    assert not harness.end(harness.job(), Ending.CRASHED).asked
    if obstacle == "paused":
        harness.ask(Set(SECOND, paused=True))
    else:
        harness.fallbacks = ()

    assert harness.next().job is None
    assert harness.find_turn()[0] is TurnCause.QUESTION


def test_fallback_gets_no_issue_outside_its_repositories_and_none_through_an_agents_token():
    harness = FallbackHarness(
        second="narrow", policy=replace(POLICY, agents=(*POLICY.agents, Agent("narrow", AGENT_REPOS[:1])))
    )
    harness.job(2)
    harness.part(repo="FLUENCE")
    harness.settle()
    job = harness.job()

    assert not job.has_fallback
    assert harness.end(job, Ending.LOOPED).asked
    with pytest.raises(UserMistake, match="cannot act for another agent"):
        harness.run(harness.request(ApiTokenGrant("ada", agent=True), harness.build_next_request()))


@pytest.mark.slow
@pytest.mark.parametrize("ending", [Ending.TESTS_FAILED, Ending.PULL_REQUEST])
def test_fallback_takes_over_after_the_last_repair(ending):
    harness = FallbackHarness()
    harness.deliver(harness.job())
    harness.comment_and_settle("anna", harness.issue, "/ecos repair round it")
    profiles = []
    while job := harness.next().job:
        profiles.append(job.fallback or PROFILE)
        assert len(profiles) <= 4
        harness.end(job, ending, pull_request=NUMBER, broke_off=True)

    assert profiles == [PROFILE, PROFILE, SECOND, SECOND]
    assert harness.find_turn()[0] is TurnCause.QUESTION


@pytest.mark.slow
@pytest.mark.parametrize(("is_paused", "profile"), [(False, SECOND), (True, PROFILE)])
def test_remark_on_the_fallbacks_pull_request_finds_an_agent_at_once(is_paused, profile):
    harness = FallbackHarness()
    harness.end(harness.job(), Ending.LOOPED)
    harness.deliver(harness.job())
    harness.ask(Set(SECOND, paused=is_paused))
    harness.comment_and_settle("anna", harness.issue, "/ecos repair round it")
    harness.connect_runner()

    assert harness.find_turn() == (TurnCause.QUEUED, profile)
    assert (harness.job().fallback or PROFILE) == profile
