"""When the watcher of merges takes a step, and what the answer to a write leaves in the state."""

import asyncio
from copy import replace
from types import SimpleNamespace

import pytest

from bot.basics.vocabulary import DAY, ItemState, RepoName
from bot.features.pulls.merging.guards.outages import FailureTracker
from bot.features.pulls.merging.remote.sending import send_merge
from bot.features.pulls.merging.request.candidate import WAIT_FOR_GITHUB, AnnouncedCommit
from bot.features.pulls.merging.request.facts import MergeOutcome, MergeStepDue, MergeWaitChanged
from bot.features.pulls.merging.workers.landing_worker import _is_obsolete
from bot.features.pulls.merging.workers.worker import _add_next_move, _advance_request
from bot.features.pulls.merging.workers.write import MergePull
from bot.github.port import Call, GitHubAnswer, NoAnswer
from bot.github.shared_reads import run_in_turn
from bot.github.writes.task import EarlierAttempts, TimedOutcome, WriteTask
from bot.state.feature_tables.landings import LANDINGS, BranchHealth, BranchObservation, Landing
from bot.state.feature_tables.merges import ALREADY_READY, MERGE_REQUESTS, MergeStage, find_merge_request
from bot.state.feature_tables.standing_back import RIVAL, SINGLE_ROW_KEY, RivalInstallation
from tests.features.pulls.merging.canned_harness import NEW, TIP, CannedDesk, pin
from tests.features.pulls.merging.judge_harness import (
    APP,
    ASKED_AT,
    ISSUE,
    LIB,
    NOW,
    OTHER,
    REQUEST_ENTRY,
    SITE,
    list_rows,
)

MERGE = MergePull(LIB, SITE, ASKED_AT)
MERGED = pin(stage=MergeStage.MERGED, merge_commit="m", judged_base=TIP)


def add_to_outbox(desk, action):
    desk.state.outbox = desk.state.outbox.set("write", SimpleNamespace(action=action))


def list_stages(desk, **context):
    """Let the watcher look at the request once, and return the stage or the note of each step, or "report"."""
    steps = []

    async def propose(received, cause):
        step = received.inbound
        steps.append(step.note if isinstance(step, MergeWaitChanged) else getattr(step, "stage", "report"))

    usual = {
        "state": desk.state,
        "now": NOW,
        "send": desk.send,
        "words": lambda _: None,
        "pages": "",
        "is_upgrading": False,
        "copied_upto": 0,
        "contact": SimpleNamespace(is_polling_only=True, poll_failures=dict.fromkeys(context.pop("failing", ()))),
        "has_polled_until": lambda *_: True,
        "find_end_of_limit": lambda _: 0,
        "scheduler": SimpleNamespace(run_concurrently=run_in_turn),
        "propose": propose,
        "wait_for_decision": lambda _: asyncio.sleep(0),
    }
    asyncio.run(_advance_request(SITE, FailureTracker(), SimpleNamespace(**usual | context)))
    return steps


LOOKS = {
    "ready": ({}, ["waiting"]),
    "upgrade is under way": ({"is_upgrading": True}, []),
    "request's repository is unread": ({"has_polled_until": lambda _, *repos: SITE.repo not in repos}, []),
    "pull request's repository is unread": ({"has_polled_until": lambda _, *repos: LIB.repo not in repos}, []),
    "poll of its repository fails": ({"failing": [LIB.repo]}, [WAIT_FOR_GITHUB.note]),
    "poll of the request's fails": (
        {"failing": [SITE.repo], "has_polled_until": lambda _, *repos: SITE.repo not in repos},
        [],
    ),
    "request is of a copied ledger": ({"copied_upto": REQUEST_ENTRY}, ["moved"]),
}


@pytest.mark.parametrize(("context", "stages"), **list_rows(LOOKS))
def test_no_merge_is_due_while_ecos_could_miss_its_cancellation(context, stages):
    assert list_stages(CannedDesk(), **context) == stages


def test_installation_that_stands_back_merges_nothing():
    desk = CannedDesk()
    desk.put(RIVAL, SINGLE_ROW_KEY, RivalInstallation(ISSUE, 0))
    assert list_stages(desk) == ["moved"]


@pytest.mark.parametrize(
    ("action", "stages"),
    [(replace(MERGE, item=APP), []), (replace(MERGE, asked=OTHER), []), (MergePull(APP, OTHER, NOW), ["waiting"])],
    ids=["of its request", "in its repository", "elsewhere"],
)
def test_no_merge_is_due_while_one_is_sent_that_would_outdate_its_judgement(action, stages):
    desk = CannedDesk()
    add_to_outbox(desk, action)
    assert list_stages(desk) == stages


@pytest.mark.parametrize(("health", "stages"), [("unread", []), ("pending", ["report"])])
def test_report_waits_for_the_first_look_at_the_default_branch(health, stages):
    desk = CannedDesk(MERGED)
    desk.put(LANDINGS, LIB, Landing(NOW, 1, BranchObservation(BranchHealth(health))))
    assert list_stages(desk) == stages


