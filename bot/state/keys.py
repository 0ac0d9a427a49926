"""The keys by which parts of the state are read and versioned, so that a decision can say what it is based on.

Two decisions conflict iff one changes a key that the other read. A decision may read nothing else.
"""

from functools import lru_cache

from bot.vocabulary import IssueId, RepoId

POLICY = "policy"
REPOSITORIES = "repositories"
"""The key of all repositories and installations: names, visibilities, rights, and features' data without an item.

They change rarely, and every decision depends on them.
"""


def item_key(item: IssueId) -> str:
    """The key of an item with its statements, links, replies, kept aspects, and the data of features."""
    return f"item:{item.repo}/{item.number}"


@lru_cache(maxsize=1024)
def parse_item_key(key: str) -> IssueId | None:
    """The item of an ``item:`` key, ``None`` for keys of another kind."""
    if not key.startswith("item:"):
        return None
    repo, _, number = key.removeprefix("item:").partition("/")
    return IssueId(RepoId(int(repo)), int(number))
