"""Adds what has happened to the history, whether or not an App hears of it."""

from bot.basics.record import replace
from bot.basics.vocabulary import Instant, IssueId
from bot.lab.sandbox.changes.change import Happening
from bot.lab.sandbox.model.history import BranchMove, IssueEvent
from bot.lab.sandbox.model.records import Stamp
from bot.lab.sandbox.model.store import Store
from bot.lab.sandbox.shapes.commit import NO_COMMIT
from bot.lab.sandbox.shapes.json import Json

_LISTED = (
    "closed",
    "reopened",
    "labeled",
    "unlabeled",
    "assigned",
    "unassigned",
    "ready_for_review",
    "locked",
    "unlocked",
)


def remember(store: Store, happening: Happening, now: Instant) -> Store:
    repo, payload, history = happening.repo_id, happening.payload, store.history
    if repo is None:
        return store
    made, item = Stamp(happening.sender, now), payload.get("issue") or payload.get("pull_request")
    if happening.event == "push" or happening.action == "synchronize":
        history = replace(history, pushed=history.pushed.set(repo, now))
    elif happening.action == "edited" and "body" in payload.get("changes", ()):
        text = payload.get("comment") or payload.get("review") or item or {}
        node = text["node_id"].replace("PR_", "I_")
        history = replace(history, edits=history.edits.set(node, made))
    if move := _find_move(happening, history.moves.get(repo, ()), made):
        history = replace(history, moves=history.moves.set(repo, (*history.moves.get(repo, ()), move)))
    if (event := _event(happening, item, made, history.last_event + 1)) is not None:
        events = history.events.set(repo, (*history.events.get(repo, ()), event))
        history = replace(history, events=events, last_event=event.id)
    return store if history is store.history else replace(store, history=history)


def _find_move(happening: Happening, earlier: tuple[BranchMove, ...], made: Stamp) -> BranchMove | None:
    """Return the move of a branch that a push has made, or a person who opens a pull request with a new branch."""
    payload = happening.payload
    if happening.event == "push":
        return BranchMove(payload["ref"], payload["before"], payload["after"], payload["forced"], made)
    if (happening.event, happening.action) != ("pull_request", "opened"):
        return None
    head = payload["pull_request"]["head"]
    ref = f"refs/heads/{head['ref']}"
    is_in_fork = (head["repo"] or {}).get("id") != happening.repo_id
    if is_in_fork or any((move.ref, move.after) == (ref, head["sha"]) for move in earlier):
        return None
    return BranchMove(ref, NO_COMMIT, head["sha"], False, made)


def _event(happening: Happening, item: Json | None, made: Stamp, id_: int) -> IssueEvent | None:
    action, payload = happening.action or "", happening.payload
    if happening.ends is not None:
        return IssueEvent(id_, happening.ends[0], action, made, other=happening.ends[1])
    if item is None or happening.repo_id is None:
        return None
    on = IssueId(happening.repo_id, item["number"])
    if action == "opened" and "old_repository" in payload.get("changes", ()):
        return IssueEvent(id_, on, "transferred", made)
    if action == "edited" and (title := payload.get("changes", {}).get("title")):
        return IssueEvent(id_, on, "renamed", made, titles=(title["from"], item["title"]))
    if action == "edited" and "base" in payload.get("changes", ()):
        return IssueEvent(id_, on, "base_ref_changed", made)
    if action not in _LISTED:
        return None
    label, assignee = payload.get("label", {}), payload.get("assignee", {})
    return IssueEvent(id_, on, action, made, label.get("name"), assignee.get("id"))
