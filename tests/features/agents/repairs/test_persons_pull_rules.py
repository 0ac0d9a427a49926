"""Who may have an agent push to a person's pull request, and what starts none there."""

import pytest

from bot.basics.record import replace
from bot.basics.vocabulary import HOUR, Permission, PinKind, Relation
from bot.features.agents.claims.hold_facts import AnswerSubmitted
from bot.features.agents.claims.holds.answers import track_answers
from bot.features.agents.claims.inbounds import WorkCalled, WorkCallVerb
from bot.features.agents.claims.of_repairs.rules import begin_repair, finish_repair
from bot.features.agents.claims.rules import evaluate_work_call, find_status_refusal
from bot.features.agents.repairs.persons_pulls import PersonsPullSeen, PushObstacle, PushRefused
from bot.features.agents.repairs.sent_feedback import FeedbackSubmitted, SentFeedback, decide_feedback
from bot.features.agents.repairs.tracking import track_repairs
from bot.features.agents.runs.merge_test_facts import MergeTestCalled, decide_merge_test
from bot.features.agents.runs.service.jobs.pins import _find_due_pins
from bot.features.agents.runs.shared_run_rules import build_retest_request
from bot.features.pulls.merging.request.repair_advice import may_offer_repair
from bot.orchestrator.rules.command import handle_commands
from bot.record.inbound import CommentWritten, DashboardCommandSubmitted
from bot.record.policy import Agent
from bot.record.snapshots import Branches, CommentSnapshot, ReviewStance, Source
from bot.record.text import Span
from bot.state.feature_tables.approvals import BOT_EDITS, DESCRIPTION_PLACEHOLDER_TIME, BotEdit
from bot.state.feature_tables.attempts import AGENT_RUNS, Run
from bot.state.feature_tables.branches import BRANCHES
from bot.state.feature_tables.claims import ClaimHolder
from bot.state.feature_tables.holds import QUESTIONS, AgentQuestion, find_open_question
from bot.state.feature_tables.merge_tests import MergeTest, MergeTestOutcome
from bot.state.feature_tables.merges import MERGE_REQUESTS, LibraryPin, MergeRequest, RequestedPull
from bot.state.feature_tables.pull_tests import PULL_TESTS, CommitResult, PullTests, UsedUnmergedLibrary
from bot.state.feature_tables.repair_causes import find_pull_to_repair, list_repair_causes
from bot.state.feature_tables.repairs import REPAIRS, RepairState, Request, get_repair_state, is_persons_pull
from bot.work.plan_feedback import find_pull_for_plan_feedback
from bot.work.status import WorkModel
from tests.state.harness import (
    ANNA,
    API,
    BOB,
    BOT,
    INSTALLATION,
    ISSUE,
    NOW,
    PULL,
    WEB,
    add_link,
    apply_facts,
    build_situation,
    build_state,
    change_item,
)

CODER = ClaimHolder("coder", instance="one")
ASKED = RepairState(requests=(Request("asked:1", NOW, allows_push=True),))
SOUND = PersonsPullSeen(PULL, None)
COMMAND = DashboardCommandSubmitted(PULL, BOB, ("repair",))
REMARKS = FeedbackSubmitted(PULL, BOB, (SentFeedback(Span("words", 0, 5), None, None, None),))
BOTH_WAYS = pytest.mark.parametrize("inbound", [COMMAND, REMARKS], ids=["command", "remarks"])


def build_pull_state(*rows):
    """Return a state in which Anna's ``PULL`` closes ``ISSUE``."""
    state = build_state((BRANCHES, PULL, Branches("", "work")), *rows, agents=(Agent("helper", bot=BOT.login),))
    return add_link(state, PULL, Relation.CLOSES, ISSUE)


def ask(state, inbound, right=Permission.WRITE, details=(SOUND,)):
    """Return the messages for ``inbound``, and whether an agent may begin after it."""
    decide = decide_feedback if inbound is REMARKS else handle_commands
    facts = decide(inbound, build_situation(state, {(inbound.by, API): right}, details)).facts
    return facts[-1].messages, find_pull_to_repair(PULL, apply_facts(state, facts)) == PULL


def review(state):
    source = Source("delivery", INSTALLATION, state.repositories[API].snapshot, BOB)
    comment = CommentSnapshot(4, BOB, "review", NOW, NOW)
    written = CommentWritten(source, state.items[PULL], comment, stance=ReviewStance.CHANGES_REQUESTED)
    return apply_facts(state, track_repairs(written, build_situation(state, {(BOB, API): Permission.ADMIN})).facts)


@BOTH_WAYS
def test_request_needs_write_rights(inbound):
    assert ask(build_pull_state(), inbound) == ((), True)
    assert ask(build_pull_state(), inbound, Permission.TRIAGE) == ((PushRefused(PULL, PushObstacle.NO_RIGHT),), False)


def test_agent_with_write_rights_cannot_ask():
    assert ask(build_pull_state(), replace(COMMAND, by=BOT)) == ((PushRefused(PULL, PushObstacle.BY_AGENT),), False)


