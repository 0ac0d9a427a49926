"""Translates the webhooks about issues and pull requests themselves."""

from bot.basics.vocabulary import IssueId, ItemKind, TextId
from bot.github.objects import BranchRepository, GitHubItem, GitHubRepository, IssueWithLabels, to_actor
from bot.record.inbound import Inbound, ItemChange, ItemDeleted, ItemTransferred, ItemWritten, RepositorySnapshot
from bot.record.snapshots import Marks
from bot.record.text import Place
from bot.text.section import strip_sections
from bot.text.skills import hash_exact_label_name, hash_label_as_skill
from bot.webhooks.translate.shapes import IssueEvent, ItemChanges, PullRequestEvent
from bot.webhooks.translate.text_collector import TextCollector


def translate_issue_written(collector: TextCollector, event: IssueEvent, *, change: ItemChange) -> Inbound:
    item = collector.build_item_snapshot(event.issue, event.repository)
    return ItemWritten(
        collector.build_source(event),
        item,
        change,
        _is_body_changed(event),
        replaced=_store_replaced_body(collector, event, item.id),
        moved_from=_find_old_repository(event),
        marks=_extract_marks(event.issue),
        assignee=event.assignee.login if event.assignee else None,
        label=_hash_added_label(event),
        removed_label=hash_label_as_skill(event.label.name) if event.label and event.action == "unlabeled" else None,
    )


def _extract_marks(issue: IssueWithLabels) -> Marks | None:
    """Return the assignees, labels and priority of ``issue``; ``None`` if a list is missing, as in some
    recorded events.
    """
    return None if issue.assignees is None or issue.labels is None else issue.extract_marks()


def _find_old_repository(event: IssueEvent) -> RepositorySnapshot | None:
    """Return the repository that an issue was transferred from, or ``None`` if it was not transferred.

    GitHub sends two events for a transfer: ``transferred`` where the issue was, and ``opened`` where it is
    now.
    """
    if event.changes is None or event.changes.old_repository is None:
        return None
    return event.changes.old_repository.to_snapshot(event.enterprise)


def translate_issue_deleted(collector: TextCollector, event: IssueEvent) -> Inbound:
    return ItemDeleted(collector.build_source(event), IssueId(event.repository.id, event.issue.number))


def translate_issue_transferred(collector: TextCollector, event: IssueEvent) -> Inbound:
    old_item = IssueId(event.repository.id, event.issue.number)
    match event.changes:
        case ItemChanges(new_issue=GitHubItem() as issue, new_repository=GitHubRepository() as new_repository):
            return ItemTransferred(
                collector.build_source(event),
                old_item,
                collector.build_item_snapshot(issue, new_repository),
                new_repository.to_snapshot(event.enterprise),
            )
        case _:
            return ItemTransferred(collector.build_source(event), old_item, None, None)


def translate_pull_request_written(collector: TextCollector, event: PullRequestEvent, *, change: ItemChange) -> Inbound:
    pull = event.pull_request
    item = collector.build_item_snapshot(pull, event.repository, ItemKind.PULL_REQUEST)
    # Polling cannot tell what an edit replaced.
    has_previous_body = event.changes and event.changes.body and event.changes.body.from_ is not None
    return ItemWritten(
        collector.build_source(event),
        item,
        change,
        _is_body_changed(event),
        replaced=_store_replaced_body(collector, event, item.id) if has_previous_body else None,
        head=pull.head.sha if pull.head else None,
        branches=pull.extract_branches(BranchRepository(event.repository.id, event.repository.default_branch)),
        merged_by=to_actor(pull.merged_by) if pull.merged_by else None,
        label=_hash_added_label(event),
    )


def _hash_added_label(event: IssueEvent | PullRequestEvent) -> str | None:
    """Return the digest of the label that the event added, or ``None`` if it added none."""
    return hash_exact_label_name(event.label.name) if event.label and event.action == "labeled" else None


def _is_body_changed(event: IssueEvent | PullRequestEvent) -> bool:
    """Return whether the sender changed the body. See
    https://docs.github.com/webhooks/webhook-events-and-payloads#issues.
    """
    return event.changes is not None and event.changes.body is not None


def _store_replaced_body(
    collector: TextCollector, event: IssueEvent | PullRequestEvent, item: IssueId
) -> TextId | None:
    """Store what people had written in a body that a bot has edited, and return its id; ``None`` for other events.

    The text is needed because the bot may be ecos.
    """
    if not _is_body_changed(event) or not to_actor(event.sender).bot:
        return None
    assert event.changes is not None
    assert event.changes.body is not None
    previous_body = strip_sections(event.changes.body.from_)
    return collector.store_text(previous_body, Place(item.repo, item.number))
