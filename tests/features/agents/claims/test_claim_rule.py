"""Who may claim, renew, release and finish an issue."""

from functools import partial

import pytest

from bot.basics.record import replace
from bot.basics.vocabulary import HOUR, IssueRef, ItemState, Permission, Relation, UserId
from bot.features.agents.claims.barriers import BarrierChecker
from bot.features.agents.claims.discoveries.filing import FILING_TIMES, MAX_FILED_ISSUES_PER_DAY
from bot.features.agents.claims.facts import EXPIRED_CLAIMS
from bot.features.agents.claims.hold_facts import BlockCalled
from bot.features.agents.claims.holds.calls import decide_block_or_ask
from bot.features.agents.claims.inbounds import WorkCalled, WorkCallVerb
from bot.features.agents.claims.messages import WorkRefused
from bot.features.agents.claims.rules import (
    decide_work_call,
    evaluate_work_call,
    find_capacity_refusal,
    find_status_refusal,
)
from bot.features.agents.runs.turns.eligibility import Eligibility, find_text_obstacle
from bot.features.agents.runs.turns.live_facts import Runner
from bot.record.link import Provenance
from bot.record.policy import Agent, AgentRules, WorkerSkillProfile
from bot.record.snapshots import Actor, Branches, Marks
from bot.state.feature_tables.attempts import AGENT_RUNS, InterventionReason, Run, find_intervention_reason
from bot.state.feature_tables.branches import BRANCHES
from bot.state.feature_tables.claims import (
    CLAIMS,
    EXPIRED_CLAIM_COUNTS,
    MARKS,
    TERMINAL_HOLDER,
    Claim,
    ClaimHolder,
    ClaimStage,
    StoredMarks,
)
from bot.state.feature_tables.holds import QUESTIONS, RELEASES, AgentQuestion
from bot.state.feature_tables.removed_work import REMOVED_WORK, RemovedWork
from bot.text.skills import hash_label_as_skill, hash_skill
from bot.work.manual_steps import MANUAL_STEP_LABEL
from bot.work.status import WorkModel
from tests.state.harness import (
    ANNA,
    API,
    API_NAME,
    BOB,
    BOT,
    DOCS_ISSUE,
    ISSUE,
    NOW,
    OTHER_ISSUE,
    PULL,
    WEB_ISSUE,
    add_link,
    add_rows,
    apply_facts,
    build_situation,
    build_state,
    change_item,
)

HOLDER = ClaimHolder("coder", instance="one")
OTHER_INSTANCE = replace(HOLDER, instance="two")
OTHER_AGENT = ClaimHolder("other")
PERSON = ClaimHolder(login=ANNA.login, user=ANNA.id)
CLAIM = Claim(HOLDER, 10, HOUR, NOW)
CLAIMED = (CLAIMS, ISSUE, CLAIM)
EXPIRED = (EXPIRED_CLAIMS, ISSUE, CLAIM)
MANUAL_STEP = hash_label_as_skill(MANUAL_STEP_LABEL)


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
        (ISSUE, build_state((MARKS, ISSUE, StoredMarks(Marks(labels=(MANUAL_STEP,))))), "NOT_READY", None),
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


@pytest.mark.parametrize(
    ("claim", "pull", "head", "refusal"),
    [
        ({}, {}, "work", None),
        ({}, {"author": BOT}, "work", None),
        ({"holder": HOLDER}, {"author": BOB}, "work", None),
        ({}, {"author": BOB}, "work", "NOT_HOLDER"),
        ({"began": NOW + 999}, {}, "work", None),
        ({"began": NOW + 1_000}, {}, "work", "NOT_HOLDER"),
        ({"began": NOW + 1_000, "pull": PULL}, {"author": BOB}, "work", None),
        ({}, {}, "", "NOT_HOLDER"),
    ],
)
def test_expired_claim_goes_back_in_review_only_if_the_pull_request_may_be_its_holders(claim, pull, head, refusal):
    expired = replace(CLAIM, **{"holder": replace(HOLDER, login=ANNA.login), "began": NOW} | claim)
    state = change_item(add_link(build_state(), PULL, Relation.CLOSES, ISSUE), PULL, created_at=NOW, **pull)
    state = add_rows(state, (EXPIRED_CLAIMS, ISSUE, expired), (BRANCHES, PULL, Branches("main", head)))
    call = WorkCalled(ISSUE, WorkCallVerb.CLAIM, HOLDER, 10)
    assert find_refusal(call, state) == refusal
    assert find_refusal(call, change_item(state, ISSUE, state=ItemState.CLOSED)) == "NOT_HOLDER"


def test_holders_are_told_apart_by_user_and_match_no_missing_login():
    assert not PERSON.is_same(replace(PERSON, user=BOB.id))
    assert not HOLDER.has_login("")
    assert not PERSON.may_be_author(BOT)


