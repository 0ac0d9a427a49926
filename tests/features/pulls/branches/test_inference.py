"""A pull request implements the issue that its title, or its branch and description, name."""

import pytest

from bot.github import objects
from bot.lab.sandbox import acts
from bot.orchestrator.decide.replay import ReplayOutcome, replay_decisions
from bot.orchestrator.inputs import pull_clues
from bot.record.inbound import ItemPollDue
from bot.record.payload import Received
from bot.work.reasons import WorkStatus
from bot.work.status import build_work_for_readers
from tests.features.pulls.branches.harness import (
    ISSUE,
    MAIN_REPO,
    get_work_status,
    import_into_new_replica,
    open_pull,
    settle,
)
from tests.features.upkeep.polling.harness import PollingHarness
from tests.replica.harness import ReplicaHarness, parse_issue_name
from tests.work.gate import GateHarness

pytestmark = pytest.mark.slow


@pytest.mark.parametrize("harness", [ReplicaHarness, PollingHarness])
def test_issue_named_in_a_pull_request_title_is_in_review_until_the_title_changes(
    harness: type[ReplicaHarness],
) -> None:
    replica = harness()
    replica.edit_body("anna", "WAZAA#29", "- [ ] #31")
    pull = open_pull(replica, "Sweep (#31)")
    replica.wait(120_000)
    assert get_work_status(replica) is WorkStatus.IN_REVIEW
    assert "implements it" in replica.list_roll_up_texts("WAZAA#29")[0]

    replica.act(acts.EditIssue("anna", MAIN_REPO, parse_issue_name(pull).number, title="Sweep (FLUENCE#20)"))
    settle(replica)
    replica.wait(120_000)

    assert get_work_status(replica) is WorkStatus.READY
    assert get_work_status(replica, "FLUENCE#20") is WorkStatus.IN_REVIEW
    assert "implements it" not in replica.list_roll_up_texts("WAZAA#29")[0]


def test_pull_request_title_edited_in_the_same_second_as_opening_links_the_issue() -> None:
    replica = ReplicaHarness()
    opened = replica.act(acts.OpenPull("anna", MAIN_REPO, "Sweep"))
    replica.act(acts.EditIssue("anna", MAIN_REPO, opened.number, title="Sweep (#31)"))
    replica.run_until_idle()
    assert get_work_status(replica) is WorkStatus.IN_REVIEW


@pytest.mark.parametrize("harness", [ReplicaHarness, PollingHarness])
def test_issue_number_in_branch_name_links_only_while_the_description_mentions_the_issue(
    harness: type[ReplicaHarness],
) -> None:
    replica = harness()
    pull = open_pull(replica, "Sweep", head="chore/31-sweep")
    assert get_work_status(replica) is WorkStatus.READY
    for body, status in (("Refs: #31", WorkStatus.IN_REVIEW), ("", WorkStatus.READY)):
        replica.edit_body("anna", pull, body)
        settle(replica)
        assert get_work_status(replica) is status


def test_import_finds_the_issues_of_open_and_merged_pull_requests() -> None:
    earlier = ReplicaHarness()
    titled = open_pull(earlier, "Sweep (#31)")
    branched = open_pull(earlier, "Dust", "Refs: #31", head="31-dust")
    merged = open_pull(earlier, "Mop", "Refs: #31", head="31-mop")
    earlier.act(acts.MergePull("anna", MAIN_REPO, parse_issue_name(merged).number))

    replica = import_into_new_replica(earlier)

    replayed = replay_decisions(replica.history.read(), replica.history.get_text)
    assert ReplayOutcome.DIFFERS not in {decision.outcome for decision in replayed}
    assert replica.list_links() >= {(pull, "implements", ISSUE) for pull in (titled, branched, merged)}


def test_pull_request_of_an_outsider_or_bot_leaves_the_issue_ready() -> None:
    replica = ReplicaHarness()
    open_pull(replica, "Sweep (#31)", "Refs: #31", by="stranger", fork=True, head="31-sweep")
    open_pull(replica, "Sweep (#31)", by="renobot")
    assert all(link.relation != "implements" for link in replica.state.links)
    assert get_work_status(replica) is WorkStatus.READY


