"""Maps each event and action of GitHub to the function that translates it into an ``Inbound``. All others are
ignored.
"""

from collections.abc import Callable, Mapping
from functools import partial
from typing import Any

import msgspec

from bot.basics.vocabulary import InstallationId, Relation, RepoId
from bot.github.objects import GitHubItem, GitHubRepository, to_actor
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
from bot.webhooks.translate.code_events import CODE_EVENT_TRANSLATORS
from bot.webhooks.translate.comments import (
    translate_comment_deleted,
    translate_comment_written,
    translate_review_dismissed,
    translate_review_written,
)
from bot.webhooks.translate.items import (
    translate_issue_deleted,
    translate_issue_transferred,
    translate_issue_written,
    translate_pull_request_written,
)
from bot.webhooks.translate.shapes import (
    DependencyEvent,
    InstallationEvent,
    InstallationTargetEvent,
    RepositoryEnvelope,
    RepositoryEvent,
    SubIssueEvent,
)
from bot.webhooks.translate.text_collector import TextCollector, build_listed_repository_snapshot, find_former_name

RelationEnd = tuple[GitHubItem | None, GitHubRepository | None]
"""One issue of a relation, with its repository. If that is ``None``, the issue is in the event's repository."""


def _translate_sub_issue(collector: TextCollector, event: SubIssueEvent, *, present: bool) -> Inbound | None:
    child = event.sub_issue, event.sub_issue_repo
    parent = event.parent_issue, event.parent_issue_repo
    return _build_relation_changed(collector, event, (child, Relation.PART_OF, parent), present)


def _translate_dependency(collector: TextCollector, event: DependencyEvent, *, present: bool) -> Inbound | None:
    blocked = event.blocked_issue, event.blocked_issue_repo
    blocking = event.blocking_issue, event.blocking_issue_repo
    return _build_relation_changed(collector, event, (blocked, Relation.DEPENDS_ON, blocking), present)


def _build_relation_changed(
    collector: TextCollector,
    event: RepositoryEnvelope,
    relation_ends: tuple[RelationEnd, Relation, RelationEnd],
    present: bool,
) -> Inbound | None:
    """Build the inbound for a relation that was added or removed.

    Return ``None`` if GitHub left out the other end. The repository that may see both ends gets an event of
    its own.
    """
    (source_item, source_repository), relation, (target_item, target_repository) = relation_ends
    if source_item is None or target_item is None:
        return None
    ends = tuple(
        collector.build_item_snapshot(msgspec.structs.replace(item, body=None), repository or event.repository)
        for item, repository in ((source_item, source_repository), (target_item, target_repository))
    )
    return RelationChanged(
        collector.build_source(event),
        Link(ends[0].id, relation, ends[1].id),
        present,
        (ends[0], ends[1]),
        (source_repository or target_repository or event.repository).to_snapshot(event.enterprise),
    )


def _translate_repository_changed(
    collector: TextCollector, event: RepositoryEvent, *, change: RepositoryChange
) -> Inbound:
    return RepositoryChanged(collector.build_source(event), change, find_former_name(event))


def _translate_installation_changed(
    collector: TextCollector, event: InstallationEvent, *, change: InstallationChange
) -> Inbound:
    installation = InstallationId(event.installation.id)
    account = to_actor(event.installation.account)
    added = event.repositories_added or ()
    removed = event.repositories_removed or ()
    if change is InstallationChange.DELETED:
        removed = event.repositories or ()
    elif change is not InstallationChange.REPOSITORIES:
        added = event.repositories or ()
    return InstallationChanged(
        source=Source(collector.delivery, installation, None, to_actor(event.sender)),
        installation=installation,
        account=account,
        change=change,
        added=tuple(build_listed_repository_snapshot(repository, account.id) for repository in added),
        removed=tuple(RepoId(repository.id) for repository in removed),
        suspended=event.installation.suspended_at is not None,
        at=event.installation.changed_at,
    )


def _translate_account_renamed(collector: TextCollector, event: InstallationTargetEvent) -> Inbound:
    installation = InstallationId(event.installation.id)
    source = Source(collector.delivery, installation, None, to_actor(event.sender))
    return InstallationChanged(source, installation, to_actor(event.account), InstallationChange.CHANGED)


