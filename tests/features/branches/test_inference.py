"""A pull request implements the issue that its title, or its branch and description, name."""

import pytest

from bot.github import objects
from bot.lab.sandbox import acts
from bot.orchestrator.decide.replay import ReplayOutcome, replay_decisions
from bot.orchestrator.inputs import pull_clues
from bot.record.inbound import LookDue
from bot.record.payload import Received
from bot.work.reasons import Status
from bot.work.status import build_work_for_readers
from tests.features.branches.harness import HOME, ISSUE, import_anew, open_pull, settle, status_of
from tests.features.polling.harness import PollingHarness
from tests.replica.harness import ReplicaHarness, place
from tests.work.gate import Gate


@pytest.mark.parametrize("harness", [ReplicaHarness, PollingHarness])
def test_issue_in_title_is_in_review_until_the_title_changes(harness: type[ReplicaHarness]) -> None:
    replica = harness()
    replica.rewrite("anna", "WAZAA#29", "- [ ] #31")
    pull = open_pull(replica, "Sweep (#31)")
    replica.wait(120_000)
    assert status_of(replica) is Status.IN_REVIEW
    assert "implements it" in replica.shown("WAZAA#29")[0]

    replica.act(acts.EditIssue("anna", HOME, place(pull).number, title="Sweep (FLUENCE#20)"))
    settle(replica)
    replica.wait(120_000)

    assert status_of(replica) is Status.READY
    assert status_of(replica, "FLUENCE#20") is Status.IN_REVIEW
    assert "implements it" not in replica.shown("WAZAA#29")[0]


def test_title_edited_in_the_second_of_opening_counts() -> None:
    replica = ReplicaHarness()
    opened = replica.act(acts.OpenPull("anna", HOME, "Sweep"))
    replica.act(acts.EditIssue("anna", HOME, opened.number, title="Sweep (#31)"))
    replica.flow()
    assert status_of(replica) is Status.IN_REVIEW


@pytest.mark.parametrize("harness", [ReplicaHarness, PollingHarness])
def test_branch_counts_only_while_the_description_mentions_the_issue(
    harness: type[ReplicaHarness],
) -> None:
    replica = harness()
    pull = open_pull(replica, "Sweep", head="chore/31-sweep")
    assert status_of(replica) is Status.READY
    for body, status in (("Refs: #31", Status.IN_REVIEW), ("", Status.READY)):
        replica.rewrite("anna", pull, body)
        settle(replica)
        assert status_of(replica) is status


def test_import_finds_the_issues_of_open_and_merged_pull_requests() -> None:
    earlier = ReplicaHarness()
    titled = open_pull(earlier, "Sweep (#31)")
    branched = open_pull(earlier, "Dust", "Refs: #31", head="31-dust")
    merged = open_pull(earlier, "Mop", "Refs: #31", head="31-mop")
    earlier.act(acts.MergePull("anna", HOME, place(merged).number))

    replica = import_anew(earlier)

    replayed = replay_decisions(replica.history.read(), replica.history.get_text)
    assert ReplayOutcome.DIFFERS not in {decision.outcome for decision in replayed}
    assert replica.links() >= {(pull, "implements", ISSUE) for pull in (titled, branched, merged)}


def test_pull_request_of_an_outsider_or_bot_leaves_the_issue_ready() -> None:
    replica = ReplicaHarness()
    open_pull(replica, "Sweep (#31)", "Refs: #31", by="stranger", fork=True, head="31-sweep")
    open_pull(replica, "Sweep (#31)", by="renobot")
    assert all(link.relation != "implements" for link in replica.state.links)
    assert status_of(replica) is Status.READY


def test_dependency_in_a_description_or_comment_wins_over_the_title() -> None:
    replica = ReplicaHarness()
    described = open_pull(replica, "Sweep (#31)", "Depends-On: #31")
    replica.say("anna", open_pull(replica, "Mop (#31)"), "Depends-On: #31")
    replica.flow()
    assert status_of(replica) is Status.READY
    assert (described, "implements", ISSUE) not in replica.links()


def test_inferred_link_is_no_work_holds_no_gate_and_closes_nothing() -> None:
    gate = Gate(close_issues=True)
    gate.says("anna", ISSUE, "Depends on FLUENCE#20")
    pull = open_pull(gate, "Fix #31")
    gate.settle()
    assert gate.passes(pull)

    gate.merge(pull)
    gate.does(acts.CloseIssue, "anna", "FLUENCE#20")

    assert (pull, "implements", ISSUE) in gate.links()
    assert status_of(gate) is Status.IN_REVIEW
    assert not build_work_for_readers(gate.state, None).find_work_items(gate.id(ISSUE))


def test_issue_stays_in_review_after_the_merge_until_it_is_unlinked() -> None:
    gate = Gate()
    pull = open_pull(gate, "Sweep (#31)")
    gate.merge(pull)
    gate.says("anna", ISSUE, "/ecos status")
    assert "still open after" in gate.said(ISSUE)[-1]
    assert ISSUE not in gate.ready()
    assert status_of(import_anew(gate)) is Status.IN_REVIEW

    gate.says("anna", pull, "/ecos unlink #31")
    assert status_of(gate) is Status.READY


def test_issue_that_is_reopened_after_the_merge_is_ready() -> None:
    gate = Gate()
    gate.merge(open_pull(gate, "Sweep (#31)"))
    gate.does(acts.CloseIssue, "anna", ISSUE)
    gate.wait(60_000)
    gate.does(acts.ReopenIssue, "anna", ISSUE)
    assert status_of(gate) is Status.READY


def test_issue_is_ready_again_if_its_pull_request_is_dropped() -> None:
    gate = Gate()
    gate.does(acts.CloseIssue, "anna", open_pull(gate, "Sweep (#31)"))
    assert status_of(gate) is Status.READY


def test_why_names_the_title_and_unlink_outlasts_an_edit_of_the_description() -> None:
    gate = Gate()
    pull = open_pull(gate, "Sweep (#31)")
    gate.says("anna", ISSUE, "/ecos why")
    assert "in the title of" in gate.said(ISSUE)[0]

    gate.says("anna", pull, "/ecos unlink #31")
    gate.rewrite("anna", pull, "More words.")
    gate.settle()

    assert status_of(gate) is Status.READY


def test_look_at_a_pull_request_of_an_older_ledger_links_it_and_writes_nothing(
    monkeypatch: pytest.MonkeyPatch,
) -> None:
    with monkeypatch.context() as older_version:
        older_version.setattr(objects, "find_issue_number_in_branch", lambda _: 0)
        older_version.setattr(pull_clues, "find_issues_in_title", lambda *_: ())
        gate = Gate()
        pulls = [open_pull(gate, "Sweep (#31)"), open_pull(gate, "Mop", "See #31", head="31-mop")]
        gate.settle()
    assert status_of(gate) is Status.READY
    writes = [*gate.deeds()]

    for pull in pulls:
        gate.propose(Received(LookDue(gate.id(pull))), pull)
    gate.settle()

    assert gate.links() >= {(pull, "implements", ISSUE) for pull in pulls}
    assert [*gate.deeds()] == writes
