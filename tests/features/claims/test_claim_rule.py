"""Who may claim, renew, release and finish an issue."""

import pytest

from bot.features.claims.discoveries.filing import FILING_TIMES, MAX_FILED_ISSUES_PER_DAY
from bot.features.claims.facts import EXPIRED_CLAIMS
from bot.features.claims.inbounds import WorkCalled, WorkCallVerb
from bot.features.claims.messages import WorkRefused
from bot.features.claims.rules import decide_work_call, evaluate_work_call
from bot.frozen import replace
from bot.record.policy import Agent, AgentRules, WorkerSkillProfile
from bot.state.feature_tables.attempts import AGENT_RUNS, InterventionReason, Run, find_intervention_reason
from bot.state.feature_tables.claims import CLAIMS, EXPIRED_CLAIM_COUNTS, TERMINAL_HOLDER, Claim, ClaimHolder
from bot.state.feature_tables.holds import QUESTIONS, RELEASES, AgentQuestion
from bot.state.feature_tables.removed_work import REMOVED_WORK, RemovedWork
from bot.vocabulary import HOUR, IssueRef
from tests.state.harness import ANNA, API_NAME, ISSUE, NOW, OTHER_ISSUE, PULL, apply_facts, build_situation, build_state

HOLDER = ClaimHolder("coder", instance="one")
OTHER_INSTANCE = replace(HOLDER, instance="two")
OTHER_AGENT = ClaimHolder("other")
PERSON = ClaimHolder(login=ANNA.login, user=ANNA.id)
CLAIM = Claim(HOLDER, 10, HOUR, NOW)
CLAIMED = (CLAIMS, ISSUE, CLAIM)
EXPIRED = (EXPIRED_CLAIMS, ISSUE, CLAIM)


def find_refusal(call, state):
    outcome = evaluate_work_call(call, state, NOW)
    return outcome.reason.name if isinstance(outcome, WorkRefused) else None


def decide(call, state):
    return apply_facts(state, decide_work_call(call, build_situation(state)).facts)


@pytest.mark.parametrize("verb", ["renew", "release", "done"])
@pytest.mark.parametrize(
    ("by", "token", "refusal"),
    [
        (HOLDER, 10, None),
        (OTHER_INSTANCE, 10, None),
        (HOLDER, 9, "NOT_HOLDER"),
        (OTHER_INSTANCE, None, "NOT_HOLDER"),
        (OTHER_AGENT, 10, "NOT_HOLDER"),
        (PERSON, None, "NOT_HOLDER"),
    ],
)
def test_only_the_holder_with_its_token_acts_on_a_claim(verb, by, token, refusal):
    assert find_refusal(WorkCalled(ISSUE, WorkCallVerb(verb), by, token), build_state(CLAIMED)) == refusal


@pytest.mark.parametrize(("by", "is_released"), [(TERMINAL_HOLDER, True), (OTHER_AGENT, False), (HOLDER, False)])
def test_only_the_terminal_releases_a_claim_without_its_token(by, is_released):
    state = decide(WorkCalled(ISSUE, WorkCallVerb.RELEASE, by), build_state(CLAIMED))
    assert (ISSUE not in CLAIMS.of(state)) is is_released


@pytest.mark.parametrize(
    ("item", "state", "for_agent", "for_person"),
    [
        (ISSUE, build_state(), None, None),
        (PULL, build_state(), "NO_WORK", "NO_WORK"),
        (ISSUE, build_state(CLAIMED), "TAKEN", "TAKEN"),
        (ISSUE, build_state((EXPIRED_CLAIM_COUNTS, ISSUE, 3)), "TAKEN", None),
        (ISSUE, build_state(masters=(IssueRef(API_NAME, 1),)), "MASTER", None),
        (ISSUE, build_state((QUESTIONS, ISSUE, (AgentQuestion(HOLDER, NOW, "question"),))), "NOT_READY", None),
        (ISSUE, build_state((REMOVED_WORK, ISSUE, RemovedWork(PULL))), "NOT_READY", None),
        (ISSUE, build_state((RELEASES, ISSUE, (NOW,)), agent_rules=AgentRules(max_releases=1)), "NOT_READY", None),
    ],
)
def test_issue_is_claimed_once_and_a_plan_or_an_issue_on_hold_only_by_a_person(item, state, for_agent, for_person):
    assert find_refusal(WorkCalled(item, WorkCallVerb.CLAIM, HOLDER), state) == for_agent
    assert find_refusal(WorkCalled(item, WorkCallVerb.CLAIM, PERSON), state) == for_person


