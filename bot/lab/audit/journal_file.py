"""The auditor's reader of the sandbox's journal: which events the App got, and what it wrote.

With a user's token, "the App" is whatever calls the API in that user's name. What the user does as a person is an act.
"""

import json
import re
from collections import Counter
from collections.abc import Iterator
from dataclasses import dataclass, field
from pathlib import Path

from bot.lab.audit.ledger_file import Json
from bot.lab.audit.logbook import Place

Target = tuple[Place, int | None]
"""What a reaction belongs to: an item, or one comment on it."""

Native = tuple[str, Place, Place]
_RELATIONS = {"sub-issue": "sub-issue", "blocker": "blocked-by"}
_AGENT_MARK = "<!-- ecos-run:agent "
_ESCAPE = re.compile(r"\\([!-/:-@\[-`{-~])")
_MARKER = re.compile(r"<!-- ecos:(reply|links v1|run v1) ([0-9a-f]+) -->")
_SEAL = re.compile(r"(?:\n\n(?:<sub>[^\n]*</sub> )?<!-- ecos:(?:by|writer) [0-9a-f ]+ -->)+$")
"""What ecos adds after its marker: which installation wrote the text, and the seal for a user's token."""


@dataclass(slots=True)
class Comment:
    """A comment of the App with all texts that it had, the current one last. ``gone``: it was deleted."""

    id: int
    place: Place
    texts: list[str]
    gone: bool = False


def marker(text: str) -> tuple[str, str]:
    """("reply", action), or a kept comment and its digest, from the last marker; two empty strings without one."""
    found = _MARKER.findall(text)
    return found[-1] if found else ("", "")


def read(text: str) -> str:
    """``text`` without the backslashes that Markdown removes: https://spec.commonmark.org/0.31.2/#backslash-escapes."""
    return _ESCAPE.sub(r"\1", text)


@dataclass(frozen=True, slots=True)
class Body:
    """The body of an item since ``at``, and whether the App wrote it."""

    at: int
    text: str
    ours: bool


@dataclass(slots=True)
class Event:
    """One event for the App: its type, its repository, and the status of each attempt to deliver it."""

    event: str
    action: str | None
    repo: int | None = None
    statuses: list[int] = field(default_factory=list)