def test_step_says_that_its_new_head_merges_the_base():
    step = _add_next_move(
        MergeStepDue(SITE, ASKED_AT, LIB, MergeStage.WAITING), AnnouncedCommit(NEW, merges_base=True), NOW
    )
    assert (step.new_head, step.merges_base) == (NEW, True)


def send(answer, failing_for=0):
    """Send a merge that gets ``answer`` while the pull request stays open. Return the task and its result."""

    async def respond(call):
        return TimedOutcome(answer if call.method == "PUT" else GitHubAnswer(404, body={}), NOW)

    tries = EarlierAttempts(postponed=1, since=NOW - failing_for)
    task = WriteTask("id", MERGE, RepoName("acme", "lib"), 1, 99, 1, send=respond, tries=tries)
    return task, asyncio.run(send_merge(task, Call(1, "PUT", "/merge")))


@pytest.mark.parametrize(
    ("status", "message", "failing_for", "stage"),
    [
        (405, "Pull Request has merge conflicts", 0, "conflict"),
        (405, "Base branch was modified", 19_999, None),
        (405, "Base branch was modified", 20_000, "refused"),
        (409, "Head branch was modified", 0, None),
        (409, "Head branch was modified", 20_000, "refused"),
    ],
)
def test_refusal_that_may_pass_is_tried_again_for_a_while(status, message, failing_for, stage):
    _, result = send(GitHubAnswer(status, body={"message": message}), failing_for)
    assert result.details.get(MergeOutcome).stage == stage if stage else result.retry_at > NOW


def test_merge_without_an_answer_gets_time_to_take_effect():
    task, result = send(NoAnswer("timeout", sent=True))
    assert result.retry_at >= NOW + task.timeouts.quiet_period


def record(desk, action, status=200, outcome=None):
    done = SimpleNamespace(status=status, details={MergeOutcome: outcome})
    action.fold_done(desk.state, SimpleNamespace(action=action), done, 1, NOW)
    return MERGE_REQUESTS.of(desk.state)[SITE].pulls[0]


@pytest.mark.parametrize(("status", "ready_at"), [(202, NOW), (0, ALREADY_READY)])
def test_checks_get_time_to_appear_after_an_update_that_was_sent(status, ready_at):
    assert record(CannedDesk(), replace(MERGE, is_behind=True), status).ready_at == ready_at


@pytest.mark.parametrize("is_for_side_branch", [False, True])
def test_merge_begins_the_watch_only_of_a_default_branch(is_for_side_branch):
    desk = CannedDesk(pin(judged_base=TIP, is_for_side_branch=is_for_side_branch), pin(APP))
    desk.put(MERGE_REQUESTS, OTHER, replace(desk.request, pulls=(pin(OTHER),), entry=REQUEST_ENTRY + 1))

    record(desk, MERGE, outcome=MergeOutcome(MergeStage.MERGED, merge_commit="m"))

    landing = Landing(NOW, 1, BranchObservation(branch="main", commit="m"), TIP, plan=SITE, others=(APP,))
    assert LANDINGS.of(desk.state).get(LIB) == (None if is_for_side_branch else landing)


@pytest.mark.parametrize(("before", "after"), [("waiting", "refused"), ("merged", "merged")])
def test_write_that_is_given_up_stops_only_a_waiting_pull_request(before, after):
    desk = CannedDesk(pin(stage=MergeStage(before)))
    MERGE.fold_refusal(desk.state, "no", 1)
    assert MERGE_REQUESTS.of(desk.state)[SITE].pulls[0].stage == after


def test_request_that_waits_counts_before_a_later_one_that_has_stopped():
    desk = CannedDesk()
    stopped = replace(desk.request, pulls=(pin(stage=MergeStage.CONFLICT),), entry=REQUEST_ENTRY + 1)
    desk.put(MERGE_REQUESTS, LIB, stopped)
    assert find_merge_request(LIB, desk.state)[0] == desk.request


@pytest.mark.parametrize(
    ("health", "age", "other", "is_obsolete"),
    [
        ("fine", 7 * DAY, "merged", True),
        ("fine", 7 * DAY - 1, "merged", False),
        ("red", 7 * DAY, "merged", False),
        ("fine", 7 * DAY, "open", False),
    ],
)
def test_old_merge_is_remembered_while_its_branch_is_red_or_its_plan_half_merged(health, age, other, is_obsolete):
    desk = CannedDesk()
    desk.observe(APP, ItemState(other), NOW)
    landing = Landing(NOW - age, 1, BranchObservation(BranchHealth(health)), others=(APP,))
    assert _is_obsolete(landing, desk.state, NOW) is is_obsolete


@pytest.mark.parametrize(
    ("health", "landed_on", "is_harmful"),
    [("red", TIP, True), ("pending", TIP, False), ("untested", NEW, True), ("fine", NEW, False)],
)
def test_merge_is_harmful_if_its_branch_is_red_or_was_overtaken_and_has_not_passed(health, landed_on, is_harmful):
    assert Landing(NOW, 1, BranchObservation(BranchHealth(health), landed_on=landed_on), TIP).is_harmful is is_harmful
