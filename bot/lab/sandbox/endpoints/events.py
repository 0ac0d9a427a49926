"""The events of a repository's issues and pull requests."""

from functools import partial

from bot.lab.sandbox.call import Call, Outcome, can_see
from bot.lab.sandbox.model.history import IssueEvent
from bot.lab.sandbox.paging import paged
from bot.lab.sandbox.shapes.issue import issue
from bot.lab.sandbox.shapes.json import Json
from bot.lab.sandbox.shapes.repository import api_url, repository
from bot.lab.sandbox.shapes.timestamps import iso
from bot.lab.sandbox.shapes.user import node_id, simple_user


def list_events(call: Call) -> Outcome:
    """Newest first."""
    store = call.listed
    events = [event for event in store.history.events.get(call.repo.id, ()) if event.on in store.issues]
    return paged(
        call, events[::-1], lambda event: _event(call, event) | {"issue": issue(store, store.issues[event.on])}
    )


def list_of_issue(call: Call) -> Outcome:
    """Oldest first."""
    item, events = call.issue().at, call.listed.history.events.get(call.repo.id, ())
    return paged(call, [event for event in events if event.on == item], partial(_event, call))


def _event(call: Call, event: IssueEvent) -> Json:
    store = call.listed
    actor = simple_user(store, store.users[event.made.by])
    shown: Json = {
        "id": event.id,
        "node_id": node_id("IE", event.id),
        "url": f"{api_url(store, call.repo)}/issues/events/{event.id}",
        "actor": actor,
        "event": event.name,
        "commit_id": None,
        "commit_url": None,
        "created_at": iso(event.made.at),
        "performed_via_github_app": None,
    }
    if event.label is not None:
        shown["label"] = {"name": event.label, "color": "ededed"}
    if event.assignee is not None:
        shown |= {"assignee": simple_user(store, store.users[event.assignee]), "assigner": actor}
    if event.titles is not None:
        shown["rename"] = {"from": event.titles[0], "to": event.titles[1]}
    if event.other is not None:
        shown[event.name.rpartition("_")[0]] = _reference(call, event)
    return shown


def _reference(call: Call, event: IssueEvent) -> Json | None:
    """``None`` for an issue that is gone, or hidden from the caller."""
    store = call.listed
    other = store.issues.get(event.other) if event.other else None
    home = store.repositories.get(other.at.repo) if other else None
    if other is None or home is None or not can_see(store, call.caller, home):
        return None
    return {
        "number": other.at.number,
        "title": other.title,
        "state": "open" if other.open else "closed",
        "repository": repository(store, home),
        "issue_type": None,
    }
