"""Collects the new comments and events of each changed item, and compares the item with the state.

Its functions raise Outage.
"""

from functools import partial

from bot.basics.vocabulary import Instant, IssueId, IssueRef, ItemKind, ItemState, RepoName, UserId
from bot.features.upkeep.polling import comparing, webhooks
from bot.features.upkeep.polling.webhooks import ChangedThread, ItemDifferences, PolledComment, PolledWebhook
from bot.github import changes, listing, reader
from bot.github.changes import ChangedComment, ChangedItem, IssueEvent, Json, LastEdit, ListEntry
from bot.github.objects import Pull, parse_shape, to_instant
from bot.github.reader import NotOffered
from bot.orchestrator.sync.import_differences import is_item_at_ref
from bot.orchestrator.sync.repository_import import RepositoryImport
from bot.record.comment import CommentKind
from bot.record.link import Origin
from bot.record.snapshots import ReviewStance
from bot.state.feature_tables.branches import BRANCHES
from bot.state.feature_tables.claims import get_stored_marks
from bot.state.feature_tables.repairs import get_repair_state


class ChangedThreads:
    """The items that one poll found changed, each with its new comments and events."""

    def __init__(self, repo_import: RepositoryImport, items: list[ListEntry[ChangedItem]]) -> None:
        self._import = repo_import
        self.by_number = {item.read.number: _create_thread(item) for item in items}

    async def add_item_if_changed(self, number: int) -> None:
        """Fetch an item, and add it if its text or state differs from the stored one. GitHub's lists may lag."""
        if item := await _fetch_item(self._import, self._import.build_issue_ref(number)):
            thread = _create_thread(item)
            differences = _compare_item_with_state(self._import, thread)
            if differences.body or differences.other:
                self.by_number[number] = thread

    async def add_comments(self, kind: CommentKind, comments: list[ListEntry[ChangedComment]]) -> None:
        for comment in comments:
            number = reader.parse_item_number(comment.read.issue_url or comment.read.pull_request_url)
            if thread := await self._get_or_fetch_thread(number):
                thread.comments.append(PolledComment.from_comment(kind, comment))

    async def add_events(self, events: list[ListEntry[IssueEvent]]) -> None:
        for event in events:
            if event.read.issue and (thread := await self._get_or_fetch_thread(event.read.issue.number)):
                thread.events.append(event)

    async def fetch_last_edits(self) -> dict[str, LastEdit | None]:
        """Ask GitHub who last edited each text that may have been edited, and return the edits by node id."""
        repo_import = self._import
        edits = dict[str, LastEdit | None]()
        nodes = [node for thread in self.by_number.values() for node in thread.list_possibly_edited_nodes() if node]
        for start in range(0, len(nodes), changes.MAX_NODES_PER_QUERY):
            call = changes.build_editors_call(
                repo_import.installation, nodes[start : start + changes.MAX_NODES_PER_QUERY]
            )
            edits |= changes.read_editors(await repo_import.send_request(call))
        return edits

    async def _get_or_fetch_thread(self, number: int) -> ChangedThread | None:
        """Return the thread with this number, fetching its item if it is not among the changed ones yet.

        The list of issues may not show a change that another list does.
        """
        is_missing = number and number not in self.by_number
        if is_missing and (item := await _fetch_item(self._import, self._import.build_issue_ref(number))):
            self.by_number[number] = _create_thread(item)
        return self.by_number.get(number)


async def complete_thread(repo_import: RepositoryImport, thread: ChangedThread, since: Instant) -> None:
    """Fill in ``thread`` with what only the API of pull requests shows, and with how it differs from the state.

    This also finds out whether the item is new or was transferred here.
    """
    parsed_item = thread.read
    item = IssueId(repo_import.repo, thread.read.number)
    if parsed_item.kind is ItemKind.PULL_REQUEST:
        outcome = await repo_import.send_request(
            changes.build_pull_call(repo_import.installation, repo_import.build_issue_ref(parsed_item.number))
        )
        thread.pull = reader.parse_if_present(outcome, Json, "a pull request")
        thread.comments += await _fetch_changed_reviews(repo_import, thread, since) if thread.pull else ()
    transfer_times = [to_instant(event.read.created_at) for event in thread.events if event.read.event == "transferred"]
    is_unknown = item not in repo_import.state.items and parsed_item.created_at < max(since, parsed_item.updated_at)
    if (transfer_times or is_unknown) and await comparing.detect_transfer(repo_import, parsed_item):
        transfer_times = transfer_times or [parsed_item.updated_at]
    thread.arrived = max((thread.arrived, *transfer_times))
    if any(comment.created_at < thread.arrived for comment in thread.comments):
        _drop_transferred_comments(repo_import, thread)
    was_transferred = thread.arrived or item in repo_import.state.transferred_to.values()
    thread.new = parsed_item.created_at >= since and not was_transferred
    thread.differs = _compare_item_with_state(repo_import, thread)


def _drop_transferred_comments(repo_import: RepositoryImport, thread: ChangedThread) -> None:
    """Drop the comments that ecos read before the issue was transferred.

    In them, `#8` meant an issue of the former repository.
    """
    read_times = {origin.comment: statement.written_at for origin, statement in repo_import.state.statements.items()}
    thread.comments = [
        comment
        for comment in thread.comments
        if read_times.get(comment.id, 0) < (comment.updated_at or comment.created_at)
    ]


