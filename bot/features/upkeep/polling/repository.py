"""Polls one repository: reads the lists that are due, and logs what is new.

The list of issues shows nearly every change, so the other lists are read when it has changed, and rarely
otherwise.
"""

import json
from collections.abc import Callable, Iterable
from typing import Any

from bot.basics.record import Record, replace
from bot.basics.vocabulary import DAY, FOREVER, DeliveryId, Instant, ItemKind
from bot.features.upkeep.polling import comparing, threads, webhooks
from bot.features.upkeep.polling.lists import ListChanges, ListReader
from bot.features.upkeep.polling.schedule import PollSchedule
from bot.features.upkeep.polling.threads import ChangedThreads
from bot.features.upkeep.polling.webhooks import PolledWebhook, PollWindow
from bot.github import changes, ci
from bot.github.changes import ChangedComment, ChangedItem, IssueEvent
from bot.github.objects import to_instant
from bot.github.reader import NotOffered, build_repository_call, read_repository
from bot.orchestrator.inputs.admission import is_admitted
from bot.orchestrator.runtime.limits import PollingSettings
from bot.orchestrator.sync.import_differences import log_deleted_comments
from bot.orchestrator.sync.repository_import import RepositoryImport
from bot.record.comment import CommentKind
from bot.record.entry import Proposal
from bot.record.inbound import CommentWritten
from bot.record.payload import Received
from bot.record.snapshots import LISTED_EDIT_DELIVERY
from bot.state.base_branches import find_configured_base
from bot.state.feature_tables.agents import is_registered_bot
from bot.webhooks.translate import Malformed, Texts, TranslatedDelivery, translate

POLL_CAUSE_PREFIX = "poll:"
POLL_DELIVERY_ID = DeliveryId("poll")
FOLLOW_UP_INTERVALS = 6
"""For this many active intervals after a change, the lists that may show it are read at each poll, since they
may lag.
"""


class _ItemSummary(Record):
    """What an item's entry in the list of issues reveals about changes in the other lists."""

    at: Instant
    """When the item was last updated."""
    comments: int
    """The number of the item's comments."""
    marks: str
    """A fingerprint of the item's fields that change with an issue event."""

    @classmethod
    def from_item(cls, item: ChangedItem) -> _ItemSummary:
        relations = item.parent_issue_url, item.sub_issues_summary, item.issue_dependencies_summary
        marks = item.state, item.closed_at, item.extract_marks(), relations
        return cls(_get_update_time(item), item.comments, repr(marks))


