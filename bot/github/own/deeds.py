"""Names what a write does, and what an issue event reports, in the same words, so that the two can be matched."""

import re
from collections.abc import Callable, Mapping
from urllib.parse import unquote

from bot.github.changes import IssueEvent
from bot.github.own.seal import plain_digest
from bot.github.port import Call
from bot.vocabulary import IssueRef, RepoName

_PATH = re.compile(r"/repos/([^/]+)/([^/]+)/(issues(?:/.*)?)\Z")
_RELATIONS = ("sub_issue", "parent_issue", "blocked_by", "blocking")


def split(address: str) -> tuple[RepoName, str] | None:
    """The repository and the rest, of a path or URL that is about issues."""
    match = _PATH.search(address)
    return match and (RepoName(unquote(match[1]), unquote(match[2])), match[3])


def edited(body: str) -> str:
    """GitHub names the last editor together with the text, and with no id that a write has."""
    return f"edited {plain_digest(body)}"


class Deeds:
    """``repository``: as in ``Authorship``. ``issues``: by GitHub's id, those that were read alone.

    A write of a relation names one end by that id, and has just read it.
    """

    def __init__(self, repository: Callable[[RepoName], str]) -> None:
        self._repository = repository
        self.issues: dict[object, IssueRef] = {}

    def at(self, item: IssueRef, verb: str, what: IssueRef | str = "") -> str:
        named = what.casefold() if isinstance(what, str) else self._item(what)
        return f"{self._item(item)} {verb} {named}"

    def reacted(self, repo: RepoName, place: str, content: str) -> str:
        return f"{self._repository(repo)} {place} {content}"

    def of_call(self, call: Call) -> list[str]:
        """Nothing for a write of which GitHub shows no author later."""
        if (where := split(call.path)) is None:
            return []
        (repo, place) = where
        body = call.body or {}
        deeds = [edited(body["body"])] if call.method == "PATCH" and "body" in body else []
        match place.split("/"):
            case [*_, "reactions"]:
                deeds.append(self.reacted(repo, place, body["content"]))
            case [_, number, *rest] if number.isdecimal():
                deeds += self._at_item(IssueRef(repo, int(number)), call.method, rest, body)
            case _:
                pass
        return deeds

    def of_event(self, item: IssueRef, event: IssueEvent) -> str:
        ends = (getattr(event, field) for field in _RELATIONS)
        if (other := next((end for end in ends if end is not None), None)) is not None:
            return self.at(
                item, event.event, IssueRef(other.repository.snapshot().name, other.number)
            )
        assignee = event.assignee.login if event.assignee else None
        return self.at(item, event.event, event.label.name if event.label else assignee or "")

    def _at_item(
        self, item: IssueRef, method: str, below: list[str], body: Mapping[str, object]
    ) -> list[str]:
        match method, below, body:
            case "PATCH", [], {"state": "closed"}:
                return [self.at(item, "closed")]
            case "POST", ["labels"], {"labels": list(labels)}:
                return [self.at(item, "labeled", label) for label in labels]
            case "DELETE", ["labels", label], _:
                return [self.at(item, "unlabeled", unquote(label))]
            case _, ["assignees"], {"assignees": list(logins)}:
                verb = "assigned" if method == "POST" else "unassigned"
                return [self.at(item, verb, login) for login in logins]
            case _, ["sub_issues" | "sub_issue"], {"sub_issue_id": part}:
                return self._related(method, (item, "sub_issue"), (part, "parent_issue"))
            case "POST", ["dependencies", "blocked_by"], {"issue_id": blocker}:
                return self._related(method, (item, "blocked_by"), (blocker, "blocking"))
            case "DELETE", ["dependencies", "blocked_by", id_], _:
                return self._related(method, (item, "blocked_by"), (int(id_), "blocking"))
            case _:
                return []

    def _related(
        self, method: str, near: tuple[IssueRef, str], far: tuple[object, str]
    ) -> list[str]:
        """Each end gets an event, which is named after the other end."""
        verb = "added" if method == "POST" else "removed"
        other = self.issues.get(far[0])
        if other is None:
            return []
        return [
            self.at(near[0], f"{near[1]}_{verb}", other),
            self.at(other, f"{far[1]}_{verb}", near[0]),
        ]

    def _item(self, item: IssueRef) -> str:
        return f"{self._repository(item.repo)}#{item.number}"
