"""Collects the new comments and events of each changed item, and compares the item with the state.

Its functions raise Outage.
"""

from functools import partial

from bot.features.polling import comparing, webhooks
from bot.features.polling.webhooks import Differences, Hook, Thread, Written
from bot.github import changes, listing, reader
from bot.github.changes import ChangedComment, ChangedItem, Edit, IssueEvent, Json, Listed
from bot.github.objects import Pull, instant, parse
from bot.github.reader import NotOffered
from bot.orchestrator.sync.import_differences import is_item_at_ref
from bot.orchestrator.sync.import_piece import RepositoryImport
from bot.record.comment import CommentKind
from bot.record.link import Origin
from bot.record.snapshots import Verdict
from bot.state.feature_tables.branches import BRANCHES
from bot.state.feature_tables.claims import get_stored_marks
from bot.state.feature_tables.repairs import get_repair_state
from bot.vocabulary import Instant, IssueId, IssueRef, ItemKind, ItemState, RepoName, UserId


class Threads:
    """The changed items of one poll, by number."""

    def __init__(self, work: RepositoryImport, items: list[Listed[ChangedItem]]) -> None:
        self._work = work
        self.all = {item.read.number: _thread(item) for item in items}

    async def add_comments(self, kind: CommentKind, comments: list[Listed[ChangedComment]]) -> None:
        for comment in comments:
            number = reader.number_at(comment.read.issue_url or comment.read.pull_request_url)
            if thread := await self._thread(number):
                thread.comments.append(Written.comment(kind, comment))

    async def add_events(self, events: list[Listed[IssueEvent]]) -> None:
        for event in events:
            if event.read.issue and (thread := await self._thread(event.read.issue.number)):
                thread.events.append(event)

    async def editors(self) -> dict[str, Edit | None]:
        work = self._work
        edits = dict[str, Edit | None]()
        nodes = [node for thread in self.all.values() for node in thread.to_ask() if node]
        for start in range(0, len(nodes), changes.MOST_NODES):
            call = changes.editors_call(
                work.installation, nodes[start : start + changes.MOST_NODES]
            )
            edits |= changes.read_editors(await work.send_request(call))
        return edits

    async def _thread(self, number: int) -> Thread | None:
        """The list of items may not show a change that another list does."""
        missing = number and number not in self.all
        if missing and (item := await _item(self._work, self._work.build_issue_ref(number))):
            self.all[number] = _thread(item)
        return self.all.get(number)


async def complete(work: RepositoryImport, thread: Thread, since: Instant) -> None:
    """Fetch what only the API of pull requests shows, and find out what is new."""
    read = thread.read
    item = IssueId(work.repo, thread.read.number)
    if read.kind is ItemKind.PULL_REQUEST:
        outcome = await work.send_request(
            changes.pull_call(work.installation, work.build_issue_ref(read.number))
        )
        thread.pull = reader.if_present(outcome, Json, "a pull request")
        thread.comments += await _reviews(work, thread, since) if thread.pull else ()
    moves = [instant(e.read.created_at) for e in thread.events if e.read.event == "transferred"]
    unknown = item not in work.state.items and read.created_at < max(since, read.updated_at)
    if (moves or unknown) and await comparing.transferred(work, read):
        moves = moves or [read.updated_at]
    thread.arrived = max((thread.arrived, *moves))
    if any(comment.created_at < thread.arrived for comment in thread.comments):
        _leave_out_carried(work, thread)
    moved = thread.arrived or item in work.state.moved.values()
    thread.new = read.created_at >= since and not moved
    thread.differs = _differences(work, thread)


def _leave_out_carried(work: RepositoryImport, thread: Thread) -> None:
    """Drop the comments that were read before a transfer: `#8` in them meant an issue of the former repository."""
    read = {origin.comment: known.at for origin, known in work.state.statements.items()}
    thread.comments = [
        comment
        for comment in thread.comments
        if read.get(comment.id, 0) < (comment.updated_at or comment.created_at)
    ]


