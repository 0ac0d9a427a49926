"""Defines the keys by which parts of the state are read and versioned, so that a decision can say what it is based on.

Two decisions conflict if and only if one changes a key that the other read. A decision may read nothing but
what its keys name.
"""

from functools import lru_cache

from bot.basics.vocabulary import IssueId, RepoId

POLICY = "policy"
"""The key of the policy and of the configuration files."""
REPOSITORIES = "repositories"
"""The key of all repositories and installations: names, visibilities, rights, and features' data without an item.

They change rarely, and every decision depends on them.
"""


def make_item_key(item: IssueId) -> str:
    """Return the key that covers an item with its statements, links, replies, maintained aspects and feature data."""
    return f"item:{item.repo}/{item.number}"


def make_new_claims_key(agent: str) -> str:
    """Return the key that each new claim of ``agent`` changes, so that its claims are decided one after another."""
    return f"new-claims:{agent}"


@lru_cache(maxsize=1024)
def parse_item_key(key: str) -> IssueId | None:
    """Return the item that an ``item:`` key names, or None for a key of another kind."""
    if not key.startswith("item:"):
        return None
    repo, _, number = key.removeprefix("item:").partition("/")
    return IssueId(RepoId(int(repo)), int(number))
