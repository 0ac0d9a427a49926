"""Builds simulated worlds that differ only in a hidden repository, to check that nothing of it leaks."""

from dataclasses import dataclass, field
from functools import cache
from types import ModuleType

import pytest

from bot.basics.vocabulary import RepoName, Visibility
from bot.config.document import Entry
from bot.config.policy import parse_policy
from bot.lab.sandbox.model.store import Store
from bot.record.policy import Policy
from tests.replica.harness import build_seeded_store

HIDDEN = RepoName("gerivdb", "Vault")


@dataclass(frozen=True)
class HiddenSetup:
    """The content and activity of the hidden repository in one simulated world."""

    exists: bool = True
    """Whether the hidden repository exists. If it does not, none of the ``doings`` happens."""
    title: str = "Secret keys"
    items: tuple[int, ...] = (7,)
    doings: tuple[str, ...] = ()
    """What is done in the hidden repository, one entry in each turn."""


@dataclass(frozen=True)
class VisibleSetup:
    """What both simulated worlds share: who can read the visible repository, who is trusted, and what is said there."""

    here: Visibility = Visibility.PUBLIC
    there: Visibility = Visibility.PRIVATE
    alias: bool = False
    hidden_master: bool = False
    namesake: bool = False
    """Whether another owner has a public repository with the name of the hidden one."""
    adopted: bool = True
    """Whether the owners have adopted ecos. If they have not, ecos only makes proposals."""
    said: tuple[tuple[str, int, str], ...] = field(default=())
    personal: bool = False
    """Whether the owner is a person, with ``trust_same_readers``. Rita never reads the hidden repository."""


@cache
def build_github_store(
    here: Visibility, there: Visibility, namesake: bool, secret: HiddenSetup, personal: bool = False
) -> Store:
    """Return the data of a simulated GitHub in which WAZAA has the visibility ``here``, and Vault has ``there``."""
    items = ", ".join(f"{{number: {number}, by: anna, title: {secret.title}}}" for number in secret.items)
    vault = f"""
    gerivdb/Vault:
      visibility: {there}
      roles: {{anna: admin, tom: triage}}
      issues: [{items}]
"""
    other = """
    partner/Vault:
      visibility: public
      roles: {anna: admin}
      issues: [{number: 7, by: anna, title: An open vault}]
"""
    return build_seeded_store(f"""
name: two worlds
ecosystem:
  app: ecos
  owners: {{gerivdb: {{{"kind: user" if personal else ""}}}, partner: {{}}}}
  users: {{anna: {{}}, tom: {{}}, rita: {{}}, uma: {{}}}}
  repositories:
    gerivdb/WAZAA:
      visibility: {here}
      roles: {{anna: admin, tom: triage, rita: read}}
      issues:
        - {{number: 7, by: anna, title: A seventh}}
        - {{number: 29, by: anna, title: The plan}}
        - {{number: 30, by: tom, title: A chore}}
    gerivdb/Friend:
      visibility: private
      roles: {{anna: admin, tom: triage}}
      issues: [{{number: 1, by: anna, title: A friend}}]
{vault if secret.exists else ""}{other if namesake else ""}
acts: [{{at: 2026-03-02T09:00:00Z, by: anna, comment: "WAZAA#29", body: never played}}]
expect: []
""")


def build_visible_setup_policy(opened: VisibleSetup) -> Policy:
    """Return the policy of ecos that the setup ``opened`` describes."""
    return parse_policy(
        Entry(
            {
                "owners": ["gerivdb", "partner"],
                "adopted": ["gerivdb", "partner"] if opened.adopted else [],
                "repositories": {"gerivdb/Vault": ["vlt"]} if opened.alias else {},
                "master_issues": ["gerivdb/WAZAA#29", "gerivdb/WAZAA#30"]
                + (["gerivdb/Vault#7"] if opened.hidden_master else []),
                "trust": [["gerivdb/WAZAA", "gerivdb/Friend"]],
                "trust_same_readers": opened.personal,
                "blocked_label": "blocked",
            },
            "two worlds",
        )
    )


def disable_visibility_checks(module: ModuleType, monkeypatch: pytest.MonkeyPatch) -> None:
    """Patch the visibility checks in ``module`` so that everybody may know of everything."""
    checks = {"may_readers_know", "may_readers_know_if_reachable", "may_name_repository"}
    names = vars(module).keys() & checks
    assert names, f"{module.__name__} has no visibility check"
    for name in names:
        monkeypatch.setattr(module, name, lambda *_: True)
