"""Closing by keyword: what a pull request closes when it is merged into the default branch."""

import re
from collections.abc import Iterator

from bot.lab.sandbox import acts
from bot.lab.sandbox.changes.change import By, Happening
from bot.lab.sandbox.changes.issues import close_item
from bot.lab.sandbox.markup import prose
from bot.lab.sandbox.permits import allow
from bot.lab.sandbox.records import Issue, Stamp
from bot.lab.sandbox.refusal import Refusal
from bot.lab.sandbox.store import Store
from bot.vocabulary import IssueId, RepoId, RepoName, UserId

_KEYWORD = r"\b(?:close[sd]?|fix(?:e[sd])?|resolve[sd]?):?[ \t]+"
_REPO = r"([\w-]+/[\w.-]+)"


def close_named(store: Store, stamp: Stamp, pull: Issue) -> tuple[Store, tuple[Happening, ...]]:
    """Closes what the description names. A pull request that it names is closed too, as on GitHub."""
    told: tuple[Happening, ...] = ()
    for at in tuple(named_to_close(store, pull.at.repo, pull.body or "")):
        item = store.issues.get(at)
        if item is not None and (at.repo == pull.at.repo or _may_close(store, stamp.by, item)):
            made = close_item(store, By(stamp.by), item, stamp.at, "completed")
            store, told = made.store, told + made.happened
    return store, told


def named_to_close(store: Store, here: RepoId, text: str) -> Iterator[IssueId]:
    """The items with a keyword right before them: ``#5``, ``GH-5``, ``owner/name#5`` or an address."""
    address = rf"{re.escape(store.links.web)}/{_REPO}/(?:issues|pull)/"
    pattern = rf"{_KEYWORD}(?:GH-|{_REPO}?#|{address})([0-9]{{1,18}})\b"
    for short, long, number in re.findall(pattern, prose(text), re.IGNORECASE):
        if not (name := short or long):
            yield IssueId(here, int(number))
        elif repo := store.repository_named(RepoName(*name.split("/"))):
            yield IssueId(repo.id, int(number))


def _may_close(store: Store, user: UserId, item: Issue) -> bool:
    repo = store.repositories[item.at.repo]
    try:
        allow(store, store.users[user], repo, acts.CloseIssue, item.author == user)
    except Refusal:
        return False
    return True
