"""A plan is announced for review after the rehearsal of its pins, unless no runner is going to do that."""

import pytest

from bot.basics.vocabulary import HOUR, PinKind
from bot.cli.agents.run_control import _render_profile
from bot.cli.client.ledger import LedgerView
from bot.cli.plans.plan_summary import PlanSummary
from bot.features.agents.runs.merge_test_facts import MergeTestCalled
from bot.features.agents.runs.pin_facts import PinsCalled
from bot.features.oversight.awareness.news.events import PLAN_FINISHED, list_events
from bot.features.oversight.review.builder import describe_review
from bot.features.oversight.review.plan_command import PlanShown
from bot.findings.foreign_commits import find_test_outlook
from bot.lab.sandbox import acts
from bot.record.payload import Received
from bot.record.pins import PinTestInstall
from bot.record.plain import to_plain
from bot.runner_api.jobs import OfferedProfile, ReportJob, TakeJob
from bot.state.feature_tables.merge_tests import MergedFiles, MergeTest, MergeTestOutcome
from bot.state.feature_tables.merges import LibraryPin
from bot.state.feature_tables.pull_tests import CommitResult, UsedUnmergedLibrary
from tests.features.agents.runs.joint_harness import WEB, JointHarness
from tests.features.agents.runs.run_harness import PROFILE
from tests.features.agents.runs.waits_harness import read_brief
from tests.features.oversight.awareness.needs_harness import find_turn, read_needs, read_stage, view
from tests.replica.harness import parse_issue_name
from tests.runner_calls import EVERYBODY

pytestmark = pytest.mark.slow
UNTRIED = "no test install yet"


@pytest.fixture
def harness():
    """A finished joint run whose app has passed with a stand-in."""
    harness = JointHarness()
    harness.app_issue = harness.add(WEB, harness.issue)
    library = harness.get_item_id(harness.join(harness.job()))
    harness.settle()
    app = harness.get_item_id(harness.join(harness.job()))
    harness.settle()
    pin = LibraryPin(repo=library.repo, toolchain="uv", package="sums", kind=PinKind.COMMIT)
    result = CommitResult(
        harness.state.head_commits[app], "base", PROFILE, unmerged_libraries=(UsedUnmergedLibrary(pin, (library,)),)
    )
    harness.propose(Received(PinsCalled(app, result)), "stand-ins")
    harness.settle()
    return harness


def take_job(harness, kind="pin_trial"):
    return harness.ask(
        TakeJob(runner="far", profiles=(OfferedProfile(name=PROFILE, works_for=EVERYBODY, kinds=(kind,)),), stays=False)
    ).job


def report_rehearsal(harness, outcome):
    pull = harness.get_item_id(harness.pulls[WEB])
    files = MergedFiles(pull.repo, ("base", harness.state.head_commits[pull]))
    harness.propose(
        Received(MergeTestCalled(pull, MergeTest(outcome, (files,), test_install=PinTestInstall()))), "trial"
    )
    harness.wait(1_000)


def is_announced(harness):
    return any(event.kind == PLAN_FINISHED for event in list_events(read_needs(harness), view(harness)))


def test_plan_is_announced_once_its_rehearsal_has_passed(harness):
    assert take_job(harness)
    assert find_turn(harness, harness.app_issue).cause == "pin-trial"
    assert read_stage(harness).condition == "at-work"
    assert not is_announced(harness)

    report_rehearsal(harness, MergeTestOutcome.PASSED)

    assert is_announced(harness)
    assert UNTRIED not in read_brief(harness)


@pytest.mark.parametrize("cause", ["no runner for it", "lost runner", "fault of the job", "fault of the test"])
def test_plan_whose_rehearsal_does_not_come_is_announced_as_untried_without_other_writes(harness, cause):
    writes = [*harness.iter_app_writes()]
    job = take_job(harness, "merge_test" if cause == "no runner for it" else "pin_trial")
    if cause == "lost runner":
        harness.wait(HOUR)
    elif cause == "fault of the job":
        harness.ask(ReportJob(lease=job.lease, is_last=True, fault="the disk is full"))
    elif cause == "fault of the test":
        report_rehearsal(harness, MergeTestOutcome.FAULT)

    assert is_announced(harness)
    assert read_stage(harness).condition == "review"
    assert UNTRIED in read_brief(harness)
    assert [write for write in harness.iter_app_writes() if "**Your turn:**" not in write.content] == writes


def test_run_status_names_the_test_install_while_it_runs(harness):
    job = take_job(harness)

    first, *_, last = _render_profile(harness.listing().profiles[0])

    assert (first, last) == (f"{PROFILE}: 0 running, 1 other job", f"  runner: busy with {job.item} (test install)")
    harness.ask(ReportJob(lease=job.lease, is_last=True))
    assert not harness.listing().profiles[0].jobs


def test_persons_commit_that_the_test_install_will_test_needs_no_request_for_a_test(harness):
    name = parse_issue_name(harness.pulls[WEB])
    harness.act(acts.Push("anna", name.repo, name.number, {"b.py": "grams = 1\n"}))
    harness.settle()
    pull = harness.get_item_id(harness.pulls[WEB])

    assert take_job(harness)
    assert find_test_outlook(pull, harness.state.head_commits[pull], harness.state) == "with-test-install"


def test_terminal_does_not_count_as_unready_what_it_says_can_merge(harness, capsys):
    assert take_job(harness)
    plan = harness.get_item_id(harness.plan)
    ledger = LedgerView(harness.history, harness.state)
    audience = ledger.build_audience()
    live = harness.collect_live_facts()
    review = describe_review(plan, audience, audience.language, live)

    PlanSummary(PlanShown(plan), review, ledger, {"running": True, "turns": to_plain(live)}).show({})

    printed = capsys.readouterr().out
    assert "2 of 2 pull requests can merge" in printed
    assert "of 2 ready for review" not in printed