_ANY_ACTION = ""
"""The key in ``_TRANSLATORS`` for every action of an event that has no translator of its own."""

Translator = Callable[[TextCollector, Any], Inbound | None]

_TRANSLATORS: Mapping[tuple[str, str], Translator] = {
    **{
        key: translator
        for event in ("issue_comment", "pull_request_review_comment")
        for key, translator in (
            ((event, "created"), partial(translate_comment_written, edited=False)),
            ((event, "edited"), partial(translate_comment_written, edited=True)),
            ((event, "deleted"), translate_comment_deleted),
        )
    },
    # a review cannot be deleted, and one that is dismissed still says what it said
    ("pull_request_review", "submitted"): partial(translate_review_written, edited=False),
    ("pull_request_review", "edited"): partial(translate_review_written, edited=True),
    ("pull_request_review", "dismissed"): translate_review_dismissed,
    ("issues", "opened"): partial(translate_issue_written, change=ItemChange.OPENED),
    ("issues", "edited"): partial(translate_issue_written, change=ItemChange.EDITED),
    ("issues", "closed"): partial(translate_issue_written, change=ItemChange.CLOSED),
    ("issues", "reopened"): partial(translate_issue_written, change=ItemChange.REOPENED),
    ("issues", "deleted"): translate_issue_deleted,
    ("issues", "transferred"): translate_issue_transferred,
    ("issues", _ANY_ACTION): partial(translate_issue_written, change=ItemChange.OTHER),
    ("pull_request", "opened"): partial(translate_pull_request_written, change=ItemChange.OPENED),
    ("pull_request", "edited"): partial(translate_pull_request_written, change=ItemChange.EDITED),
    ("pull_request", "closed"): partial(translate_pull_request_written, change=ItemChange.CLOSED),
    ("pull_request", "reopened"): partial(translate_pull_request_written, change=ItemChange.REOPENED),
    ("pull_request", _ANY_ACTION): partial(translate_pull_request_written, change=ItemChange.OTHER),
    **{
        ("sub_issues", f"{end}_{verb}"): partial(_translate_sub_issue, present=verb == "added")
        for end in ("sub_issue", "parent_issue")
        for verb in ("added", "removed")
    },
    **{
        ("issue_dependencies", f"{end}_{verb}"): partial(_translate_dependency, present=verb == "added")
        for end in ("blocked_by", "blocking")
        for verb in ("added", "removed")
    },
    ("repository", "created"): partial(_translate_repository_changed, change=RepositoryChange.CREATED),
    ("repository", "deleted"): partial(_translate_repository_changed, change=RepositoryChange.DELETED),
    **{
        ("repository", action): partial(_translate_repository_changed, change=RepositoryChange.CHANGED)
        for action in (*("renamed", "transferred", "edited"), *("privatized", "publicized", "archived", "unarchived"))
    },
    ("installation", "created"): partial(_translate_installation_changed, change=InstallationChange.CREATED),
    ("installation", "deleted"): partial(_translate_installation_changed, change=InstallationChange.DELETED),
    **{
        ("installation", action): partial(_translate_installation_changed, change=InstallationChange.CHANGED)
        for action in ("suspend", "unsuspend", "new_permissions_accepted")
    },
    ("installation_target", "renamed"): _translate_account_renamed,
    **{
        ("installation_repositories", action): partial(
            _translate_installation_changed, change=InstallationChange.REPOSITORIES
        )
        for action in ("added", "removed")
    },
    **CODE_EVENT_TRANSLATORS,
}

EVENTS: frozenset[str] = frozenset(event for event, _ in _TRANSLATORS)
"""The names of the events that have a translator. All others are ignored."""


def has_translator(event: str, action: str | None) -> bool:
    return find_translator(event, action) is not None


def find_translator(event: str, action: str | None) -> Translator | None:
    """Return the translator for ``action``, or else the default translator of ``event``, or ``None``."""
    return _TRANSLATORS.get((event, action or _ANY_ACTION)) or _TRANSLATORS.get((event, _ANY_ACTION))
