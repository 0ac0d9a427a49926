"""Describes a write by ecos and an issue event from GitHub with the same key, so that the two can be matched."""

import re
from collections.abc import Callable, Mapping
from urllib.parse import unquote

from bot.basics.vocabulary import IssueRef, RepoName
from bot.github.changes import IssueEvent
from bot.github.own.seal import compute_normalized_digest
from bot.github.port import Call

_ISSUES_PATH = re.compile(r"/repos/([^/]+)/([^/]+)/(issues(?:/.*)?)\Z")
_PULL_PATH = re.compile(r"/repos/([^/]+)/([^/]+)/pulls/([0-9]+)\Z")
_RELATED_ITEM_FIELDS = ("sub_issue", "parent_issue", "blocked_by", "blocking")


def split_issues_path(address: str) -> tuple[RepoName, str] | None:
    """Split a path or URL about issues into its repository and the rest, from ``issues`` on. Return None for
    any other.
    """
    match = _ISSUES_PATH.search(address)
    return match and (RepoName(unquote(match[1]), unquote(match[2])), match[3])


def parse_pull_path(address: str) -> IssueRef | None:
    """Return the pull request that has the path or URL ``address``, or None."""
    match = _PULL_PATH.search(address)
    return match and IssueRef(RepoName(unquote(match[1]), unquote(match[2])), int(match[3]))


def build_edit_key(body: str) -> str:
    """Return the key for an edit that left the text ``body``.

    The key is a digest of the text, since GitHub names the last editor together with the text, and with no id
    that the write has.
    """
    return f"edited {compute_normalized_digest(body)}"


class WriteKeyBuilder:
    """Builds the keys by which ecos's writes are matched with the events that GitHub shows later.

    ``repository`` returns the key of a repository, as ``AuthorshipResolver.get_repository_key`` does.
    """

    def __init__(self, repository: Callable[[RepoName], str]) -> None:
        self._get_repository_key = repository
        self.issues_by_id: dict[object, IssueRef] = {}
        """The issues that were fetched one by one, by GitHub's id.

        A write of a relation names one of its ends by that id, and has just read that issue.
        """

    def build_change_key(self, item: IssueRef, verb: str, target: IssueRef | str = "") -> str:
        """Return the key for the change ``verb`` of ``item``. ``target`` is the label, login or other item
        that it involves.
        """
        target_key = target.casefold() if isinstance(target, str) else self._format_item(target)
        return f"{self._format_item(item)} {verb} {target_key}"

    def build_reaction_key(self, repo: RepoName, place: str, content: str) -> str:
        return f"{self._get_repository_key(repo)} {place} {content}"

    def build_keys_for_call(self, call: Call) -> list[str]:
        """Return the keys of the changes that ``call`` makes. A write for which GitHub later shows no author
        has none.
        """
        if (location := split_issues_path(call.path)) is None:
            return []
        (repo, place) = location
        body = call.body or {}
        keys = [build_edit_key(body["body"])] if call.method == "PATCH" and "body" in body else []
        match place.split("/"):
            case [*_, "reactions"]:
                keys.append(self.build_reaction_key(repo, place, body["content"]))
            case [_, number, *rest] if number.isdecimal():
                keys += self._build_keys_for_item_write(IssueRef(repo, int(number)), call.method, rest, body)
            case _:
                pass
        return keys

    def build_key_for_event(self, item: IssueRef, event: IssueEvent) -> str:
        """Return the key of the change that an issue event of ``item`` reports."""
        ends = (getattr(event, field) for field in _RELATED_ITEM_FIELDS)
        if (other := next((end for end in ends if end is not None), None)) is not None:
            return self.build_change_key(item, event.event, IssueRef(other.repository.to_snapshot().name, other.number))
        assignee = event.assignee.login if event.assignee else None
        return self.build_change_key(item, event.event, event.label.name if event.label else assignee or "")

    def _build_keys_for_item_write(
        self, item: IssueRef, method: str, subpath: list[str], body: Mapping[str, object]
    ) -> list[str]:
        """Return the keys for a write that closes ``item``, or changes its labels, assignees or relations."""
        match method, subpath, body:
            case "PATCH", [], {"state": "closed"}:
                return [self.build_change_key(item, "closed")]
            case "POST", ["labels"], {"labels": list(labels)}:
                return [self.build_change_key(item, "labeled", label) for label in labels]
            case "DELETE", ["labels", label], _:
                return [self.build_change_key(item, "unlabeled", unquote(label))]
            case _, ["assignees"], {"assignees": list(logins)}:
                verb = "assigned" if method == "POST" else "unassigned"
                return [self.build_change_key(item, verb, login) for login in logins]
            case _, ["sub_issues" | "sub_issue"], {"sub_issue_id": part}:
                return self._build_relation_keys(method, (item, "sub_issue"), (part, "parent_issue"))
            case "POST", ["dependencies", "blocked_by"], {"issue_id": blocker}:
                return self._build_relation_keys(method, (item, "blocked_by"), (blocker, "blocking"))
            case "DELETE", ["dependencies", "blocked_by", id_], _:
                return self._build_relation_keys(method, (item, "blocked_by"), (int(id_), "blocking"))
            case _:
                return []

    def _build_relation_keys(self, method: str, near: tuple[IssueRef, str], far: tuple[object, str]) -> list[str]:
        """Return the two keys for adding or removing a relation, or none if the far end is not known.

        Each end of the relation gets an event, which is named after the other end.
        """
        verb = "added" if method == "POST" else "removed"
        other = self.issues_by_id.get(far[0])
        if other is None:
            return []
        return [
            self.build_change_key(near[0], f"{near[1]}_{verb}", other),
            self.build_change_key(other, f"{far[1]}_{verb}", near[0]),
        ]

    def _format_item(self, item: IssueRef) -> str:
        return f"{self._get_repository_key(item.repo)}#{item.number}"