def leave_out_known(work: RepositoryImport, thread: Thread) -> None:
    """Beside webhooks: drop what the state shows already, so that it is not logged a second time."""
    state = work.state
    item = IssueId(work.repo, thread.read.number)
    stored = work.context.history.comments_at(item)

    def is_known(comment: Written) -> bool:
        known = state.statements.get(Origin(item, comment.id))
        if known is not None and known.text is not None:
            return work.context.words(known.text) == comment.json.get("body")
        return comment.id in stored or (comment.json.get("user") or {}).get("type") == "Bot"

    thread.new = thread.new and item not in state.items
    thread.comments = [comment for comment in thread.comments if not is_known(comment)]
    thread.events = thread.events if thread.differs.marks or thread.differs.other else []


async def relations(work: RepositoryImport, thread: Thread, me: UserId | None) -> list[Hook]:
    """The state has those that ecos made from their receipts."""
    hooks = []
    for event in thread.events:
        field, _, verb = event.read.event.rpartition("_")
        other = getattr(event.read, field) if field in webhooks.RELATIONS else None
        own = event.read.actor is not None and event.read.actor.id == me
        if other is None or own or verb not in ("added", "removed"):
            continue
        name = RepoName(other.repository.owner.login, other.repository.name)
        if there := await _item(work, IssueRef(name, other.number)):
            hooks.append(webhooks.relation(event, field, thread.item.json, there.json))
    return hooks


def _thread(item: Listed[ChangedItem]) -> Thread:
    return Thread(item, reader.item_from(item.read))


async def _item(work: RepositoryImport, ref: IssueRef) -> Listed[ChangedItem] | None:
    """``None`` if it is gone, or elsewhere."""
    shown = reader.if_present(
        await work.send_request(reader.item_call(work.installation, ref)), Json, "an item"
    )
    if shown is None:
        return None
    item = Listed(parse(shown, ChangedItem, "an item"), shown)
    return item if is_item_at_ref(reader.item_from(item.read), ref) else None


async def _reviews(work: RepositoryImport, thread: Thread, since: Instant) -> list[Written]:
    """Those that are new, or say something else than the state knows. It notes dismissed requests for changes."""
    pull = IssueId(work.repo, thread.read.number)
    call = changes.reviews_call(work.installation, work.build_issue_ref(pull.number))
    read = partial(changes.entries, shape=changes.Review, what="reviews")
    try:
        reviews = await listing.whole(work.send_request, call, read)
    except NotOffered:
        return []
    written = []
    dismissed = thread.dismissed
    for listed in reviews:
        if listed.read.submitted_at is None or not (listed.read.body or listed.read.verdict):
            continue
        review = Written.review(listed, instant(listed.read.submitted_at))
        known = work.state.statements.get(Origin(pull, review.id))
        words = work.context.words(known.text) if known and known.text else None
        if listed.read.verdict is Verdict.DISMISSED and _is_requested(work, pull, review):
            dismissed.append(review)
        if review.created_at >= since or words not in (None, listed.read.body):
            written.append(review)
    return written


def _is_requested(work: RepositoryImport, pull: IssueId, review: Written) -> bool:
    return any(
        request.review == review.id for request in get_repair_state(pull, work.state).requests
    )


def _differences(work: RepositoryImport, thread: Thread) -> Differences:
    state = work.state
    words = work.context.words
    read = thread.read
    item = IssueId(work.repo, read.number)
    known = state.items.get(item)
    if known is None:
        return Differences(body=read.body is not None, other=True, marks=True)
    if known.updated_at > read.updated_at:
        return Differences()
    if thread.pull is None:
        marks = read.kind is ItemKind.ISSUE and read.marks != get_stored_marks(item, state).marks
    else:
        pull = parse(thread.pull, Pull, "a pull request")
        shown = pull.head.sha if pull.head else None, pull.branches()
        stored = state.heads.get(item), BRANCHES.of(state).get(item)
        marks = read.state is ItemState.OPEN and shown != stored
    return Differences(
        body=read.body != (known.body and words(known.body)),
        other=(read.state, read.title, read.draft)
        != (known.state, words(known.title), known.draft),
        marks=marks,
        time=known.updated_at < read.updated_at,
    )