@pytest.mark.parametrize(
    ("by", "token", "rows", "refusal"),
    [
        (HOLDER, 10, [EXPIRED], None),
        (HOLDER, 9, [EXPIRED], "NOT_HOLDER"),
        (OTHER_AGENT, 10, [EXPIRED], "NOT_HOLDER"),
        (HOLDER, 10, [EXPIRED, (CLAIMS, ISSUE, Claim(OTHER_AGENT, 11, HOUR, NOW))], "NOT_HOLDER"),
    ],
)
def test_expired_claim_goes_back_only_to_its_holder_and_only_while_the_issue_is_free(by, token, rows, refusal):
    assert find_refusal(WorkCalled(ISSUE, WorkCallVerb.CLAIM, by, token), build_state(*rows)) == refusal


@pytest.mark.parametrize(("by", "is_stopped"), [(PERSON, False), (TERMINAL_HOLDER, False), (HOLDER, True)])
def test_only_a_person_lifts_a_stop(by, is_stopped):
    state = build_state((AGENT_RUNS, ISSUE, Run(NOW, need=InterventionReason.STOPPED)))
    state = decide(WorkCalled(ISSUE, WorkCallVerb.RELEASE, by), state)
    assert bool(find_intervention_reason(ISSUE, state)) is is_stopped


def test_only_the_holder_names_the_pull_request_that_finishes_an_issue():
    done = WorkCalled(ISSUE, WorkCallVerb.DONE, OTHER_AGENT, pull=PULL)
    assert find_refusal(done, build_state(CLAIMED)) == "NOT_HOLDER"
    assert decide(replace(done, by=HOLDER, token=10), build_state(CLAIMED)).links


@pytest.mark.parametrize(("capacity", "is_claimed"), [(1, False), (2, True)])
def test_instances_of_an_agent_together_claim_no_more_than_its_capacity(capacity, is_claimed):
    profile = WorkerSkillProfile("coder", capacity=capacity)
    state = build_state(
        CLAIMED, agents=(Agent("coder"),), profiles=(profile,), agent_rules=AgentRules(obey_roster=True)
    )
    state = decide(WorkCalled(OTHER_ISSUE, WorkCallVerb.CLAIM, OTHER_INSTANCE), state)
    assert (OTHER_ISSUE in CLAIMS.of(state)) is is_claimed


@pytest.mark.parametrize(
    ("filed", "refusal"), [(MAX_FILED_ISSUES_PER_DAY - 1, None), (MAX_FILED_ISSUES_PER_DAY, "BUDGET")]
)
def test_agent_files_a_limited_number_of_issues_in_a_day(filed, refusal):
    state = build_state((FILING_TIMES, "coder", (NOW,) * filed))
    assert find_refusal(WorkCalled(ISSUE, WorkCallVerb.FILE, HOLDER), state) == refusal


@pytest.mark.parametrize("may_be_posted", [True, False])
def test_note_of_done_is_kept_for_github_only_if_it_may_be_posted(may_be_posted):
    done = WorkCalled(ISSUE, WorkCallVerb.DONE, HOLDER, 10, text="note", posted=may_be_posted)
    assert CLAIMS.of(decide(done, build_state(CLAIMED)))[ISSUE].how == ("note" if may_be_posted else None)
