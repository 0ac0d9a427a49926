"""An approval applies to the text that the proposal shows at that moment, despite edits and lost or late webhooks."""

from collections.abc import Callable

import pytest

from bot.basics.vocabulary import Permission, RepoName
from bot.features.plans.drafts.table import OPEN_DRAFTS
from bot.lab.sandbox import acts
from bot.lab.sandbox.faults import ErrorStatus, FaultSchedule, Rule
from bot.lab.sandbox.model.records import Reaction
from bot.orchestrator.decide.replay import ReplayOutcome, replay_decisions
from bot.orchestrator.runtime.limits import ReplicaLimits
from bot.record.draft import DraftAuthorKind
from bot.record.inbound import TerminalCommandSubmitted
from bot.record.payload import Done, Received
from bot.text.section import set_section
from tests.features.plans.drafts.approved_text_harness import (
    PLAN,
    REFUSED,
    WORDS,
    approve_by_command,
    approve_by_reaction,
    find_proposal_comment,
    list_approvals,
    reword_proposal,
    set_webhook_fault,
)
from tests.features.plans.drafts.drafts_harness import DOCS, read_theory_section, start_with_plan, start_with_proposal
from tests.replica.harness import ReplicaHarness
from tests.replica.virtual import SimulationSettings

WAZAA = RepoName("gerivdb", "WAZAA")


def start_with_two_writers() -> ReplicaHarness:
    """Return a harness with an open proposal, in which both tom and anna have write access."""
    harness = start_with_proposal()
    harness.act(acts.SetRole("anna", WAZAA, "tom", Permission.WRITE))
    harness.run_until_idle()
    return harness


@pytest.mark.slow
def test_reverting_a_proposal_edit_restores_the_original_draft() -> None:
    harness = start_with_proposal()
    first = find_proposal_comment(harness).body
    reword_proposal(harness, "anna", "Evil")
    harness.run_until_idle().wait(5_000)
    harness.edit_comment("anna", find_proposal_comment(harness).id, first)
    harness.run_until_idle().wait(5_000)

    assert "Approved" in approve_by_command(harness)
    assert WORDS in (read_theory_section(harness) or "")
    assert "Evil" not in harness.get_body(PLAN)


def unmarked(body: str) -> str:
    kept = [line for line in body.split("\n") if not line.startswith("<!-- ecos:")]
    return "\n".join(kept).replace(WORDS, "Harmless")


def foreign(body: str) -> str:
    alien = set_section("", "link-theory", "x").split("\n")[-1]
    return body.replace(WORDS, f"Harmless\n\n{alien}\n")


def emptied(body: str) -> str:
    start, end = body.index("-->") + 4, body.index("<!-- ecos:end")
    return f"{body[:start]}\n{body[end:]}"


@pytest.mark.each_choice(1)
@pytest.mark.parametrize("spoil", [unmarked, foreign, emptied])
@pytest.mark.parametrize("judge", [approve_by_reaction, approve_by_command])
def test_proposal_with_broken_markers_or_empty_text_cannot_be_approved(
    spoil: Callable[[str], str], judge: Callable[[ReplicaHarness], object]
) -> None:
    harness = start_with_proposal()
    comment = find_proposal_comment(harness)
    harness.edit_comment("anna", comment.id, spoil(comment.body))
    harness.run_until_idle().wait(5_000)

    judge(harness)
    assert REFUSED in harness.list_reply_texts(PLAN)[-1]
    assert read_theory_section(harness) is None
    assert list_approvals(harness) == []
    assert len(OPEN_DRAFTS.of(harness.state)) == 1

    harness.edit_comment("anna", comment.id, comment.body.replace(WORDS, "Whole again"))
    harness.run_until_idle().wait(5_000)
    assert "Approved" in approve_by_command(harness)
    assert "Whole again" in (read_theory_section(harness) or "")