def test_explicit_dependency_overrides_the_implements_link_inferred_from_the_title() -> None:
    replica = ReplicaHarness()
    described = open_pull(replica, "Sweep (#31)", "Depends-On: #31")
    replica.comment("anna", open_pull(replica, "Mop (#31)"), "Depends-On: #31")
    replica.run_until_idle()
    assert get_work_status(replica) is WorkStatus.READY
    assert (described, "implements", ISSUE) not in replica.list_links()


def test_inferred_link_neither_blocks_the_pull_request_nor_closes_the_issue() -> None:
    gate = GateHarness(close_issues=True)
    gate.comment_and_settle("anna", ISSUE, "Depends on FLUENCE#20")
    pull = open_pull(gate, "Fix #31")
    gate.settle()
    assert gate.passes(pull)

    gate.merge(pull)
    gate.act_and_settle(acts.CloseIssue, "anna", "FLUENCE#20")

    assert (pull, "implements", ISSUE) in gate.list_links()
    assert get_work_status(gate) is WorkStatus.IN_REVIEW
    assert not build_work_for_readers(gate.state, None).find_child_work_items(gate.get_item_id(ISSUE))


def test_issue_stays_in_review_after_the_merge_until_it_is_unlinked() -> None:
    gate = GateHarness()
    pull = open_pull(gate, "Sweep (#31)")
    gate.merge(pull)
    gate.comment_and_settle("anna", ISSUE, "/ecos status")
    assert "still open after" in gate.list_reply_texts(ISSUE)[-1]
    assert ISSUE not in gate.list_ready_issues()
    assert get_work_status(import_into_new_replica(gate)) is WorkStatus.IN_REVIEW

    gate.comment_and_settle("anna", pull, "/ecos unlink #31")
    assert get_work_status(gate) is WorkStatus.READY


def test_issue_that_is_reopened_after_the_merge_is_ready() -> None:
    gate = GateHarness()
    gate.merge(open_pull(gate, "Sweep (#31)"))
    gate.act_and_settle(acts.CloseIssue, "anna", ISSUE)
    gate.wait(60_000)
    gate.act_and_settle(acts.ReopenIssue, "anna", ISSUE)
    assert get_work_status(gate) is WorkStatus.READY


def test_issue_is_ready_again_if_its_pull_request_is_closed_unmerged() -> None:
    gate = GateHarness()
    gate.act_and_settle(acts.CloseIssue, "anna", open_pull(gate, "Sweep (#31)"))
    assert get_work_status(gate) is WorkStatus.READY


def test_link_from_a_title_is_explained_by_why_and_stays_unlinked_after_a_body_edit() -> None:
    gate = GateHarness()
    pull = open_pull(gate, "Sweep (#31)")
    gate.comment_and_settle("anna", ISSUE, "/ecos why")
    assert "in the title of" in gate.list_reply_texts(ISSUE)[0]

    gate.comment_and_settle("anna", pull, "/ecos unlink #31")
    gate.edit_body("anna", pull, "More words.")
    gate.settle()

    assert get_work_status(gate) is WorkStatus.READY


def test_refetching_a_pull_request_from_an_older_ledger_infers_links_without_writes(
    monkeypatch: pytest.MonkeyPatch,
) -> None:
    with monkeypatch.context() as older_version:
        older_version.setattr(objects, "find_issue_number_in_branch", lambda _: 0)
        older_version.setattr(pull_clues, "find_issues_in_title", lambda *_: ())
        gate = GateHarness()
        pulls = [open_pull(gate, "Sweep (#31)"), open_pull(gate, "Mop", "See #31", head="31-mop")]
        gate.settle()
    assert get_work_status(gate) is WorkStatus.READY
    writes = [*gate.iter_app_writes()]

    for pull in pulls:
        gate.propose(Received(ItemPollDue(gate.get_item_id(pull))), pull)
    gate.settle()

    assert gate.list_links() >= {(pull, "implements", ISSUE) for pull in pulls}
    assert [*gate.iter_app_writes()] == writes
