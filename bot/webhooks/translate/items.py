"""What happens to issues and pull requests themselves."""

from bot.github.objects import Home, Item, MarkedIssue, Repository, actor
from bot.record.inbound import (
    Inbound,
    ItemChange,
    ItemDeleted,
    ItemTransferred,
    ItemWritten,
    RepositorySnapshot,
)
from bot.record.snapshots import Marks
from bot.record.text import Place
from bot.text.section import without_sections
from bot.text.skills import name_digest
from bot.vocabulary import (
    IssueId,
    ItemKind,
    TextId,
)
from bot.webhooks.translate.nouns import TextCollector
from bot.webhooks.translate.shapes import Changes, IssueEvent, PullRequestEvent


def issue_written(collector: TextCollector, event: IssueEvent, *, change: ItemChange) -> Inbound:
    item = collector.item(event.issue, event.repository)
    return ItemWritten(
        collector.source(event),
        item,
        change,
        _rewritten(event),
        replaced=_replaced(collector, event, item.id),
        moved_from=_moved_from(event),
        marks=_marks(event.issue),
        assignee=event.assignee.login if event.assignee else None,
        label=_added(event),
    )


def _marks(issue: MarkedIssue) -> Marks | None:
    """Some recorded events have neither list."""
    return None if issue.assignees is None or issue.labels is None else issue.marks()


def _moved_from(event: IssueEvent) -> RepositorySnapshot | None:
    """The old repository of a transferred issue.

    GitHub sends two events for a transfer: ``transferred`` where the issue was, and ``opened`` where it is now.
    """
    if event.changes is None or event.changes.old_repository is None:
        return None
    return event.changes.old_repository.snapshot(event.enterprise)


def issue_deleted(collector: TextCollector, event: IssueEvent) -> Inbound:
    return ItemDeleted(collector.source(event), IssueId(event.repository.id, event.issue.number))


def issue_transferred(collector: TextCollector, event: IssueEvent) -> Inbound:
    old = IssueId(event.repository.id, event.issue.number)
    match event.changes:
        case Changes(new_issue=Item() as issue, new_repository=Repository() as home):
            return ItemTransferred(
                collector.source(event),
                old,
                collector.item(issue, home),
                home.snapshot(event.enterprise),
            )
        case _:
            return ItemTransferred(collector.source(event), old, None, None)


def pull_request_written(
    collector: TextCollector, event: PullRequestEvent, *, change: ItemChange
) -> Inbound:
    pull = event.pull_request
    item = collector.item(pull, event.repository, ItemKind.PULL_REQUEST)
    # Polling cannot tell what an edit replaced.
    is_told = event.changes and event.changes.body and event.changes.body.from_ is not None
    return ItemWritten(
        collector.source(event),
        item,
        change,
        _rewritten(event),
        replaced=_replaced(collector, event, item.id) if is_told else None,
        head=pull.head.sha if pull.head else None,
        branches=pull.branches(Home(event.repository.id, event.repository.default_branch)),
        merged_by=actor(pull.merged_by) if pull.merged_by else None,
        label=_added(event),
    )


def _added(event: IssueEvent | PullRequestEvent) -> str | None:
    return name_digest(event.label.name) if event.label and event.action == "labeled" else None


def _rewritten(event: IssueEvent | PullRequestEvent) -> bool:
    """Whether the sender changed the body; https://docs.github.com/webhooks/webhook-events-and-payloads#issues."""
    return event.changes is not None and event.changes.body is not None


def _replaced(
    collector: TextCollector, event: IssueEvent | PullRequestEvent, item: IssueId
) -> TextId | None:
    """What people wrote and a bot's edit replaced, since the bot may be ecos."""
    if not _rewritten(event) or not actor(event.sender).bot:
        return None
    assert event.changes is not None
    assert event.changes.body is not None
    before = without_sections(event.changes.body.from_)
    return collector.lay_aside(before, Place(item.repo, item.number))