class RepositoryPoll:
    """Polls the lists of one repository, and remembers between polls how far it has read them."""

    def __init__(
        self,
        make_import: Callable[[], RepositoryImport],
        pace: PollingSettings,
        since: Instant,
        polling_began_at: Instant,
    ) -> None:
        """Prepare the polling of a repository whose changes from ``since`` on may not be in the log.

        ``make_import`` returns the repository, together with the means to reach GitHub and the log.
        ``polling_began_at`` is the first start of polling on this log.
        """
        self._make_import = make_import
        self._pace = pace
        self._polling_began_at = polling_began_at
        self.changed_at = Instant(0)
        """When the repository last changed."""
        self.default_branch = ""
        self._follow_until: dict[ListReader[Any], Instant] = {}
        """Until when each list is read at every poll, because it may show a recent change late."""
        self._item_kinds: set[ItemKind] = set()
        self._first_page: dict[int, _ItemSummary] = {}
        """The items on the first page of the list of issues, by number."""
        self._last_activity_at: dict[int, Instant] = {}
        """For each recently changed item, the time up to which comments and events explain its changes."""
        self._transferred_at: dict[int, Instant] = {}
        """When each issue was transferred here. Its comments come with it, maybe at a later poll."""
        self._item_list = ListReader(changes.ITEMS, _get_update_time, since)
        self._comment_list = ListReader(changes.COMMENTS, _get_update_time, since)
        self._line_comment_list = ListReader(changes.LINE_COMMENTS, _get_update_time, since)
        self._event_list = ListReader(changes.EVENTS, _get_creation_time, since)
        self._workflow_run_list = ListReader(ci.COMPLETED_WORKFLOW_RUNS, _get_update_time, since)
        self._other_lists: tuple[ListReader[Any], ...] = (
            *(self._comment_list, self._line_comment_list, self._event_list),
            *(() if pace.is_beside_webhooks else (self._workflow_run_list,)),
        )

    @property
    def complete_until(self) -> Instant:
        """The time before which all changes of the repository are in the log."""
        return min(list_reader.complete_until for list_reader in (self._item_list, *self._other_lists))

    @property
    def items_polled_at(self) -> Instant:
        """When the list of issues was last read."""
        return self._item_list.polled_at

    @property
    def other_lists_polled_at(self) -> Instant:
        """The time since which all lists other than that of the issues have been read."""
        return min(list_reader.polled_at for list_reader in self._other_lists)

    def compute_next_poll_time(self, poll_schedule: PollSchedule) -> Instant:
        return poll_schedule.compute_next_items_poll(self._item_list.polled_at)

    async def poll(self, poll_schedule: PollSchedule, item_numbers: Iterable[int] = ()) -> None:
        """Read the lists that are due and the items with ``item_numbers``, and log their changes as webhooks.

        Raises Outage, which is a NotOffered if GitHub does not show the issues.
        """
        repo_import = self._make_import()
        since = self._item_list.since
        items = await self._read_list(repo_import, self._item_list)
        self._follow_affected_lists(items, repo_import.context.now)
        due_lists = self._select_due_lists(poll_schedule, repo_import.context.now)
        comments = await self._read_list_if_due(repo_import, self._comment_list, due_lists)
        line_comments = await self._read_list_if_due(repo_import, self._line_comment_list, due_lists)
        events = await self._read_list_if_due(repo_import, self._event_list, due_lists)
        runs = await self._read_list_if_due(repo_import, self._workflow_run_list, due_lists)
        changed_threads = ChangedThreads(repo_import, items.new)
        for number in item_numbers:
            await changed_threads.add_item_if_changed(number)
        await changed_threads.add_comments(CommentKind.COMMENT, comments.new)
        await changed_threads.add_comments(CommentKind.REVIEW_COMMENT, line_comments.new)
        await changed_threads.add_events(events.new)
        hooks = await self._build_webhooks(repo_import, changed_threads, since) if changed_threads.by_number else []
        await self.log_webhooks(repo_import, [*hooks, *map(webhooks.build_workflow_run_webhook, runs.new)])
        await self._detect_deletions(repo_import, items, changed_threads)
        for list_changes in (items, comments, line_comments, events, runs):
            list_changes.keep()

    async def log_webhooks(self, repo_import: RepositoryImport, hooks: Iterable[PolledWebhook]) -> None:
        """Translate ``hooks`` as the webhook endpoint does, and append those to the log that are not in it yet."""
        context = repo_import.context
        batch = list[Proposal]()
        texts = Texts(
            repo_import.around.salt,
            context.find_existing_text,
            lambda bot, repo: is_registered_bot(bot, repo, context.state),
            lambda repo: find_configured_base(context.state, repo),
        )
        for hook in hooks:
            if _is_change_logged(repo_import, hook.name):
                continue
            cause = _build_cause(repo_import, hook.name or f"change/{repo_import.around.salt().hex()}")
            envelope = webhooks.build_payload_envelope(
                repo_import.repository.snapshot, repo_import.installation, self.default_branch
            )
            try:
                payload = json.dumps(envelope | hook.payload).encode()
                delivery = LISTED_EDIT_DELIVERY if hook.unread else POLL_DELIVERY_ID
                translation = translate(hook.event, delivery, payload, texts)
            except Malformed as mistake:
                context.warn(f"{cause} is left out: {mistake}")
                continue
            if isinstance(translation, TranslatedDelivery) and is_admitted(translation.inbound, context.state):
                inbound = translation.inbound
                if hook.listed and isinstance(inbound, CommentWritten):
                    inbound = replace(inbound, imported=True)
                context.words.add_texts(translation.texts)
                batch.append(context.payload_cache.encode(Received(inbound), cause, translation.texts))
        if batch:
            await context.commit(*batch)

    async def _read_list[T](self, repo_import: RepositoryImport, list_reader: ListReader[T]) -> ListChanges[T]:
        call = list_reader.kind.build_call(repo_import.installation, repo_import.repository.snapshot.name)
        return await list_reader.read_changes(repo_import.send_request, call, self._pace, repo_import.context.now)

    async def _read_list_if_due[T](
        self, repo_import: RepositoryImport, list_reader: ListReader[T], due_lists: list[ListReader[Any]]
    ) -> ListChanges[T]:
        """Read a list if it is among ``due_lists``. If GitHub refuses it, note that, and do not ask for it
        for a day.
        """
        is_about_pulls = list_reader is self._line_comment_list
        if list_reader not in due_lists or (is_about_pulls and not repo_import.repository.snapshot.has_pull_requests):
            return ListChanges()
        try:
            return await self._read_list(repo_import, list_reader)
        except NotOffered as refusal:
            if is_about_pulls and await _has_just_lost_pull_requests(repo_import):
                return ListChanges()
            list_reader.refused_until = Instant(repo_import.context.now + DAY)
            activity = f"polling of {list_reader.kind.name} for {repo_import.repository.snapshot.name.owner}"
            repo_import.context.notices.record_availability(activity, str(refusal))
            return ListChanges()

    def _follow_affected_lists(self, items: ListChanges[ChangedItem], now: Instant) -> None:
        """Find out from the changed items which other lists may have changed, and have those read for a while.

        If the list of issues has several pages, it is assumed to have both issues and pull requests.
        """
        if items.first is not None:
            self._item_kinds = {*map(_get_item_kind, items.first)} if items.whole else {*ItemKind}
            self.changed_at = max((self.changed_at, *(_get_update_time(item.read) for item in items.first)))
        for item in items.new:
            summary = _ItemSummary.from_item(item.read)
            is_pull = _get_item_kind(item) is ItemKind.PULL_REQUEST
            before = self._first_page.get(item.read.number)
            is_untouched = _get_creation_time(item.read) == summary.at and not (item.read.labels or item.read.assignees)
            for list_reader, may_have_changed in (
                (self._comment_list, summary.comments > 0),
                (self._line_comment_list, is_pull),
                (self._event_list, summary.marks != before.marks if before else not is_untouched),
                (self._workflow_run_list, is_pull and item.read.state == "open"),
            ):
                if may_have_changed:
                    self._follow_until[list_reader] = Instant(now + FOLLOW_UP_INTERVALS * self._pace.active)

    def _select_due_lists(self, poll_schedule: PollSchedule, now: Instant) -> list[ListReader[Any]]:
        """Return the lists, other than that of the issues, that this poll has to read.

        A read that was missed while the machine slept is not made up for, since the list of issues shows
        where that is needed.
        """
        due = []
        for list_reader in self._other_lists:
            relevant_kinds = {ItemKind.PULL_REQUEST} if list_reader is self._line_comment_list else {*ItemKind}
            next_read_at = poll_schedule.compute_next_other_lists_poll(
                Instant(max(list_reader.polled_at, now - poll_schedule.items * 3 // 2))
            )
            if not relevant_kinds & self._item_kinds or now < list_reader.refused_until:
                list_reader.mark_up_to_date(self._pace, now)
            elif next_read_at <= now or now < self._follow_until.get(list_reader, 0):
                due.append(list_reader)
        return due

    async def _build_webhooks(
        self, repo_import: RepositoryImport, changed_threads: ChangedThreads, since: Instant
    ) -> list[PolledWebhook]:
        """Fetch the missing details of the changed items, and return the webhooks for their changes in order
        of time.
        """
        self._last_activity_at = {
            number: active_at for number, active_at in self._last_activity_at.items() if active_at >= since
        }
        for number, thread in changed_threads.by_number.items():
            thread.arrived = self._transferred_at.get(number, Instant(0))
            await threads.complete_thread(repo_import, thread, since)
            if thread.arrived:
                self._transferred_at[number] = thread.arrived
            thread.new = thread.new and not _is_change_logged(repo_import, f"{number}/opened")
            thread.explained = max(self._last_activity_at.get(number, since), thread.last_activity_at)
            self._last_activity_at[number] = thread.explained
            if self._pace.is_beside_webhooks:
                threads.drop_known_changes(repo_import, thread)
        app = repo_import.around.app or repo_import.state.app
        edits = await changed_threads.fetch_last_edits()
        window = PollWindow(since, self._polling_began_at, edits, app.user if app else None)
        hooks_by_thread = []
        for thread in changed_threads.by_number.values():
            is_already_known = self._pace.is_beside_webhooks and not thread.differs.other
            hooks = webhooks.build_thread_webhooks(
                thread, replace(window, since=FOREVER) if is_already_known else window
            )
            hooks = [hook for hook in hooks if not _is_change_logged(repo_import, hook.name)]
            hooks += [*webhooks.build_catch_up_webhook(thread, hooks, window)]
            hooks_by_thread.append(hooks + await threads.build_relation_webhooks(repo_import, thread, window.me))
        return webhooks.merge_webhooks_by_time(hooks_by_thread)

    async def _detect_deletions(
        self, repo_import: RepositoryImport, items: ListChanges[ChangedItem], changed_threads: ChangedThreads
    ) -> None:
        """Check for items that vanished from the first page of issues, and for deleted comments of the changed items.

        An item on the first page is missed at once when it goes. The daily comparison finds the other
        deletions.
        """
        if items.first is None:
            return
        page = {item.read.number: _ItemSummary.from_item(item.read) for item in items.first}
        oldest = 0 if items.whole else min((summary.at for summary in page.values()), default=0)
        for number, summary in sorted(self._first_page.items()):
            if number not in page and summary.at > oldest and number not in changed_threads.by_number:
                await comparing.check_missing_item(repo_import, number)
        for number, thread in changed_threads.by_number.items():
            before = self._first_page.get(number, _ItemSummary(FOREVER, 0, ""))
            expected_comments = before.comments + sum(
                comment.kind is CommentKind.COMMENT and comment.created_at > before.at for comment in thread.comments
            )
            if thread.has_unexplained_update or thread.item.read.comments < expected_comments:
                await log_deleted_comments(repo_import, thread.read)
        self._first_page = page


def _get_update_time(entry: ChangedItem | ChangedComment | ci.WorkflowRun) -> Instant:
    return to_instant(entry.updated_at)


def _get_creation_time(entry: IssueEvent | ChangedItem) -> Instant:
    return to_instant(entry.created_at)


def _get_item_kind(item: changes.ListEntry[ChangedItem]) -> ItemKind:
    return ItemKind.PULL_REQUEST if item.read.pull_request else ItemKind.ISSUE


def _build_cause(repo_import: RepositoryImport, name: str) -> str:
    """Return the key under which the log stores the repository's change called ``name``."""
    return f"{POLL_CAUSE_PREFIX}{repo_import.repo}/{name}"


def _is_change_logged(repo_import: RepositoryImport, name: str | None) -> bool:
    return name is not None and bool(repo_import.context.history.find_entries_by_key(_build_cause(repo_import, name)))


async def _has_just_lost_pull_requests(repo_import: RepositoryImport) -> bool:
    """Ask GitHub whether pull requests are turned off, which the list of repositories shows only later."""
    call = build_repository_call(repo_import.installation, repo_import.repository.snapshot.name)
    snapshot = read_repository(await repo_import.send_request(call))
    return snapshot is not None and not snapshot.has_pull_requests
