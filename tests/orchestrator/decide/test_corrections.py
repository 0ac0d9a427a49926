"""When a mistyped command is corrected or deleted, ecos deletes its error reply and nothing else."""

import pytest

from bot.lab.sandbox import acts
from bot.lab.sandbox.journal import Requested
from bot.state.fold.facts import MAX_MISTAKEN_COMMENTS
from tests.replica.harness import ReplicaHarness

pytestmark = pytest.mark.slow


@pytest.fixture
def harness() -> ReplicaHarness:
    made = ReplicaHarness()
    made.run_until_idle()
    return made


def deleted(harness: ReplicaHarness) -> int:
    """How many comments ecos asked GitHub to delete."""
    return sum(
        isinstance(entry, Requested) and entry.method == "DELETE" and "/reactions" not in entry.path
        for entry in harness.world.journal
    )


@pytest.mark.parametrize("wait", [100, 300, 600, 2_000])
def test_fixing_mistyped_command_leaves_no_error_reply_regardless_of_timing(harness: ReplicaHarness, wait: int) -> None:
    typo = harness.comment("tom", "WAZAA#31", "/ecos stauts")
    harness.wait(wait)
    harness.edit_comment("tom", typo, "/ecos status")
    harness.run_until_idle()

    (answer,) = harness.list_reply_texts("WAZAA#31")
    assert "is **open**" in answer
    assert harness.list_own_reactions(typo) == ["eyes", "rocket"]


def test_deleting_mistyped_commands_removes_each_error_reply_with_one_request(harness: ReplicaHarness) -> None:
    typos = [harness.comment("tom", "WAZAA#31", f"/ecos stauts {nth}") for nth in range(10)]
    harness.run_until_idle()
    for typo in typos:
        harness.act(acts.DeleteComment("tom", typo))
    harness.run_until_idle()

    assert harness.list_reply_texts("WAZAA#31") == []
    assert deleted(harness) == 10


@pytest.mark.long
def test_error_reply_is_kept_when_its_command_drops_out_of_the_tracked_mistakes() -> None:
    harness = ReplicaHarness()
    harness.run_until_idle()
    for nth in range(MAX_MISTAKEN_COMMENTS + 2):
        harness.comment("tom", "WAZAA#31", f"/ecos stauts {nth}")
        harness.run_until_idle()
        harness.wait(4 * 60_000)

    assert len(harness.list_reply_texts("WAZAA#31")) == MAX_MISTAKEN_COMMENTS + 2


def test_typo_fix_delivered_before_original_comment_leaves_no_error_reply(harness: ReplicaHarness) -> None:
    typo = harness.comment("tom", "WAZAA#31", "/ecos stauts")
    harness.edit_comment("tom", typo, "/ecos status")
    made, edited = harness.world.due_webhooks(harness.now)
    harness._undelivered_webhooks += [edited, made]
    harness.run_until_idle()

    assert len(harness.list_reply_texts("WAZAA#31")) == 1
    assert harness.list_own_reactions(typo) == ["eyes", "rocket"]