@BOTH_WAYS
@pytest.mark.parametrize(
    ("details", "obstacle"), [((), PushObstacle.CLOSED), ((replace(SOUND, obstacle=PushObstacle.FORK),), "fork")]
)
def test_request_needs_githubs_word_that_nothing_forbids_the_push(inbound, details, obstacle):
    assert ask(build_pull_state(), inbound, details=details) == ((PushRefused(PULL, obstacle),), False)


def test_description_that_a_bot_has_edited_needs_an_approval_first():
    state = build_pull_state((BOT_EDITS, PULL, (BotEdit(DESCRIPTION_PLACEHOLDER_TIME, BOT),)))
    assert ask(state, COMMAND) == ((PushRefused(PULL, PushObstacle.UNAPPROVED),), False)


def test_request_at_the_issue_is_for_its_pull_request_and_the_planner_reaches_none():
    assert ask(build_pull_state(), replace(COMMAND, item=ISSUE)) == ((), True)
    state = build_pull_state((REPAIRS, PULL, ASKED))
    assert find_pull_to_repair(ISSUE, state) is None
    assert find_pull_for_plan_feedback(ISSUE, state) is None


def test_after_its_repair_the_pull_request_is_the_persons_and_nothing_starts_an_agent():
    state = build_pull_state((REPAIRS, PULL, ASKED))
    state = apply_facts(state, begin_repair(WorkCalled(PULL, WorkCallVerb.CLAIM, CODER, pull=PULL), HOUR, state, NOW))
    state = apply_facts(state, finish_repair(WorkCalled(PULL, WorkCallVerb.DONE, CODER), state))
    failed_test = MergeTestCalled(PULL, MergeTest(MergeTestOutcome.FAILED, ()))
    state = review(apply_facts(state, decide_merge_test(failed_test, build_situation(state)).facts))
    state = apply_facts(state, [build_retest_request(PULL, "pins", state, NOW)])
    assert is_persons_pull(PULL, state)
    assert len(get_repair_state(PULL, state).requests) == 2
    assert list_repair_causes(PULL, state) == []
    assert ask(state, COMMAND) == ((), True)


def test_review_gives_a_request_no_further_attempts():
    state = review(build_pull_state((REPAIRS, PULL, replace(ASKED, attempts=2))))
    assert get_repair_state(PULL, state).attempts == 2


@pytest.mark.parametrize("is_runner", [True, False])
def test_only_a_runner_takes_the_repair(is_runner):
    work = WorkModel(build_pull_state((REPAIRS, PULL, ASKED)), lambda _: True, NOW)
    call = WorkCalled(PULL, WorkCallVerb.CLAIM, CODER, pull=PULL)
    assert (find_status_refusal(call, work, is_runner=is_runner) is None) is is_runner


@pytest.mark.parametrize(("right", "is_answered"), [(Permission.WRITE, True), (Permission.TRIAGE, False)])
def test_question_ends_only_with_the_answer_of_somebody_with_write_rights(right, is_answered):
    state = build_pull_state((REPAIRS, PULL, ASKED), (QUESTIONS, PULL, (AgentQuestion(CODER, NOW, "question"),)))
    decision = track_answers(AnswerSubmitted(PULL, BOB, "question", "yes"), build_situation(state, {(BOB, API): right}))
    assert (find_open_question(PULL, apply_facts(state, decision.facts)) is None) is is_answered
    release = WorkCalled(PULL, WorkCallVerb.RELEASE, ClaimHolder(login=BOB.login, user=BOB.id))
    assert not isinstance(evaluate_work_call(release, state, NOW), tuple)


@pytest.mark.parametrize(("head", "author", "is_offered"), [("work", ANNA, True), ("", ANNA, False), ("x", BOT, False)])
def test_views_offer_no_repair_of_a_fork_or_a_bot(head, author, is_offered):
    state = change_item(build_pull_state((BRANCHES, PULL, Branches("", head))), PULL, author=author)
    assert may_offer_repair(PULL, state) is is_offered


@pytest.mark.parametrize(("is_merging", "is_due"), [(False, False), (True, True)])
def test_pin_that_a_repair_has_left_moves_only_for_a_request_to_merge(is_merging, is_due):
    stand_in = UsedUnmergedLibrary(LibraryPin(WEB, "npm", "web", PinKind.RELEASE), ())
    tests = PullTests((CommitResult("head", "base", "coder", unmerged_libraries=(stand_in,)),))
    merge = (MERGE_REQUESTS, PULL, MergeRequest(ANNA, NOW, (RequestedPull(PULL, "head", "main"),)))
    state = build_pull_state((AGENT_RUNS, PULL, Run(NOW)), (PULL_TESTS, PULL, tests), *[merge] * is_merging)
    state.head_commits = state.head_commits.set(PULL, "head")
    assert bool(_find_due_pins(PULL, state)) is is_due
