"""An item's timeline. It has only ``cross-referenced`` events, which are computed from the current texts."""

import re
from collections.abc import Iterator

from bot.lab.sandbox.call import Call, Outcome, can_see
from bot.lab.sandbox.markup import addresses
from bot.lab.sandbox.model.records import Comment, Issue
from bot.lab.sandbox.model.store import Store
from bot.lab.sandbox.paging import paged
from bot.lab.sandbox.shapes.issue import issue
from bot.lab.sandbox.shapes.json import Json
from bot.lab.sandbox.shapes.repository import repository
from bot.lab.sandbox.shapes.timestamps import iso
from bot.lab.sandbox.shapes.user import simple_user
from bot.vocabulary import IssueId, RepoName


def list_timeline(call: Call) -> Outcome:
    """One event for each other item that mentions this one and that the caller can see, the oldest first."""
    store, target = call.listed, call.issue().at
    found: list[tuple[Issue, Issue | Comment]] = []
    for source in store.issues.values():
        if source.at != target and can_see(store, call.caller, store.repositories[source.at.repo]):
            texts: list[Issue | Comment] = [source, *store.comments_on(source.at)]
            mentions = [one for one in texts if _mentions(store, source, one.body or "", target)]
            found += [(source, first) for first in mentions[:1]]
    found.sort(key=lambda pair: (pair[1].created_at, pair[0].id))
    return paged(call, found, lambda pair: _event(store, *pair))


def _mentions(store: Store, source: Issue, text: str, target: IssueId) -> bool:
    return str(target.number) in text and target in _named(store, source, text)


def _named(store: Store, source: Issue, text: str) -> Iterator[IssueId]:
    """GitHub links ``#1``, ``owner/name#1`` and addresses, but not ``name#1``."""
    web, here = store.links.web, store.full_name(store.repositories[source.at.repo])

    def page(owner: str | None, name: str | None, number: int) -> str | None:
        if name and not owner:
            return None
        return f"{web}/{owner or here.owner}/{name or here.name}/issues/{number}"

    item = re.compile(re.escape(web) + r"/([^/]+)/([^/]+)/(?:issues|pull)/([0-9]{1,18})\b")
    for address in addresses(text, page):
        found = item.match(address)
        if found and (repo := store.repository_named(RepoName(found[1], found[2]))):
            yield IssueId(repo.id, int(found[3]))


def _event(store: Store, source: Issue, text: Issue | Comment) -> Json:
    home = repository(store, store.repositories[source.at.repo])
    return {
        "event": "cross-referenced",
        "actor": simple_user(store, store.users[text.author]),
        "created_at": iso(text.created_at),
        "updated_at": iso(text.created_at),
        "source": {"type": "issue", "issue": issue(store, source) | {"repository": home}},
    }
