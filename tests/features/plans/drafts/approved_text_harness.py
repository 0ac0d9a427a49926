"""Finds, edits and approves the proposal of a draft, also while webhooks are faulty."""

from copy import replace

from bot.features.plans.drafts.approved import DraftApproved
from bot.lab.sandbox.faults import WebhookRates
from bot.lab.sandbox.model.records import Comment
from bot.orchestrator.runtime.limits import ReplicaLimits
from bot.record.payload import Decided
from tests.replica.harness import ReplicaHarness

PLAN = "WAZAA#29"
WORDS = "A theory of everything"
REFUSED = "Nothing was approved: no comment shows draft"


def find_proposal_comment(harness: ReplicaHarness) -> Comment:
    (found,) = [comment for comment in harness.list_own_comments(PLAN) if "👍 on this comment" in comment.body]
    return found


def reword_proposal(harness: ReplicaHarness, by: str, words: str) -> None:
    """Edit the proposal as the user ``by``, replacing ``WORDS`` with ``words``."""
    comment = find_proposal_comment(harness)
    harness.edit_comment(by, comment.id, comment.body.replace(WORDS, words))


def approve_by_command(harness: ReplicaHarness, by: str = "anna") -> str:
    """Comment ``/ecos approve`` on the plan, and return ecos's replies to it."""
    before = harness.list_reply_texts(PLAN)
    harness.comment(by, PLAN, "/ecos approve")
    harness.run_until_idle()
    return "\n\n".join(harness.list_reply_texts(PLAN)[len(before) :])


def approve_by_reaction(harness: ReplicaHarness, by: str = "anna") -> None:
    """React to the proposal with a thumbs-up, and wait until ecos has read the reactions."""
    harness.react(by, find_proposal_comment(harness).id, "+1")
    harness.wait(4 * ReplicaLimits().thumbs)
    harness.run_until_idle()


def list_approvals(harness: ReplicaHarness) -> list[DraftApproved]:
    decided = [payload for payload in harness.list_payloads() if isinstance(payload, Decided)]
    return [fact for decision in decided for fact in decision.facts if isinstance(fact, DraftApproved)]


LOST = {"dropped": WebhookRates(dropped=1.0), "delayed": WebhookRates(delayed=1.0)}


def set_webhook_fault(harness: ReplicaHarness, how: str | None = None) -> None:
    """Make all further webhooks "dropped" or "delayed", or deliver them normally again if ``how`` is None."""
    rates = WebhookRates() if how is None else LOST[how]
    harness.world.faults = replace(harness.world.faults, webhooks=rates)
