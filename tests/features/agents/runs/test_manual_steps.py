"""No agent takes a manual step. The person is asked when its turn comes, and closing it lets the plan go on."""

import pytest

from bot.basics.errors import UserMistake
from bot.basics.vocabulary import Duration, Language
from bot.cli.up.needs import NeedsTracker
from bot.features.oversight.awareness.need_texts import describe_entry
from bot.features.oversight.awareness.needs import NeedKind
from bot.features.oversight.awareness.ranking import list_signals
from bot.lab.sandbox import acts
from bot.runner_api import runs
from bot.runner_api.agent_tools import Claim, Next, Ready
from bot.runner_api.inspection import Inspect
from bot.work.manual_steps import MANUAL_STEP_LABEL
from bot.work.runnable import list_issues_to_request
from tests.features.agents.runs.joint_harness import API, WEB, JointHarness
from tests.features.agents.runs.requests_harness import STRICT
from tests.features.agents.runs.run_harness import PROFILE, RunHarness, start_polling
from tests.features.oversight.awareness.needs_harness import read_needs, view

pytestmark = pytest.mark.slow


def mark(harness, issue):
    harness.act_and_settle(acts.AddLabel, "anna", issue, MANUAL_STEP_LABEL)
    return issue


def list_needed(harness, rule):
    harness.settle()
    return [entry.item for entry in read_needs(harness) if entry.rule is rule]


@pytest.mark.guard
@pytest.mark.parametrize("policy", [{}, {"policy": STRICT}], ids=["no-label-required", "strict"])
def test_no_agent_gets_a_manual_step_even_after_a_request_to_run_it(policy):
    harness = RunHarness(**policy)
    harness.ask(runs.Request(harness.issue, PROFILE))
    step = mark(harness, harness.issue)

    idle = harness.next()
    assert (idle.reason, "1 for a person (do the manual task" in idle.message) == ("manual-step", True)
    assert "is a manual task" in harness.next(plan=None, issue=step).message
    assert not harness.call("ada", Next(plan=harness.plan))["ok"]
    assert harness.call("ada", Ready(plan=harness.plan))["ready"] == []
    assert not harness.call("ada", Claim(step))["ok"]
    assert harness.ask(Inspect(harness.plan)).issues == ()
    with pytest.raises(UserMistake, match="is a manual task"):
        harness.ask(runs.Request(step, PROFILE))

    harness.act_and_settle(acts.RemoveLabel, "anna", step, MANUAL_STEP_LABEL)
    assert harness.next().job


@pytest.mark.parametrize("polls", [False, pytest.param(True, marks=pytest.mark.long)])
def test_joint_run_asks_for_the_review_then_for_the_step_and_goes_on_once_it_is_closed(polls):
    harness = JointHarness(polls=polls)
    step = mark(harness, harness.add(API, harness.issue))
    followers = [harness.add(API, step), harness.add(WEB, step)]
    harness.settle()
    to_request = list_issues_to_request(harness.get_item_id(harness.plan), view(harness).work)
    assert {*to_request} == {*map(harness.get_item_id, (harness.issue, *followers))}

    pull = harness.join(harness.job())
    harness.settle()
    assert (harness.get_item_id(pull),) in [entry.pulls for entry in read_needs(harness)]
    assert list_needed(harness, NeedKind.MANUAL_STEP) == []
    assert (harness.standing(step), harness.next().job) == ("blocked", None)

    harness.finish(acts.MergePull, API)
    assert list_needed(harness, NeedKind.MANUAL_STEP) == [harness.get_item_id(step)]
    assert (harness.standing(step), harness.next().job) == ("on hold", None)
    harness.check_board()

    harness.act_and_settle(acts.CloseIssue, "anna", step)
    assert list_needed(harness, NeedKind.MANUAL_STEP) == []
    jobs = [harness.job(slot) for slot in (1, 2)]
    assert {job.item for job in jobs} == {f"gerivdb/{issue}" for issue in followers}
    assert all(job.joint for job in jobs)


def test_step_at_the_start_is_announced_once_and_stays_a_need_when_it_is_assigned():
    harness = RunHarness()
    harness.part(body=f"Depends on gerivdb/{harness.issue}")
    harness.comment_and_settle("anna", harness.plan, "/ecos track")
    tracker = NeedsTracker()
    tracker.describe_new_needs(view(harness), harness.collect_live_facts(), harness.state.repositories)

    step = mark(harness, harness.issue)

    (line,) = tracker.describe_new_needs(view(harness), harness.collect_live_facts(), harness.state.repositories)
    assert "is a manual task" in line
    assert harness.get_item_id(step) not in [signal.item for signal in list_signals(view(harness))]
    harness.act_and_settle(acts.Assign, "anna", step, "anna")
    (entry,) = [entry for entry in read_needs(harness) if entry.rule is NeedKind.MANUAL_STEP]
    assert "tâche manuelle" in describe_entry(entry, view(harness), language=Language.FRENCH)


def test_step_with_a_hold_label_or_an_open_part_is_not_asked_for():
    harness = RunHarness(2)
    held, divided = (mark(harness, issue) for issue in harness.issues)

    harness.act_and_settle(acts.AddLabel, "anna", held, "on hold")
    harness.create_issue("anna", API, "Write the notes", f"Part of gerivdb/{divided}")

    assert list_needed(harness, NeedKind.MANUAL_STEP) == []


def test_runner_gets_no_step_that_a_split_has_just_filed_with_a_personal_token():
    harness = start_polling()
    harness.plan = harness.create_issue("anna", API, "Keys", "- [ ] Open an account (manual)")
    harness.comment_and_settle("anna", harness.plan, "/ecos split")
    harness.comment("anna", harness.plan, "/ecos approve")

    for _ in range(60):
        harness.wait(Duration(3_000))
        assert harness.next().job is None

    assert len(list_needed(harness, NeedKind.MANUAL_STEP)) == 1