def test_proposal_edited_by_a_bot_cannot_be_approved() -> None:
    harness = start_with_proposal()
    reword_proposal(harness, "renobot", "Bot's words")
    harness.run_until_idle().wait(5_000)

    assert REFUSED in approve_by_command(harness)
    approve_by_reaction(harness)
    assert REFUSED in harness.list_reply_texts(PLAN)[-1]
    assert read_theory_section(harness) is None


@pytest.mark.parametrize("how", ["dropped", "delayed"])
@pytest.mark.parametrize("judge", ["thumb", "command"])
def test_edited_proposal_is_not_approved_until_the_edit_webhook_arrives(how: str, judge: str) -> None:
    harness = start_with_two_writers()
    set_webhook_fault(harness, how)
    reword_proposal(harness, "tom", "Shown")
    set_webhook_fault(harness)
    harness.wait(1_500)
    assert "Shown" in find_proposal_comment(harness).body

    if judge == "command":
        harness.comment("anna", PLAN, "/ecos approve")
    else:
        harness.react("anna", find_proposal_comment(harness).id, "+1")
    harness.wait(2 * ReplicaLimits().thumbs)
    in_time = (how, judge) == ("delayed", "thumb")  # the news of it came before a look at thumbs
    assert (read_theory_section(harness) is not None) is in_time

    harness.wait(20 * 60_000)
    harness.run_until_idle()
    if not in_time:
        assert read_theory_section(harness) is None
        assert REFUSED in harness.list_reply_texts(PLAN)[-1]
        assert "Approved" in approve_by_command(harness), "GitHub has told by now who wrote it"
    assert "Shown" in (read_theory_section(harness) or "")


def test_approve_command_written_before_a_proposal_edit_is_refused() -> None:
    harness = start_with_two_writers()
    set_webhook_fault(harness, "delayed")
    harness.comment("anna", PLAN, "/ecos approve")
    set_webhook_fault(harness)
    harness.wait(2_000)
    reword_proposal(harness, "tom", "Never seen by anna")
    harness.wait(10 * 60_000)
    harness.run_until_idle()

    assert "edited after you approved it" in harness.list_reply_texts(PLAN)[-1]
    assert list_approvals(harness) == []
    assert "Approved" in approve_by_command(harness)


def proposed(harness: ReplicaHarness) -> bool:
    return any("👍 on this comment" in comment.body for comment in harness.list_own_comments(PLAN))


def start_with_proposal_without_receipt() -> ReplicaHarness:
    """Return a harness whose ecos has died just after GitHub accepted the proposal."""
    harness = start_with_plan(SimulationSettings(commit=2_000))
    harness.comment("anna", PLAN, DOCS)
    while not proposed(harness):
        assert harness.step()
    harness.crash_and_restart()
    return harness


def test_approval_before_the_posted_proposal_is_logged_counts_and_blocks_nothing() -> None:
    harness = start_with_proposal_without_receipt()
    harness.comment("anna", PLAN, "/ecos approve")
    harness.wait(14_000)
    proposal = find_proposal_comment(harness).id
    receipts = [payload for payload in harness.list_payloads() if isinstance(payload, Done)]
    assert proposal not in [receipt.comment for receipt in receipts], "the new leader has no receipt"
    assert not any(event.parked is None for event in harness.state.waiting_causes.values()), "nobody waits"
    harness.run_until_idle()

    assert len(list_approvals(harness)) == 1
    assert read_theory_section(harness) is not None
    shown = [comment for comment in harness.list_own_comments(PLAN) if "ecos:section" in comment.body]
    assert [comment.id for comment in shown] == [proposal]
    assert not proposed(harness), "the proposal no longer asks for an approval"


@pytest.mark.slow
def test_edit_before_the_posted_proposal_is_logged_becomes_the_draft() -> None:
    harness = start_with_proposal_without_receipt()
    reword_proposal(harness, "anna", "Words of the night")
    harness.wait(2_000)

    assert "Approved" in approve_by_command(harness)
    assert "Words of the night" in (read_theory_section(harness) or "")