@dataclass(slots=True)
class Journal:
    """``reactions`` counts the App's own, without removed ones. ``labels``: whether an item has one now.

    ``native``: GitHub's own relations, as (kind, sub-issue or blocked, parent or blocker), whoever set them.
    ``related``: those that the App has added or removed.
    ``pinned``: the comment that is pinned on an item, whoever wrote or pinned it; ``pins``: what the App has pinned.
    ``relabelled``: the labels that the App has added or removed. ``removed``: comments and items that were deleted.
    ``unlabelled``: the labels that somebody else removed after the App had added them.
    ``closed``: the items that the App has closed. ``assigned``: whom it has assigned or unassigned, and where.
    ``filed``: the issues that it has opened, each with the action in its marker.
    ``checks``: all texts that the App's checks had.
    ``bodies``: the bodies that each item had, oldest first, without the one before the first act.
    ``acts``: what people did that led to an event, and when.
    """

    bot: str
    events: dict[str, Event] = field(default_factory=dict)
    comments: dict[int, Comment] = field(default_factory=dict)
    reactions: Counter[tuple[Target, str]] = field(default_factory=Counter)
    labels: dict[tuple[Place, str], bool] = field(default_factory=dict)
    native: set[Native] = field(default_factory=set)
    related: set[Native] = field(default_factory=set)
    relabelled: set[tuple[Place, str]] = field(default_factory=set)
    unlabelled: set[tuple[Place, str]] = field(default_factory=set)
    pinned: dict[Place, int] = field(default_factory=dict)
    pins: set[int] = field(default_factory=set)
    removed: set[int | Place] = field(default_factory=set)
    bodies: dict[Place, list[Body]] = field(default_factory=dict)
    checks: list[tuple[Place, str]] = field(default_factory=list)
    closed: set[Place] = field(default_factory=set)
    assigned: set[tuple[Place, str]] = field(default_factory=set)
    filed: dict[Place, str] = field(default_factory=dict)
    acts: list[tuple[int, Json]] = field(default_factory=list)
    _fresh: list[Event] = field(default_factory=list)

    def note(self, line: Json) -> None:
        """Record one line. The events of a change are right before it in the file, and get their repository from it."""
        match line["type"]:
            case "event":
                event = self.events[line["guid"]] = Event(line["event"], line["action"])
                self._fresh.append(event)
            case "delivery":
                self.events[line["guid"]].statuses.append(line["status"])
            case "act" | "request" if line["effect"] is not None:
                effect = line["effect"]
                for event in self._fresh:
                    event.repo = effect["repo"]
                ours = is_ours(line, self.bot)
                if self._fresh and not ours:
                    self.acts.append((line["at"], effect))
                self._fresh.clear()
                self._changed(effect, by_bot=ours)
                self._bodies(effect, line["at"], ours=ours)
                if ours:
                    self._worked(effect)
            case _:
                pass

    def _worked(self, effect: Json) -> None:
        place, content = (effect["repo"], effect["number"]), effect["content"]
        match effect["kind"]:
            case "issue-closed":
                self.closed.add(place)
            case "issue-opened":
                self.filed[place] = marker(content)[1]
            case "status-created":
                status = effect["status"]
                self.checks.append((place, f"{status['description']}\n{status['target_url']}"))
            case "assigned" | "unassigned" if content:
                self.assigned |= {(place, login) for login in content.split(", ")}
            case _:
                pass

    def _bodies(self, effect: Json, at: int, *, ours: bool) -> None:
        if effect["kind"] in ("issue-opened", "issue-edited"):
            place = (effect["repo"], effect["number"])
            bodies, text = self.bodies.setdefault(place, []), _SEAL.sub("", effect["content"])
            by_runner = bool(bodies) and _is_extended_by_runner(bodies[-1].text, text)
            bodies.append(Body(at, text, ours and not by_runner))

    def _changed(self, effect: Json, *, by_bot: bool) -> None:
        kind, number = effect["kind"], effect["id"]
        place = (effect["repo"], effect["number"])
        match kind:
            case "comment-created" if by_bot:
                self.comments[number] = Comment(number, place, [_SEAL.sub("", effect["content"])])
            case "comment-edited" if number in self.comments:
                self.comments[number].texts.append(_SEAL.sub("", effect["content"]))
            case "check-created" | "check-updated" if by_bot:
                output = effect["check"]["output"]
                texts = [output["title"], output["summary"], output["text"]]
                texts += [text for one in output["annotations"] for text in one.values()]
                self.checks.append((place, "\n".join(str(text) for text in texts if text)))
            case "comment-pinned":
                self.pinned[place] = number
                if by_bot:
                    self.pins.add(number)
            case "comment-unpinned":
                self._unpinned(place, number)
            case "comment-deleted":
                self.removed.add(number)
                self._unpinned(place, number)
                if number in self.comments:
                    self.comments[number].gone = True
            case "issue-deleted":
                self.removed.add(place)
                for comment in self.comments.values():
                    comment.gone = comment.gone or comment.place == place
            case "reaction-created" | "reaction-deleted" if by_bot:
                step = 1 if kind == "reaction-created" else -1
                self.reactions[(place, effect["comment"]), effect["content"]] += step
            case "sub-issue-added" | "sub-issue-removed" | "blocker-added" | "blocker-removed":
                edge = self._related(kind, place, effect["content"])
                if by_bot:
                    self.related.add(edge)
            case "label-added" | "label-removed":
                for name in effect["content"].split(", "):
                    self.labels[place, name] = kind == "label-added"
                    if by_bot:
                        self.relabelled.add((place, name))
                        self.unlabelled.discard((place, name))
                    elif kind == "label-removed" and (place, name) in self.relabelled:
                        self.unlabelled.add((place, name))
            case _:
                pass

    def _unpinned(self, place: Place, number: int) -> None:
        if self.pinned.get(place) == number:
            del self.pinned[place]

    def _related(self, kind: str, place: Place, other: str) -> Native:
        """``other`` is the second end: repository id, ``#``, number. A sub-issue has one parent at a time."""
        relation, _, verb = kind.rpartition("-")
        repo, _, number = other.partition("#")
        edge = (_RELATIONS[relation], place, (int(repo), int(number)))
        if verb == "removed":
            self.native.discard(edge)
            return edge
        if relation == "sub-issue":
            self.native = {one for one in self.native if one[:2] != edge[:2]}
        self.native.add(edge)
        return edge


def _is_extended_by_runner(before: str, after: str) -> bool:
    """Tell whether a description got one more issue's section. The runner may have the same token as the bot."""
    later_lines = iter(after.splitlines())
    keeps_each_line = all(line in later_lines for line in before.splitlines())
    return keeps_each_line and after.count(_AGENT_MARK) > before.count(_AGENT_MARK)


def is_ours(line: Json, bot: str) -> bool:
    """Whether the bot made the change of this line. Only a runner opens pull requests, perhaps with the same token."""
    by_request = line["type"] == "request" and not line["path"].endswith("/pulls")
    return bool(by_request and line["effect"]["by"] == bot)


def read_journal(path: Path, bot: str) -> Journal:
    """``bot``: the App's login."""
    journal = Journal(bot)
    for line in read_lines(path):
        journal.note(line)
    return journal


def read_lines(path: Path) -> Iterator[Json]:
    with path.open(encoding="utf-8") as lines:
        yield from map(json.loads, lines)
