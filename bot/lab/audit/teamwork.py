"""Checks that a team did nothing twice and forgot nothing, from the sandbox and what agents were told; not the log."""

from collections import Counter
from collections.abc import Collection, Iterator, Sequence
from dataclasses import dataclass

from bot.api.arguments import Arguments, JsonObject
from bot.basics.vocabulary import IssueId, IssueRef, RepoName
from bot.lab.sandbox.journal import Acted, Requested
from bot.lab.sandbox.model.records import Issue
from bot.lab.sandbox.model.store import Store
from bot.lab.sandbox.world import World
from bot.runner_api import agent_tools as tools

LABEL = "claimed"


@dataclass(frozen=True, slots=True)
class Answer:
    """``store`` and ``position``: the sandbox and the length of its journal when ``agent`` asked."""

    agent: str
    asked: Arguments
    result: JsonObject
    store: Store
    position: int


def ref_named(name: str) -> IssueRef:
    """``name`` is ``owner/repo#12``."""
    repo, _, number = name.partition("#")
    return IssueRef(RepoName(*repo.split("/")), int(number))


def issue_named(store: Store, name: str) -> Issue:
    ref = ref_named(name)
    return store.issues[IssueId(store.names[ref.repo.casefold()], ref.number)]


def audit_team(world: World, plan: str, answers: Sequence[Answer], visitors: Collection[str] = ()) -> tuple[str, ...]:
    """A sentence for each failure. The issues of ``visitors`` may stay open, and so may those that wait for them."""
    store, failures = world.store, list[str]()
    whole = issue_named(store, plan)
    parts = store.relations.sub_issues(whole.at)
    for item in (store.issues[one] for one in parts):
        name = f"{store.full_name(store.repositories[item.at.repo])}#{item.at.number}"
        accepted = [one for one in answers if one.result["ok"] and one.result.get("item") == name]
        failures += _claims(world, name, accepted)
        failures += _notes(name, accepted)
        kinds = Counter(kind for kind, _ in _changes(world, item, slice(None)))
        dones = sum(isinstance(one.asked, tools.Done) for one in accepted)
        if max(dones, kinds["issue-closed"]) > 1 + kinds["issue-reopened"]:
            failures.append(f"twice: {name} was finished more than once")
        if whole.open and item.open and name not in visitors and not _is_blocked(store, item):
            failures.append(f"forgotten: {name} is still open")
        if not item.open and _is_labelled(store, item):
            failures.append(f"forgotten: {name} is closed and still has the label {LABEL}")
    return tuple(failures) if parts else (f"{plan} has no sub-issues",)


def _claims(world: World, name: str, accepted: Sequence[Answer]) -> Iterator[str]:
    """An agent gets only what GitHub shows as free, and only the last one to get it may finish it."""
    last: Answer | None = None
    for one in accepted:
        if isinstance(one.asked, tools.Next | tools.Claim):
            item = issue_named(one.store, name)
            if not item.open or item.assignees or _is_labelled(one.store, item):
                yield f"twice: {one.agent} got {name}, which was taken or closed"
            if _is_blocked(one.store, item):
                yield f"{one.agent} got {name}, which was blocked"
            between = slice(last.position if last else 0, one.position)
            if last and ("label-removed", LABEL) not in _changes(world, item, between):
                yield f"twice: {last.agent} and {one.agent} held {name} at once"
            last = one
        elif isinstance(one.asked, tools.Done):
            valid = last.result["token"] if last else None
            if one.asked.token != valid:
                yield f"twice: {one.agent} finished {name} without holding it"


def _notes(name: str, accepted: Sequence[Answer]) -> Iterator[str]:
    left = set[str]()
    for one in accepted:
        if isinstance(one.asked, tools.Note):
            left.add(one.asked.text)
        elif "notes" in one.result and left - {note["text"] for note in one.result["notes"]}:
            yield f"forgotten: {one.agent} did not get the notes of {name}"


def _changes(world: World, item: Issue, part: slice) -> Iterator[tuple[str, str]]:
    for entry in world.journal[part]:
        effect = entry.effect if isinstance(entry, Acted | Requested) else None
        if effect and (effect.repo, effect.number) == (item.at.repo, item.at.number):
            yield effect.kind, effect.content


def _is_blocked(store: Store, item: Issue) -> bool:
    awaited = (*store.relations.blocked_by(item.at), *store.relations.sub_issues(item.at))
    return any(store.issues[one].open for one in awaited)


def _is_labelled(store: Store, item: Issue) -> bool:
    return any(store.labels[one].name == LABEL for one in item.labels)