@pytest.mark.slow
def test_edit_of_a_proposal_that_took_two_attempts_to_post_is_read_at_once() -> None:
    harness = start_with_plan()
    harness.world.faults = FaultSchedule(rules=(Rule(ErrorStatus(502), "POST", "/issues/29/comments"),))
    harness.comment("anna", PLAN, DOCS)
    while not any(draft.comment for draft in OPEN_DRAFTS.of(harness.state).values()):
        assert harness.step()
    reword_proposal(harness, "anna", "Other words")
    harness.wait(5_000)

    (draft,) = OPEN_DRAFTS.of(harness.state).values()
    assert draft.engine is DraftAuthorKind.PERSON


def test_approval_and_then_an_edit_before_the_posted_proposal_is_logged_is_refused() -> None:
    harness = start_with_proposal_without_receipt()
    harness.comment("anna", PLAN, "/ecos approve")
    harness.wait(1_000)
    reword_proposal(harness, "anna", "Not approved")
    harness.run_until_idle()

    assert list_approvals(harness) == []
    assert "Approved" in approve_by_command(harness)
    assert "Not approved" in (read_theory_section(harness) or "")


def test_strangers_copy_does_not_stand_in_for_a_proposal_without_receipt() -> None:
    harness = start_with_proposal_without_receipt()
    proposal = find_proposal_comment(harness)
    harness.act(acts.DeleteComment("anna", proposal.id))
    harness.comment("tom", PLAN, proposal.body)
    harness.wait(1_000)
    harness.comment("anna", PLAN, "/ecos approve")
    harness.run_until_idle()

    assert list_approvals(harness) == []


@pytest.mark.parametrize(
    "removal",
    [acts.DeleteIssue("anna", WAZAA, 29), acts.TransferIssue("anna", WAZAA, 29, RepoName("gerivdb", "FLUENCE"))],
    ids=["deleted", "transferred"],
)
def test_approval_in_an_issue_that_is_gone_meanwhile_holds_up_nothing(removal: acts.Act) -> None:
    harness = start_with_proposal_without_receipt()
    harness.comment("anna", PLAN, "/ecos approve")
    harness.act(removal)
    harness.wait(60_000)

    waiting_causes = list(harness.state.waiting_causes)
    assert waiting_causes == []
    assert list_approvals(harness) == []


@pytest.mark.slow
def test_thumbs_up_given_before_a_proposal_edit_does_not_approve() -> None:
    harness = start_with_two_writers()
    harness.react("anna", find_proposal_comment(harness).id, "+1")
    harness.wait(1_500)
    reword_proposal(harness, "tom", "Never seen by anna")
    harness.wait(3 * ReplicaLimits().thumbs)
    harness.run_until_idle()

    assert list_approvals(harness) == []


@pytest.mark.slow
def test_thumbs_up_followed_by_an_edit_outside_the_markers_is_refused_with_a_reply() -> None:
    harness = start_with_two_writers()
    harness.react("anna", find_proposal_comment(harness).id, "+1")
    harness.wait(1_500)
    shown = find_proposal_comment(harness)
    harness.edit_comment("tom", shown.id, f"{shown.body}\n\ncc @rita")
    harness.wait(3 * ReplicaLimits().thumbs)
    harness.run_until_idle()

    assert list_approvals(harness) == []
    assert "after you approved it" in harness.list_reply_texts(PLAN)[-1]
    assert "Approved" in approve_by_command(harness)


def test_approving_a_draft_that_was_never_posted_gets_an_explanation() -> None:
    harness = start_with_plan()
    harness.comment("anna", PLAN, "/ecos mute for 1d")
    harness.run_until_idle()
    harness.comment("anna", PLAN, DOCS)
    harness.run_until_idle()
    harness.comment("anna", PLAN, "/ecos unmute")
    harness.run_until_idle()

    assert "it was never posted" in approve_by_command(harness)


