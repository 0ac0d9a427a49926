"""Adds, removes and lists GitHub's own sub-issues and dependencies, and the links that mirror them."""

import pytest

from bot.basics.vocabulary import Relation
from bot.lab.sandbox import acts
from bot.lab.sandbox.faults import NO_FAULTS, FaultSchedule
from bot.orchestrator.say import replies
from bot.orchestrator.say.audience import Audience
from bot.record.link import Link
from bot.record.message import LinkOriginsShown
from tests.replica.harness import ReplicaHarness, parse_issue_name
from tests.replica.virtual import SimulationSettings

PART, WAITS = "part-of", "depends-on"
PLAN, CHORE, ECO, FLUENCE = "WAZAA#29", "WAZAA#31", "ECOYSTEM#236", "FLUENCE#20"
EITHER = pytest.mark.parametrize("relation", [PART, WAITS])
WORDS = {PART: "Part of", WAITS: "Depends on"}


def start_idle_harness(course: SimulationSettings | None = None, plan: FaultSchedule = NO_FAULTS) -> ReplicaHarness:
    """Return a new harness that has finished its startup work."""
    return ReplicaHarness(course, plan).run_until_idle()


def add_native_relation(harness: ReplicaHarness, relation: str, first: str, second: str, by: str = "anna") -> None:
    """Add a sub-issue or dependency relation by hand on GitHub, and let ecos process it."""
    ref, other = parse_issue_name(first), parse_issue_name(second)
    make = acts.AddSubIssue if relation == PART else acts.Block
    harness.act(make(by, ref.repo, ref.number, other))
    settle_and_pause(harness)


def remove_native_relation(harness: ReplicaHarness, relation: str, first: str, second: str, by: str = "anna") -> None:
    """Remove a sub-issue or dependency relation by hand on GitHub, and let ecos process it."""
    ref, other = parse_issue_name(first), parse_issue_name(second)
    take = acts.RemoveSubIssue if relation == PART else acts.Unblock
    harness.act(take(by, ref.repo, ref.number, other))
    settle_and_pause(harness)


def settle_and_pause(harness: ReplicaHarness) -> None:
    """Run ecos until it is idle, and then let two seconds pass."""
    harness.run_until_idle()
    harness.wait(2_000)


def comment_and_settle(harness: ReplicaHarness, where: str, text: str, by: str = "anna") -> int:
    """Post a comment, let ecos process it, and return the comment's id."""
    comment = harness.comment(by, where, text)
    settle_and_pause(harness)
    return comment


def list_native_relations(harness: ReplicaHarness) -> set[tuple[str, str, str]]:
    """Return the sub-issue and dependency relations on GitHub, as (source, relation, target)."""
    known = harness.world.store.relations
    parts = {(child, PART, parent) for child, parent in known.parents.items()}
    waits = {(issue, WAITS, on) for issue, every in known.blockers.items() for on in every}
    return {
        (harness.format_issue_name(first), relation, harness.format_issue_name(second))
        for first, relation, second in parts | waits
    }


def link(harness: ReplicaHarness, first: str, relation: str, second: str) -> Link:
    return Link(harness.get_item_id(first), Relation(relation), harness.get_item_id(second))


def render_why_for_terminal(harness: ReplicaHarness, where: str) -> str:
    """Return the answer to ``why`` for an issue, as the operator sees it on the terminal."""
    audience = Audience(harness.state, harness.history.get_text, "")
    return replies.render_reply((LinkOriginsShown(harness.get_item_id(where)),), audience)
