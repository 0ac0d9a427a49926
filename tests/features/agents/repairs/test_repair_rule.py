"""Whose work a pull request is, who may take its repair, and whose request gives agents new attempts."""

import pytest

from bot.basics.record import replace
from bot.basics.vocabulary import HOUR, IssueId, Permission, Relation
from bot.features.agents.claims.inbounds import WorkCalled, WorkCallVerb
from bot.features.agents.claims.messages import WorkRefusalReason
from bot.features.agents.claims.of_repairs.rules import begin_repair, finish_repair
from bot.features.agents.claims.rules import find_status_refusal
from bot.features.agents.repairs.messages import RepairRefused, RepairWaits
from bot.features.agents.repairs.tracking import find_pull_maker, track_repairs
from bot.features.agents.tools.repairs import find_repairable_pull, list_issues_to_repair
from bot.orchestrator.rules.command import handle_commands
from bot.record.inbound import CommentWritten, DashboardCommandSubmitted
from bot.record.policy import Agent
from bot.record.snapshots import Branches, CommentSnapshot, Marks, ReviewStance, Source
from bot.state.feature_tables.attempts import AGENT_RUNS, InterventionReason, Run, find_intervention_reason
from bot.state.feature_tables.branches import BRANCHES
from bot.state.feature_tables.claims import CLAIMS, MARKS, TERMINAL_HOLDER, Claim, ClaimHolder, ClaimStage, StoredMarks
from bot.state.feature_tables.holds import QUESTIONS, AgentQuestion
from bot.state.feature_tables.repairs import REPAIRS, RepairState, Request, get_repair_state
from bot.state.feature_tables.shared_runs import SHARED_RUN_MEMBERS, SharedRunMember
from bot.work.status import WorkModel
from tests.api.caller_harness import AccessHarness, build_agent_rows
from tests.state.harness import (
    ANNA,
    API,
    API_NAME,
    BOB,
    BOT,
    DOCS,
    DOCS_ISSUE,
    DOCS_NAME,
    INSTALLATION,
    ISSUE,
    NOW,
    OTHER_ISSUE,
    PULL,
    add_link,
    add_rows,
    apply_facts,
    build_situation,
    build_state,
    change_item,
)

MAKER = ClaimHolder("coder", instance="one")
OTHER_AGENT = ClaimHolder("other")
REPAIR = RepairState(MAKER.agent, requests=(Request("asked:1", NOW),))
IN_REVIEW = Claim(MAKER, 10, HOUR, NOW, ClaimStage.IN_REVIEW, PULL)
TRUST = ((API_NAME, DOCS_NAME),)


def build_pull_state(*rows, issue=ISSUE, repair=REPAIR, author=ANNA, **policy):
    """Return a state in which ``PULL``, which closes ``issue``, needs repair."""
    state = build_state(agents=(Agent("helper", bot=BOT.login),), **policy)
    state = change_item(add_link(state, PULL, Relation.CLOSES, issue), PULL, author=author, created_at=NOW)
    return add_rows(state, (BRANCHES, PULL, Branches("main", "work")), (REPAIRS, PULL, repair), *rows)


def build_claimed_state(**fields):
    return build_pull_state((CLAIMS, ISSUE, replace(IN_REVIEW, **fields)))


@pytest.mark.parametrize(
    ("state", "by", "elapsed", "may_take"),
    [
        (build_claimed_state(), MAKER, 0, True),
        (build_claimed_state(), replace(MAKER, instance="two"), 0, False),
        (build_claimed_state(), OTHER_AGENT, HOUR - 1, False),
        (build_claimed_state(), OTHER_AGENT, HOUR, True),
        (build_claimed_state(seen=NOW + 1), OTHER_AGENT, HOUR, False),
        (build_claimed_state(seen=NOW - HOUR), OTHER_AGENT, HOUR - 1, False),
        (build_claimed_state(stage=ClaimStage.CLAIMED), MAKER, 0, False),
        (build_claimed_state(holder=ClaimHolder(login=BOB.login, user=BOB.id)), MAKER, HOUR, False),
        (build_pull_state(), OTHER_AGENT, 0, True),
        (build_pull_state((MARKS, ISSUE, StoredMarks(Marks(assignees=(BOB.login,))))), MAKER, HOUR, False),
        (build_pull_state((BRANCHES, PULL, Branches("main", ""))), MAKER, HOUR, False),
        (build_pull_state(repair=replace(REPAIR, maker="terminal")), OTHER_AGENT, HOUR, False),
        (build_pull_state(repair=replace(REPAIR, maker="terminal")), TERMINAL_HOLDER, 0, True),
        (build_pull_state(author=BOT), MAKER, 0, True),
        (build_pull_state(author=BOT), OTHER_AGENT, HOUR - 1, False),
        (build_pull_state(author=BOT), OTHER_AGENT, HOUR, True),
    ],
)
def test_repair_goes_to_another_agent_only_once_its_maker_is_gone_and_never_from_a_person(state, by, elapsed, may_take):
    outcome = begin_repair(WorkCalled(ISSUE, WorkCallVerb.CLAIM, by, pull=PULL), HOUR, state, NOW + elapsed)
    assert isinstance(outcome, tuple) is may_take


def test_claim_for_another_pull_request_begins_no_repair():
    call = WorkCalled(ISSUE, WorkCallVerb.CLAIM, MAKER, pull=OTHER_ISSUE)
    assert begin_repair(call, HOUR, build_pull_state(), NOW) is WorkRefusalReason.NOT_READY