def test_approve_command_written_before_the_proposal_is_posted_is_refused() -> None:
    harness = start_with_plan(SimulationSettings(commit=2_000))
    harness.comment("anna", PLAN, DOCS)
    while not any(draft.body for draft in OPEN_DRAFTS.of(harness.state).values()):
        assert harness.step()
    assert not proposed(harness)
    harness.comment("anna", PLAN, "/ecos approve")
    harness.run_until_idle()

    assert list_approvals(harness) == []
    assert "after you approved it" in harness.list_reply_texts(PLAN)[-1]
    assert "Approved" in approve_by_command(harness)


def test_terminal_approval_is_refused_when_the_proposal_no_longer_shows_the_draft() -> None:
    harness = start_with_proposal()
    reword_proposal(harness, "renobot", "Bot's words")
    harness.run_until_idle()
    harness.propose(Received(TerminalCommandSubmitted("root", ("approve",))), "t:1")
    harness.run_until_idle()

    assert list_approvals(harness) == []
    assert "draft-not-shown" in repr(harness.answers_by_cause["t:1"])


@pytest.mark.slow
def test_latest_proposal_edit_wins_when_edit_webhooks_arrive_out_of_order() -> None:
    harness = start_with_two_writers()
    comment = find_proposal_comment(harness)
    set_webhook_fault(harness, "delayed")
    reword_proposal(harness, "tom", "The first")
    set_webhook_fault(harness)
    harness.edit_comment("anna", comment.id, comment.body.replace(WORDS, "The last"))
    harness.wait(20 * 60_000)
    harness.run_until_idle()

    assert "Approved" in approve_by_command(harness)
    assert "The last" in (read_theory_section(harness) or "")


@pytest.mark.slow
def test_thumbs_up_in_the_same_second_as_a_proposal_edit_is_ignored() -> None:
    harness = start_with_two_writers()
    harness.wait(1_000 - harness.now % 1_000 + 100)
    harness.react("anna", find_proposal_comment(harness).id, "+1")
    harness.wait(300)
    reword_proposal(harness, "tom", "Tom's words")
    harness.wait(5 * ReplicaLimits().thumbs)
    harness.run_until_idle()

    assert list_approvals(harness) == []
    assert "👍" in harness.list_reply_texts(PLAN)[-1], "nor is it worth a word"


@pytest.mark.slow
def test_thumbs_up_in_the_same_second_as_posting_approves_an_unedited_proposal() -> None:
    harness = start_with_proposal()
    store, comment = harness.world.store, find_proposal_comment(harness)
    anna = next(user.id for user in store.users.values() if user.login == "anna")
    given = Reaction(10_000_000, comment.id, anna, "+1", comment.created_at)
    harness.world.store = store.with_reaction(given)
    harness.wait(4 * ReplicaLimits().thumbs)
    harness.run_until_idle()

    assert len(list_approvals(harness)) == 1


@pytest.mark.slow
def test_thumbs_up_for_a_later_reverted_proposal_text_does_not_approve() -> None:
    harness = start_with_proposal()
    first = find_proposal_comment(harness).body
    reword_proposal(harness, "renobot", "Bot's words")
    harness.wait(2_000)
    harness.react("anna", find_proposal_comment(harness).id, "+1")
    harness.wait(2_000)
    harness.edit_comment("renobot", find_proposal_comment(harness).id, first)
    harness.wait(4 * ReplicaLimits().thumbs)
    harness.run_until_idle()

    assert list_approvals(harness) == []


@pytest.mark.slow
def test_approval_of_an_edited_proposal_replays_identically_from_the_log() -> None:
    harness = start_with_proposal()
    reword_proposal(harness, "anna", "Other words")
    harness.run_until_idle().wait(5_000)
    approve_by_command(harness)

    outcomes = {replayed.outcome for replayed in replay_decisions(harness.history.read(), harness.history.get_text)}
    assert outcomes == {ReplayOutcome.SAME}
