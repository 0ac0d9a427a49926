"""Which event and action becomes which ``Inbound``. Those without a row are ignored."""

from collections.abc import Callable, Mapping
from functools import partial
from typing import Any

import msgspec

from bot.github.objects import Item, Repository, actor
from bot.record.inbound import (
    Inbound,
    InstallationChange,
    InstallationChanged,
    ItemChange,
    RelationChanged,
    RepositoryChange,
    RepositoryChanged,
    Source,
)
from bot.record.link import Link
from bot.vocabulary import (
    InstallationId,
    Relation,
    RepoId,
)
from bot.webhooks.translate.code_events import ROWS
from bot.webhooks.translate.comments import (
    comment_deleted,
    comment_written,
    review_dismissed,
    review_written,
)
from bot.webhooks.translate.items import (
    issue_deleted,
    issue_transferred,
    issue_written,
    pull_request_written,
)
from bot.webhooks.translate.nouns import TextCollector, former_name, listed
from bot.webhooks.translate.shapes import (
    DependencyEvent,
    InRepository,
    InstallationEvent,
    RepositoryEvent,
    SubIssueEvent,
    TargetEvent,
)

End = tuple[Item | None, Repository | None]
"""One issue of a relation; without a repository, it is in that of the event."""


def _sub_issue(collector: TextCollector, event: SubIssueEvent, *, present: bool) -> Inbound | None:
    child = event.sub_issue, event.sub_issue_repo
    parent = event.parent_issue, event.parent_issue_repo
    return _relation(collector, event, (child, Relation.PART_OF, parent), present)


def _dependency(
    collector: TextCollector, event: DependencyEvent, *, present: bool
) -> Inbound | None:
    blocked = event.blocked_issue, event.blocked_issue_repo
    blocking = event.blocking_issue, event.blocking_issue_repo
    return _relation(collector, event, (blocked, Relation.DEPENDS_ON, blocking), present)


def _relation(
    collector: TextCollector,
    event: InRepository,
    relation_ends: tuple[End, Relation, End],
    present: bool,
) -> Inbound | None:
    """``None`` where GitHub left out the other end: the repository that may see both gets an event of its own."""
    (first, here), relation, (second, there) = relation_ends
    if first is None or second is None:
        return None
    ends = tuple(
        collector.item(msgspec.structs.replace(item, body=None), home or event.repository)
        for item, home in ((first, here), (second, there))
    )
    return RelationChanged(
        collector.source(event),
        Link(ends[0].id, relation, ends[1].id),
        present,
        (ends[0], ends[1]),
        (here or there or event.repository).snapshot(event.enterprise),
    )


def _repository_changed(
    collector: TextCollector, event: RepositoryEvent, *, change: RepositoryChange
) -> Inbound:
    return RepositoryChanged(collector.source(event), change, former_name(event))


def _installation_changed(
    collector: TextCollector, event: InstallationEvent, *, change: InstallationChange
) -> Inbound:
    installation = InstallationId(event.installation.id)
    account = actor(event.installation.account)
    added = event.repositories_added or ()
    removed = event.repositories_removed or ()
    if change is InstallationChange.DELETED:
        removed = event.repositories or ()
    elif change is not InstallationChange.REPOSITORIES:
        added = event.repositories or ()
    return InstallationChanged(
        source=Source(collector.delivery, installation, None, actor(event.sender)),
        installation=installation,
        account=account,
        change=change,
        added=tuple(listed(one, account.id) for one in added),
        removed=tuple(RepoId(one.id) for one in removed),
        suspended=event.installation.suspended_at is not None,
        at=event.installation.changed_at,
    )


def _account_renamed(collector: TextCollector, event: TargetEvent) -> Inbound:
    installation = InstallationId(event.installation.id)
    source = Source(collector.delivery, installation, None, actor(event.sender))
    return InstallationChanged(
        source, installation, actor(event.account), InstallationChange.CHANGED
    )


_ANY = ""
"""In the table, the row for every action without a row of its own."""

Row = Callable[[TextCollector, Any], Inbound | None]

_TABLE: Mapping[tuple[str, str], Row] = {
    **{
        row: translator
        for event in ("issue_comment", "pull_request_review_comment")
        for row, translator in (
            ((event, "created"), partial(comment_written, edited=False)),
            ((event, "edited"), partial(comment_written, edited=True)),
            ((event, "deleted"), comment_deleted),
        )
    },
    # a review cannot be deleted, and one that is dismissed still says what it said
    ("pull_request_review", "submitted"): partial(review_written, edited=False),
    ("pull_request_review", "edited"): partial(review_written, edited=True),
    ("pull_request_review", "dismissed"): review_dismissed,
    ("issues", "opened"): partial(issue_written, change=ItemChange.OPENED),
    ("issues", "edited"): partial(issue_written, change=ItemChange.EDITED),
    ("issues", "closed"): partial(issue_written, change=ItemChange.CLOSED),
    ("issues", "reopened"): partial(issue_written, change=ItemChange.REOPENED),
    ("issues", "deleted"): issue_deleted,
    ("issues", "transferred"): issue_transferred,
    ("issues", _ANY): partial(issue_written, change=ItemChange.OTHER),
    ("pull_request", "opened"): partial(pull_request_written, change=ItemChange.OPENED),
    ("pull_request", "edited"): partial(pull_request_written, change=ItemChange.EDITED),
    ("pull_request", "closed"): partial(pull_request_written, change=ItemChange.CLOSED),
    ("pull_request", "reopened"): partial(pull_request_written, change=ItemChange.REOPENED),
    ("pull_request", _ANY): partial(pull_request_written, change=ItemChange.OTHER),
    **{
        ("sub_issues", f"{end}_{verb}"): partial(_sub_issue, present=verb == "added")
        for end in ("sub_issue", "parent_issue")
        for verb in ("added", "removed")
    },
    **{
        ("issue_dependencies", f"{end}_{verb}"): partial(_dependency, present=verb == "added")
        for end in ("blocked_by", "blocking")
        for verb in ("added", "removed")
    },
    ("repository", "created"): partial(_repository_changed, change=RepositoryChange.CREATED),
    ("repository", "deleted"): partial(_repository_changed, change=RepositoryChange.DELETED),
    **{
        ("repository", action): partial(_repository_changed, change=RepositoryChange.CHANGED)
        for action in (
            *("renamed", "transferred", "edited"),
            *("privatized", "publicized", "archived", "unarchived"),
        )
    },
    ("installation", "created"): partial(_installation_changed, change=InstallationChange.CREATED),
    ("installation", "deleted"): partial(_installation_changed, change=InstallationChange.DELETED),
    **{
        ("installation", action): partial(_installation_changed, change=InstallationChange.CHANGED)
        for action in ("suspend", "unsuspend", "new_permissions_accepted")
    },
    ("installation_target", "renamed"): _account_renamed,
    **{
        ("installation_repositories", action): partial(
            _installation_changed, change=InstallationChange.REPOSITORIES
        )
        for action in ("added", "removed")
    },
    **ROWS,
}

EVENTS: frozenset[str] = frozenset(event for event, _ in _TABLE)
"""The events that have a row; all others are ignored."""


def handles(event: str, action: str | None) -> bool:
    return row(event, action) is not None


def row(event: str, action: str | None) -> Row | None:
    """The translator of ``action``, or that of any other action of ``event``, if there is one."""
    return _TABLE.get((event, action or _ANY)) or _TABLE.get((event, _ANY))
