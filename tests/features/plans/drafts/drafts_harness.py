"""Starts a harness with a plan or a proposal, and reads proposals, sections and the endings of drafts."""

from bot.features.plans.drafts.facts import DraftEnded, DraftEndReason, DraftTextRecorded
from bot.record.payload import Decided
from bot.record.policy import Policy
from bot.text.section import find_section
from tests.replica.harness import ReplicaHarness
from tests.replica.harness import build_test_policy as parsed
from tests.replica.virtual import SimulationSettings

PLAN = """The plan of all.

## Network
- [ ] Protocols between the agents (FLUENCE#20)
- [x] CI/CD automation (DevTools#162)
- [ ] A theory of everything
"""
DOCS = "/ecos docs --link-theory"
PROPOSAL = "<!-- ecos:section draft "
POLICY = parsed()


def start_with_plan(course: SimulationSettings | None = None, policy: Policy = POLICY) -> ReplicaHarness:
    """Return a harness in which WAZAA#29 holds ``PLAN`` and has two linked parts."""
    harness = ReplicaHarness(course, policy=policy)
    harness.edit_body("anna", "WAZAA#29", PLAN)
    harness.comment("anna", "FLUENCE#20", "Part of WAZAA#29")
    harness.comment("anna", "DevTools#162", "Part of WAZAA#29")
    harness.run_until_idle()
    return harness


def list_plan_proposals(harness: ReplicaHarness) -> list[str]:
    """Return the texts of the proposals that ecos has posted on the plan."""
    return [reply for reply in harness.list_reply_texts("WAZAA#29") if PROPOSAL in reply]


def read_theory_section(harness: ReplicaHarness) -> str | None:
    """Return the content of the plan's ``link-theory`` section, or None if there is none."""
    found = find_section(harness.get_body("WAZAA#29"), "link-theory")
    return found.content if found else None


def start_with_proposal(command: str = DOCS, course: SimulationSettings | None = None) -> ReplicaHarness:
    """Return a harness in which ``command`` has produced exactly one proposal on the plan."""
    harness = start_with_plan(course)
    harness.comment("anna", "WAZAA#29", command)
    harness.run_until_idle()
    assert len(list_plan_proposals(harness)) == 1
    return harness


def list_draft_endings(harness: ReplicaHarness) -> list[DraftEndReason]:
    """Return how each finished draft ended, in the order of the log."""
    decided = [payload for payload in harness.list_payloads() if isinstance(payload, Decided)]
    return [fact.ending for decision in decided for fact in decision.facts if isinstance(fact, DraftEnded)]


def count_written_drafts(harness: ReplicaHarness) -> int:
    """Return how many drafts have got a text, including automatic updates."""
    decided = [payload for payload in harness.list_payloads() if isinstance(payload, Decided)]
    return sum(isinstance(fact, DraftTextRecorded) for decision in decided for fact in decision.facts)
