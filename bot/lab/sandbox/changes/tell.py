"""Creates events about a repository and the items in it."""

from collections.abc import Mapping
from copy import replace
from dataclasses import dataclass

from bot.basics.vocabulary import ItemKind, UserId
from bot.lab.sandbox.changes.change import Happening
from bot.lab.sandbox.model.records import Issue, Repository
from bot.lab.sandbox.model.store import Store
from bot.lab.sandbox.shapes.issue import issue
from bot.lab.sandbox.shapes.json import Json
from bot.lab.sandbox.shapes.pull import pull_request
from bot.lab.sandbox.shapes.relation import shown_together
from bot.lab.sandbox.shapes.repository import repository


def about(
    store: Store, repo: Repository, event: tuple[str, str | None], sender: UserId, payload: Json
) -> tuple[Happening, ...]:
    """One event in ``repo``. The App does not hear it if it is not installed there, or is suspended."""
    found = store.installation_for(repo)
    if found is None or found.suspended is not None:
        return (Happening(*event, sender, payload, repo_id=repo.id, heard=False),)
    return (Happening(*event, sender, payload, repository(store, repo), repo.id, found.id),)


def about_item(
    store: Store, item: Issue, action: str, sender: UserId, extra: Json | None = None
) -> tuple[Happening, ...]:
    """An event ``issues`` or ``pull_request``, depending on the item."""
    repo = store.repositories[item.at.repo]
    if item.kind is ItemKind.PULL_REQUEST:
        payload = {"number": item.at.number, "pull_request": pull_request(store, item)}
        return about(store, repo, ("pull_request", action), sender, payload | (extra or {}))
    payload = {"issue": issue(store, item)}
    return about(store, repo, ("issues", action), sender, payload | (extra or {}))


@dataclass(frozen=True, slots=True)
class Ends:
    """Both ends of a relation by the names they have in the payloads of its ``event``."""

    event: str
    named: Mapping[str, Issue]


def about_both(store: Store, ends: Ends, here: Issue, action: str, sender: UserId) -> tuple[Happening, ...]:
    """The event about a relation at one of its ends, in the repository of ``here``.

    It has the other end with its repository, unless this installation must not see that.
    """
    repo = store.repositories[here.at.repo]
    payload: Json = {}
    for name, item in ends.named.items():
        home = store.repositories[item.at.repo]
        if item is not here and not shown_together(store, repo, home):
            continue
        payload |= {f"{name}_id": item.id, name: issue(store, item)}
        if item is not here:
            payload[f"{name}_repo"] = repository(store, home)
    (there,) = (item.at for item in ends.named.values() if item is not here)
    (happening,) = about(store, repo, (ends.event, action), sender, payload)
    return (replace(happening, ends=(here.at, there)),)
