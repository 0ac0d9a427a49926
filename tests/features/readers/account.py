"""One person's private repositories, with a plan that spans them."""

from typing import Any

from bot.cli.checkup.hidden_links import list_privacy_warnings
from bot.config.document import Entry
from bot.config.policy import parse_policy
from bot.lab.sandbox import acts
from bot.lab.sandbox.model.store import Store
from bot.record.policy import Policy
from bot.vocabulary import Permission, RepoName
from tests.replica.harness import ReplicaHarness, seeded_store

PLAN = "noor/core#1"
TITLE = "Reminder screen"
"""Of the plan's piece in the other repository."""
NOTICED = 90_000
"""Milliseconds after which ecos has read each list again."""


def build_store(kind: str = "user", more: int = 0, piece: str = "app#1") -> Store:
    """Build the account, with ``more`` empty repositories. The plan calls its other piece ``piece``."""
    empty = "".join(f"    noor/empty{n}: {{visibility: private}}\n" for n in range(more))
    return seeded_store(f"""
name: private
ecosystem:
  app: ecos
  owners: {{noor: {{kind: {kind}}}, sami: {{kind: user}}}}
  users: {{anna: {{}}, tom: {{}}, rita: {{}}}}
  repositories:
    noor/core:
      visibility: private
      roles: {{anna: admin}}
      issues:
        - {{number: 1, by: {"noor" if kind == "user" else "anna"}, title: Reminders, body: "- [ ] #2\\n- [ ] {piece}"}}
        - {{number: 2, by: anna, title: Store intervals}}
    noor/app:
      visibility: private
      roles: {{anna: admin}}
      issues: [{{number: 1, by: anna, title: {TITLE}, body: "Blocked by core#2"}}]
{empty}
acts: [{{at: 2026-03-02T09:00:00Z, by: anna, comment: "core#1", body: never played}}]
expect: []
""")


def build_policy(**changes: Any) -> Policy:
    keys = {
        "owners": ["noor", "sami"],
        "adopted": ["noor"],
        "master_issues": [PLAN],
        "trust_same_readers": True,
    }
    return parse_policy(Entry(keys | changes, "private"))


def set_access(harness: ReplicaHarness, login: str, repo: str, *, reads: bool = True) -> None:
    role = Permission.WRITE if reads else Permission.NONE
    harness.act(acts.SetRole("noor", RepoName("noor", repo), login, role))


def names_piece(harness: ReplicaHarness) -> bool:
    """Whether a comment of ecos on the plan shows the piece in the other repository."""
    return any(TITLE in comment.body for comment in harness.own_comments(PLAN))


def list_warnings(harness: ReplicaHarness) -> list[str]:
    return list_privacy_warnings(harness.state, harness.history.get_text)
