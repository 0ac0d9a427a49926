"""Two master issues that refer to each other, and helpers that await and approve their sections of updates."""

from typing import Any

from bot.basics.vocabulary import HOUR
from bot.lab.sandbox import acts
from bot.text.section import find_section
from tests.replica.harness import ReplicaHarness, build_test_policy, parse_issue_name
from tests.replica.virtual import SimulationSettings

HERE, THERE = "WAZAA#29", "FLUENCE#20"
MASTERS = [f"gerivdb/{issue}" for issue in (HERE, THERE, "DevTools#162", "Extension#1", "ECOYSTEM#236", "Vault#7")]
PLAN = """Uses: FLUENCE#20 (ask @anna)

Depends on DevTools#162

- [ ] Load testing of agents
"""


def wait_for_updates(harness: ReplicaHarness) -> None:
    """Let five minutes pass, so that ecos proposes any pending update."""
    harness.wait(HOUR // 12).run_until_idle()


def start_with_linked_plans(
    plan: str = PLAN, course: SimulationSettings | None = None, **settings: Any
) -> ReplicaHarness:
    """Return a harness in which the master issues ``HERE`` and ``THERE`` refer to each other."""
    harness = ReplicaHarness(course, policy=build_test_policy(master_issues=MASTERS, **settings))
    harness.edit_body("anna", HERE, plan)
    harness.edit_body("anna", THERE, "Feeds: WAZAA#29")
    harness.run_until_idle().wait(2_000)
    return harness


def close(harness: ReplicaHarness, where: str = THERE) -> ReplicaHarness:
    harness.act(acts.CloseIssue("anna", parse_issue_name(where).repo, parse_issue_name(where).number))
    return harness


def say(harness: ReplicaHarness, text: str, where: str = HERE) -> None:
    harness.comment("anna", where, text)
    wait_for_updates(harness)


def open_part_issue(harness: ReplicaHarness, title: str, of: str = THERE, repo: str = "FLUENCE") -> str:
    """Open an issue that is part of the plan ``of``, and return its reference."""
    opened = harness.create_issue("anna", repo, title, f"Part of {of}")
    wait_for_updates(harness)
    return opened


def wait_for_proposals(harness: ReplicaHarness, where: str = HERE) -> list[str]:
    """Wait for pending updates, and return the proposals on ``where`` without Markdown escapes."""
    wait_for_updates(harness)
    return [reply.replace("\\", "") for reply in harness.list_reply_texts(where) if "ecos:section draft" in reply]


def approve_and_read_section(harness: ReplicaHarness, purpose: str = "updates") -> str:
    """Approve the newest proposal on ``HERE``, and return the section for ``purpose`` without Markdown escapes."""
    wait_for_updates(harness)
    say(harness, "/ecos approve")
    found = find_section(harness.get_body(HERE), purpose)
    assert found is not None
    return found.content.replace("\\", "").replace("<!-- -->", "")