def drop_known_changes(repo_import: RepositoryImport, thread: ChangedThread) -> None:
    """Drop the changes that the state shows already, so that polling beside webhooks does not log them a
    second time.
    """
    state = repo_import.state
    item = IssueId(repo_import.repo, thread.read.number)
    stored_comments = repo_import.context.history.find_stored_comments(item)

    def is_known(comment: PolledComment) -> bool:
        statement = state.statements.get(Origin(item, comment.id))
        if statement is not None and statement.text is not None:
            return repo_import.context.words(statement.text) == comment.json.get("body")
        return comment.id in stored_comments or (comment.json.get("user") or {}).get("type") == "Bot"

    thread.new = thread.new and item not in state.items
    thread.comments = [comment for comment in thread.comments if not is_known(comment)]
    thread.events = thread.events if thread.differs.marks or thread.differs.other else []


async def build_relation_webhooks(
    repo_import: RepositoryImport, thread: ChangedThread, own_user_id: UserId | None
) -> list[PolledWebhook]:
    """Build a webhook for each event in ``thread`` that added or removed a native relation.

    The events of ecos's own account are skipped, since the state has those relations from their receipts.
    """
    hooks = []
    for event in thread.events:
        field, _, verb = event.read.event.rpartition("_")
        other = getattr(event.read, field) if field in webhooks.RELATION_WEBHOOKS else None
        is_own = event.read.actor is not None and event.read.actor.id == own_user_id
        if other is None or is_own or verb not in ("added", "removed"):
            continue
        name = RepoName(other.repository.owner.login, other.repository.name)
        if other_item := await _fetch_item(repo_import, IssueRef(name, other.number)):
            hooks.append(webhooks.build_relation_webhook(event, field, thread.item.json, other_item.json))
    return hooks


def _create_thread(item: ListEntry[ChangedItem]) -> ChangedThread:
    return ChangedThread(item, reader.convert_issue(item.read))


async def _fetch_item(repo_import: RepositoryImport, ref: IssueRef) -> ListEntry[ChangedItem] | None:
    """Fetch the item at ``ref``. Return ``None`` if it is gone or has moved elsewhere."""
    item_json = reader.parse_if_present(
        await repo_import.send_request(reader.build_item_call(repo_import.installation, ref)), Json, "an item"
    )
    if item_json is None:
        return None
    item = ListEntry(parse_shape(item_json, ChangedItem, "an item"), item_json)
    return item if is_item_at_ref(reader.convert_issue(item.read), ref) else None


async def _fetch_changed_reviews(
    repo_import: RepositoryImport, thread: ChangedThread, since: Instant
) -> list[PolledComment]:
    """Fetch the reviews of a pull request that are new, or whose text differs from the stored one.

    Dismissed requests for changes are added to ``thread.dismissed``.
    """
    pull = IssueId(repo_import.repo, thread.read.number)
    call = changes.build_reviews_call(repo_import.installation, repo_import.build_issue_ref(pull.number))
    parse_reviews = partial(changes.parse_entries, shape=changes.Review, subject="reviews")
    try:
        reviews = await listing.fetch_all_pages(repo_import.send_request, call, parse_reviews)
    except NotOffered:
        return []
    changed_reviews = []
    dismissed = thread.dismissed
    for listed in reviews:
        if listed.read.submitted_at is None or not (listed.read.body or listed.read.stance):
            continue
        review = PolledComment.from_review(listed, to_instant(listed.read.submitted_at))
        statement = repo_import.state.statements.get(Origin(pull, review.id))
        stored_text = repo_import.context.words(statement.text) if statement and statement.text else None
        if listed.read.stance is ReviewStance.DISMISSED and _is_recorded_change_request(repo_import, pull, review):
            dismissed.append(review)
        if review.created_at >= since or stored_text not in (None, listed.read.body):
            changed_reviews.append(review)
    return changed_reviews


def _is_recorded_change_request(repo_import: RepositoryImport, pull: IssueId, review: PolledComment) -> bool:
    """Return whether the state has ``review`` as a request for changes to ``pull``."""
    return any(request.review == review.id for request in get_repair_state(pull, repo_import.state).requests)


def _compare_item_with_state(repo_import: RepositoryImport, thread: ChangedThread) -> ItemDifferences:
    """Return in which respects the item on GitHub differs from the item in the state."""
    state = repo_import.state
    words = repo_import.context.words
    parsed_item = thread.read
    item = IssueId(repo_import.repo, parsed_item.number)
    snapshot = state.items.get(item)
    if snapshot is None:
        return ItemDifferences(body=parsed_item.body is not None, other=True, marks=True)
    if snapshot.updated_at > parsed_item.updated_at:
        return ItemDifferences()
    if thread.pull is None:
        marks_differ = parsed_item.kind is ItemKind.ISSUE and parsed_item.marks != get_stored_marks(item, state).marks
    else:
        pull = parse_shape(thread.pull, Pull, "a pull request")
        fetched = pull.head.sha if pull.head else None, pull.extract_branches()
        stored = state.head_commits.get(item), BRANCHES.of(state).get(item)
        marks_differ = parsed_item.state is ItemState.OPEN and fetched != stored
    return ItemDifferences(
        body=parsed_item.body != (snapshot.body and words(snapshot.body)),
        other=(parsed_item.state, parsed_item.title, parsed_item.draft)
        != (snapshot.state, words(snapshot.title), snapshot.draft),
        marks=marks_differ,
        time=snapshot.updated_at < parsed_item.updated_at,
    )
