"""An item as GitHub's API shows it."""

from dataclasses import dataclass

from bot.github.fields import Fields
from bot.record.listed import Relatives
from bot.record.snapshots import Actor, Marks
from bot.text.skills import marks_from
from bot.vocabulary import Instant, IssueRef, ItemKind, ItemState, RepoName

_COUNTS = (("sub_issues_summary", "total"), ("issue_dependencies_summary", "total_blocked_by"))


@dataclass(frozen=True, slots=True)
class ItemRead:
    """The current state of an issue or pull request. ``repository`` and ``number`` are its current place.

    ``closed_at``: absent while it is open.
    """

    repository: RepoName
    number: int
    kind: ItemKind
    state: ItemState
    title: str
    body: str | None
    author: Actor
    created_at: Instant
    updated_at: Instant
    closed_at: Instant | None = None
    relatives: Relatives = Relatives(0)
    marks: Marks = Marks()
    labels: tuple[str, ...] = ()


def marks_of(item: Fields) -> Marks:
    assignees = item.objects("assignees") if item.has("assignees") else ()
    logins = (one.text("login") for one in assignees)
    return marks_from(logins, labels_of(item), item.value.get("state_reason"))


def relatives_of(item: Fields) -> Relatives:
    parent = None
    if item.has("parent_issue_url"):
        owner, name, _, number = ("", "", "", "", *item.text("parent_issue_url").split("/"))[-4:]
        parent = IssueRef(RepoName(owner, name), int(number)) if number.isdecimal() else None
    parts, blockers = (
        item.object(summary).number(count) if item.has(summary) else None
        for summary, count in _COUNTS
    )
    return Relatives(item.number("number"), parent, parts, blockers)


def labels_of(item: Fields) -> tuple[str, ...]:
    """A label is an object, or only its name."""
    labels = item.value.get("labels")
    names = (
        one.get("name") if isinstance(one, dict) else one
        for one in (labels if isinstance(labels, list) else ())
    )
    return tuple(name for name in names if isinstance(name, str))