@pytest.mark.parametrize(
    ("verb", "by", "state", "refusal"),
    [
        ("claim", HOLDER, build_state(), None),
        ("claim", HOLDER, add_link(build_state(), ISSUE, Relation.DEPENDS_ON, OTHER_ISSUE), "BLOCKED"),
        ("claim", PERSON, add_link(build_state(), ISSUE, Relation.DEPENDS_ON, OTHER_ISSUE), None),
        ("claim", HOLDER, add_link(build_state(), OTHER_ISSUE, Relation.PART_OF, ISSUE), "BLOCKED"),
        ("claim", HOLDER, build_state((AGENT_RUNS, ISSUE, Run(NOW, need=InterventionReason.STOPPED))), "NOT_READY"),
        ("done", HOLDER, build_state(CLAIMED), None),
        ("done", HOLDER, add_link(build_state(CLAIMED), OTHER_ISSUE, Relation.PART_OF, ISSUE), "UNFINISHED"),
    ],
)
def test_agent_claims_only_what_is_ready_and_closes_nothing_that_has_open_work(verb, by, state, refusal):
    refused = find_status_refusal(WorkCalled(ISSUE, WorkCallVerb(verb), by), WorkModel(state, lambda _: True, NOW))
    assert (refused and refused.reason.name) == refusal


@pytest.mark.parametrize(("stage", "is_refused"), [(ClaimStage.CLAIMED, False), (ClaimStage.IN_REVIEW, True)])
def test_paused_agent_keeps_its_claim_but_takes_no_work_back_from_review(stage, is_refused):
    state = build_state(
        (CLAIMS, ISSUE, replace(CLAIM, stage=stage)),
        agents=(Agent("coder"),),
        profiles=(WorkerSkillProfile("coder", capacity=0),),
        agent_rules=AgentRules(obey_roster=True),
    )
    assert bool(find_capacity_refusal(WorkCalled(ISSUE, WorkCallVerb.CLAIM, HOLDER), state)) is is_refused


@pytest.mark.parametrize(
    ("token", "blocker", "is_blocked"), [(10, DOCS_ISSUE, True), (9, DOCS_ISSUE, False), (10, WEB_ISSUE, False)]
)
def test_only_the_holder_blocks_an_issue_and_only_by_one_that_its_readers_may_know(token, blocker, is_blocked):
    call = BlockCalled(ISSUE, HOLDER, token, blocker, Provenance(ANNA.id, "coder", Permission.TRIAGE), (API,))
    state = build_state(CLAIMED)
    assert bool(apply_facts(state, decide_block_or_ask(call, build_situation(state)).facts).links) is is_blocked


def find_runner_obstacle(state, runner, issue_to_request=None):
    eligibility = Eligibility(state, runner, partial(find_text_obstacle, state, {}), issue_to_request)
    obstacle = eligibility.find_obstacle(ISSUE)
    return obstacle and obstacle.name


@pytest.mark.parametrize(
    ("in_roster", "in_profile", "is_operators", "may_agent", "may_runner"),
    [
        (("rust",), (), True, True, True),
        (("go",), (), True, False, False),
        ((), (), True, False, False),
        (("go",), ("rust",), True, False, True),
        (("go",), ("rust",), False, False, False),
    ],
)
def test_issue_needs_its_skill_in_the_roster_or_in_a_profile_of_the_operator(
    in_roster, in_profile, is_operators, may_agent, may_runner
):
    skills = {"coder": in_roster, "other": ("rust",)}
    state = build_state(
        (MARKS, ISSUE, StoredMarks(Marks(skills=(hash_skill("rust"),)))),
        agents=tuple(map(Agent, skills)),
        profiles=tuple(WorkerSkillProfile(name, tuple((skill, 1) for skill in own)) for name, own in skills.items()),
        agent_rules=AgentRules(label="", obey_roster=True),
    )
    runner = Runner("coder", skills=tuple(map(hash_skill, in_profile)), is_operators=is_operators)
    assert (BarrierChecker(HOLDER, state).find_barrier(ISSUE) is None) is may_agent
    assert find_runner_obstacle(state, runner) == (None if may_runner else "NO_SKILL")


@pytest.mark.parametrize(
    ("requested", "author", "approve_filed", "obstacle"),
    [
        (ISSUE, ANNA, False, None),
        (OTHER_ISSUE, ANNA, False, "NO_LABEL"),
        (ISSUE, BOT, True, "UNAPPROVED"),
        (ISSUE, BOT, False, "UNAPPROVED"),
        (ISSUE, Actor(UserId(77), "unregistered[bot]", bot=True), False, "UNVOUCHED"),
    ],
)
def test_issue_of_a_dry_run_needs_no_label_but_still_a_persons_approval(requested, author, approve_filed, obstacle):
    state = build_state(agents=(Agent("helper", bot=BOT.login),), agent_rules=AgentRules(approve_filed=approve_filed))
    assert find_runner_obstacle(change_item(state, ISSUE, author=author), Runner("coder"), requested) == obstacle
