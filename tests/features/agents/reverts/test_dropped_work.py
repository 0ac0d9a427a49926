"""Work counts as dropped exactly while a merged revert keeps it out."""

import pytest

from bot.basics.vocabulary import RepoName
from bot.features.agents.reverts.facts import StayReason
from bot.features.agents.reverts.reverted_work import map_earlier_reverts
from bot.features.agents.reverts.tools.arguments import ListRevert
from bot.features.agents.reverts.watcher import RevertWatcher
from bot.lab.sandbox import acts
from bot.record.clients import AgentAttemptEnding
from bot.record.reverts import REVERT_PROFILE
from bot.runner_api.runs import End, Enroll, Next
from bot.work.endings import is_done, is_dropped
from bot.work.merged_work import is_work_reverted
from bot.work.reasons import ReasonKind
from bot.work.status import build_work_for_readers
from tests.dashboard.visitor import Visitor
from tests.features.agents.reverts.harness import RevertHarness
from tests.features.agents.runs.run_harness import free_runners_from_label
from tests.features.pulls.merging.desk import MERGE_ENABLED_POLICY, THIRD
from tests.runner_calls import EVERYBODY

pytestmark = pytest.mark.slow


def request_revert(harness, item):
    """Return the issue of the revert of ``item``."""
    earlier = harness.list_revert_issues()
    harness.tell("/ecos revert --yes", item)
    (issue,) = {*harness.list_revert_issues()}.difference(earlier)
    return issue


def revert_and_merge(harness, item):
    issue = request_revert(harness, item)
    harness.merge_revert(issue)
    return issue


def test_all_views_call_a_pull_request_reverted_from_the_same_moment_and_none_offers_a_second_revert(monkeypatch):
    harness = RevertHarness()
    pull = harness.get_item_id(THIRD)
    issue = request_revert(harness, THIRD)

    def ask_views():
        work = build_work_for_readers(harness.state, None)
        stays_as_reverted = map_earlier_reverts([pull], harness.state)[pull].reason is StayReason.REVERTED
        return {is_dropped(pull, harness.state), is_work_reverted(pull, work), stays_as_reverted}

    with monkeypatch.context() as patch:  # The revert is merged, and ecos has yet to decide on that.
        patch.setattr(RevertWatcher, "_iter_news", lambda _: iter(()))
        harness.merge_revert(issue)
        assert ask_views() == {False}
    harness.create_issue("anna", "WAZAA", "Something that wakes the watcher")
    harness.settle()
    assert ask_views() == {True}


def test_work_is_done_again_once_its_revert_is_taken_back_and_dropped_again_after_the_next():
    harness = RevertHarness()
    issue = harness.get_item_id(harness.issues[2])
    first = revert_and_merge(harness, THIRD)

    second = revert_and_merge(harness, first)

    assert is_done(issue, harness.state)
    assert "This work is merged." in Visitor(harness, "anna").html(f"/review/gerivdb/{THIRD.replace('#', '/')}")
    assert "is back" in harness.read_last_comment(harness.issues[2])
    assert harness.ask(ListRevert(THIRD)).pull_requests == (f"gerivdb/{THIRD}",)

    revert_and_merge(harness, second)

    assert is_dropped(issue, harness.state)
    assert "Reverted already" in harness.tell("/ecos revert", THIRD)


@pytest.mark.guard
def test_agent_gets_the_revert_that_the_script_has_refused():
    harness = RevertHarness(policy=free_runners_from_label(MERGE_ENABLED_POLICY))
    issue = request_revert(harness, THIRD)
    for profile in ("coder", REVERT_PROFILE):
        harness.ask(Enroll(profile))
    job = harness.ask(Next(REVERT_PROFILE, "laptop", EVERYBODY, is_script=True)).job
    harness.ask(End(REVERT_PROFILE, job.token, AgentAttemptEnding.REFUSED))
    harness.tell("/ecos repair", issue)

    assert harness.ask(Next("coder", "laptop", EVERYBODY, issue=issue)).job.revert


@pytest.mark.guard
def test_dependency_on_a_reverted_pull_request_blocks_until_the_work_is_back():
    harness = RevertHarness()
    needs = f"Depends-On: gerivdb/{THIRD}"
    issue = harness.get_item_id(harness.create_issue("anna", "WAZAA", "Build on it", needs))
    harness.act(acts.OpenPull("anna", RepoName("gerivdb", "WAZAA"), "Use it", needs, 950, {"b.py": "1"}))
    pull = "WAZAA#950"
    harness.settle()

    def read_reasons():
        return [reason.why for reason in build_work_for_readers(harness.state, None).explain_status(issue).reasons]

    def read_check():
        head = harness.state.head_commits[harness.get_item_id(pull)]
        return harness.world.store.checks_of(head)[-1].output.summary

    assert (read_reasons(), "It waits for" in read_check(), len(harness.list_shown(pull))) == ([], False, 1)

    revert = revert_and_merge(harness, THIRD)

    assert read_reasons() == [ReasonKind.WAITS_FOR_DROPPED]
    assert ("It waits for" in read_check(), ": reverted" in read_check()) == (True, True)
    assert not harness.list_shown(pull)
    assert "(reverted)" in harness.tell("/ecos plan", pull)

    revert_and_merge(harness, revert)

    assert (read_reasons(), "It waits for" in read_check(), len(harness.list_shown(pull))) == ([], False, 1)
