"""Dependencies: an issue blocked by another. Each change sends an event for both issues, in their repositories."""

from copy import replace

from bot.basics.vocabulary import Instant
from bot.lab.sandbox.changes.change import By, Change, Effect, EffectKind, Happening
from bot.lab.sandbox.changes.tell import Ends, about_both
from bot.lab.sandbox.model.records import Issue
from bot.lab.sandbox.model.refusal import Refusal, not_found
from bot.lab.sandbox.model.store import Store

MOST_PER_RELATION = 50
"""The most blockers of an issue, and issues that one blocks.

https://github.blog/changelog/2025-08-21-dependencies-on-issues
"""


def add_blocker(store: Store, by: By, ends: tuple[Issue, Issue], now: Instant) -> Change:
    """``ends``: the blocked issue, its blocker. Raises Refusal(422) above a limit and for cycles."""
    item, blocker = ends
    _check(store, item, blocker)
    relations = store.relations.with_blocker(item.at, blocker.at)
    return _changed(replace(store, relations=relations), by, ends, now, "added")


def remove_blocker(store: Store, by: By, ends: tuple[Issue, Issue], now: Instant) -> Change:
    """Raises Refusal(404) if the one does not block the other."""
    item, blocker = ends
    if blocker.at not in store.relations.blocked_by(item.at):
        raise not_found()
    relations = store.relations.without_blocker(item.at, blocker.at)
    return _changed(replace(store, relations=relations), by, ends, now, "removed")


def _changed(store: Store, by: By, ends: tuple[Issue, Issue], now: Instant, verb: str) -> Change:
    for one in ends:
        store = store.with_issue(replace(one, updated_at=max(one.updated_at, now)))
    item, blocker = (store.issues[one.at] for one in ends)
    shown = Ends("issue_dependencies", {"blocked_issue": item, "blocking_issue": blocker})
    heard = ((item, f"blocked_by_{verb}"), (blocker, f"blocking_{verb}"))
    happenings: tuple[Happening, ...] = ()
    for place, action in heard:
        happenings += about_both(store, shown, place, action, by.user)
    kind: EffectKind = "blocker-added" if verb == "added" else "blocker-removed"
    content, login = f"{blocker.at.repo}#{blocker.at.number}", store.users[by.user].login
    effect = Effect(kind, item.id, item.at.repo, item.at.number, content, login)
    return Change(store, effect, happenings)


def _check(store: Store, item: Issue, blocker: Issue) -> None:
    known = store.relations
    if item.at == blocker.at or known.waits_for(blocker.at, item.at):
        raise Refusal(422, "Validation failed: an issue cannot wait for itself")
    if blocker.at in known.blocked_by(item.at):
        raise Refusal(422, "Validation failed: Target issue has already been taken")
    for edges in (known.blocked_by(item.at), known.blocking(blocker.at)):
        if len(edges) >= MOST_PER_RELATION:
            raise Refusal(422, f"Validation failed: no more than {MOST_PER_RELATION} of a relation")
