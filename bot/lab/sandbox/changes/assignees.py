"""Assignees of issues and pull requests."""

from collections.abc import Iterable
from copy import replace

from bot.basics.vocabulary import Instant, UserId
from bot.lab.sandbox.changes.change import By, Change, Effect, EffectKind, Happening
from bot.lab.sandbox.changes.tell import about_item
from bot.lab.sandbox.model.records import Issue, Repository, User
from bot.lab.sandbox.model.rights import association
from bot.lab.sandbox.model.store import Store
from bot.lab.sandbox.shapes.user import simple_user

MOST = 10
"""GitHub assigns an issue to at most ten people."""


def assignable(store: Store, repo: Repository) -> list[User]:
    """The people with a role in the repository: to be able to read it because it is public does not count."""
    people = (one for one in store.users.values() if one.kind != "Organization")
    able = [one for one in people if association(store, one, repo) != "NONE"]
    return sorted(able, key=lambda one: one.id)


def set_assignees(store: Store, by: By, item: Issue, now: Instant, people: Iterable[UserId]) -> Change:
    """Those above the limit are left out, as on GitHub. Each person who is new or gone sends an event."""
    after = tuple(dict.fromkeys(people))[:MOST]
    lost = [one for one in item.assignees if one not in after]
    new = [one for one in after if one not in item.assignees]
    kind: EffectKind = "unassigned" if lost else "assigned"
    names, login = (store.users[one].login for one in lost or new), store.users[by.user].login
    effect = Effect(kind, item.id, item.at.repo, item.at.number, ", ".join(names), login)
    if not lost and not new:
        return Change(store, effect)
    item = replace(item, assignees=after, updated_at=now)
    store = store.with_issue(item)
    happenings: list[Happening] = []
    for action, changed in (("unassigned", lost), ("assigned", new)):
        for one in changed:
            shown = {"assignee": simple_user(store, store.users[one])}
            happenings.extend(about_item(store, item, action, by.user, shown))
    return Change(store, effect, tuple(happenings))