@pytest.mark.parametrize(
    ("maker", "is_own", "recorded"), [("", True, "other"), ("", False, ""), ("coder", True, "coder")]
)
def test_done_makes_a_pull_request_an_agents_only_if_it_is_its_own_and_nobody_elses(maker, is_own, recorded):
    state = build_pull_state(repair=RepairState(maker))
    facts = finish_repair(WorkCalled(ISSUE, WorkCallVerb.DONE, OTHER_AGENT, pull=PULL, own_pull=is_own), state)
    assert get_repair_state(PULL, apply_facts(state, facts)).maker == recorded


@pytest.mark.parametrize(
    ("author", "began", "maker"), [(ANNA, NOW, "coder"), (ANNA, NOW + 1_000, ""), (BOB, NOW, ""), (BOT, NOW, "helper")]
)
def test_pull_request_is_an_agents_only_if_its_bot_opened_it_or_its_user_did_during_its_claim(author, began, maker):
    claim = Claim(ClaimHolder("coder", ANNA.login), 10, HOUR, NOW, began=began)
    assert find_pull_maker(PULL, build_pull_state((CLAIMS, ISSUE, claim), author=author)) == maker


@pytest.mark.parametrize(("reviewer", "approvers", "attempts"), [(BOB, (BOB.id,), 0), (BOT, (), 2)])
def test_review_of_an_agent_neither_approves_nor_gives_new_attempts(reviewer, approvers, attempts):
    state = build_pull_state(repair=replace(REPAIR, attempts=2))

    def review(stance):
        source = Source("delivery", INSTALLATION, state.repositories[API].snapshot, reviewer)
        comment = CommentSnapshot(4, reviewer, "review", NOW, NOW)
        written = CommentWritten(source, state.items[PULL], comment, stance=stance)
        decision = track_repairs(written, build_situation(state, {(BOB, API): Permission.TRIAGE}))
        return get_repair_state(PULL, apply_facts(state, decision.facts))

    assert review(ReviewStance.APPROVED).approvers == approvers
    assert review(ReviewStance.CHANGES_REQUESTED).attempts == attempts


def request_repair(state, item, by=ANNA):
    """Return the messages and the state after ``by``, who has triage rights only at ``item``, asks for a repair."""
    situation = build_situation(state, {(by, item.repo): Permission.TRIAGE})
    facts = handle_commands(DashboardCommandSubmitted(item, by, ("repair",)), situation).facts
    return facts[-1].messages, apply_facts(state, facts)


@pytest.mark.parametrize(
    ("by", "issue", "need", "attempts", "is_lifted"),
    [
        (ANNA, ISSUE, InterventionReason.STOPPED, 0, True),
        (BOT, ISSUE, InterventionReason.STOPPED, 2, False),
        (ANNA, ISSUE, InterventionReason.DOLLARS, 0, False),
        (ANNA, DOCS_ISSUE, InterventionReason.STOPPED, 0, False),
    ],
)
def test_only_a_persons_request_gives_new_attempts_and_lifts_a_stop_in_that_repository(
    by, issue, need, attempts, is_lifted
):
    run = (AGENT_RUNS, issue, Run(NOW, need=need))
    question = (QUESTIONS, issue, (AgentQuestion(MAKER, NOW, "question"),))
    state = build_pull_state(run, question, issue=issue, repair=replace(REPAIR, attempts=2), trust=TRUST)
    messages, state = request_repair(state, PULL, by)
    assert get_repair_state(PULL, state).attempts == attempts
    assert (find_intervention_reason(issue, state) is None) is is_lifted
    assert (RepairWaits(issue) in messages) is (need is InterventionReason.DOLLARS)


def test_rights_at_an_issue_request_no_repair_of_its_pull_request_in_another_repository():
    messages, _ = request_repair(build_pull_state(issue=DOCS_ISSUE, trust=TRUST), DOCS_ISSUE)
    assert messages == (RepairRefused(DOCS_ISSUE),)


@pytest.mark.anyio
@pytest.mark.parametrize(
    ("at_pull", "at_issue", "is_offered"),
    [("triage", "triage", True), ("read", "triage", False), ("triage", "read", False)],
)
async def test_agent_is_offered_a_repair_only_if_it_may_work_at_the_issue_and_the_pull_request(
    at_pull, at_issue, is_offered
):
    state = build_pull_state(*build_agent_rows(user=ANNA), issue=DOCS_ISSUE, trust=TRUST)
    caller = await AccessHarness(state, {(ANNA, API): at_pull, (ANNA, DOCS): at_issue}).build_caller()
    assert bool(list_issues_to_repair(caller, caller.build_work_model())) is is_offered
    assert find_repairable_pull(caller, DOCS_ISSUE) == (PULL if at_pull == "triage" else None)


@pytest.mark.parametrize("is_runner", [True, False])
def test_only_a_runner_repairs_a_pull_request_that_builds_on_an_unmerged_one(is_runner):
    member = SharedRunMember(OTHER_ISSUE, 10, needs=(IssueId(DOCS, 9),), pull=PULL)
    work = WorkModel(build_pull_state((SHARED_RUN_MEMBERS, ISSUE, member)), lambda _: True, NOW)
    call = WorkCalled(ISSUE, WorkCallVerb.CLAIM, MAKER, pull=PULL)
    assert (find_status_refusal(call, work, is_runner=is_runner) is None) is is_runner
