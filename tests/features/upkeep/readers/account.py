"""Test data and helpers for an account with private repositories and a plan that spans two of them."""

from typing import Any

from bot.basics.vocabulary import Permission, RepoName
from bot.cli.checkup.hidden_links import list_privacy_warnings
from bot.config.document import Entry
from bot.config.policy import parse_policy
from bot.lab.sandbox import acts
from bot.lab.sandbox.model.store import Store
from bot.record.policy import Policy
from tests.replica.harness import ReplicaHarness, build_seeded_store

PLAN = "noor/core#1"
TITLE = "Reminder screen"
"""The title of the plan's issue in the other repository, ``noor/app``."""
COLLABORATOR_REFRESH_MS = 90_000
"""The time after which ecos has read each repository's list of collaborators again."""


def build_store(kind: str = "user", more: int = 0, piece: str = "app#1") -> Store:
    """Build the sandbox's data for the account ``noor``, with ``more`` additional empty repositories.

    ``piece`` is the reference by which the plan names its issue in the other repository.
    """
    empty = "".join(f"    noor/empty{n}: {{visibility: private}}\n" for n in range(more))
    return build_seeded_store(f"""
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
    """Build a policy that tracks ``PLAN`` and trusts repositories with the same readers, with ``changes`` applied."""
    keys = {"owners": ["noor", "sami"], "adopted": ["noor"], "master_issues": [PLAN], "trust_same_readers": True}
    return parse_policy(Entry(keys | changes, "private"))


def set_access(harness: ReplicaHarness, login: str, repo: str, *, reads: bool = True) -> None:
    """Give ``login`` write access to Noor's repository ``repo``, or remove the access if ``reads`` is false."""
    role = Permission.WRITE if reads else Permission.NONE
    harness.act(acts.SetRole("noor", RepoName("noor", repo), login, role))


def shows_other_repository_title(harness: ReplicaHarness) -> bool:
    """Return whether a comment of ecos on the plan shows the title of the issue in the other repository."""
    return any(TITLE in comment.body for comment in harness.list_own_comments(PLAN))


def list_warnings(harness: ReplicaHarness) -> list[str]:
    """Return the privacy warnings for the harness's current state."""
    return list_privacy_warnings(harness.state, harness.history.get_text)
