"""One poll of one repository: reads the lists that are due, and logs what is new.

The list of issues shows nearly every change, so the others are read when it has changed, and rarely otherwise.
"""

import json
from collections.abc import Callable, Iterable
from typing import Any, TypeVar

from bot.features.polling import comparing, threads, webhooks
from bot.features.polling.lists import Changed, ListReader
from bot.features.polling.schedule import Turns
from bot.features.polling.threads import Threads
from bot.features.polling.webhooks import Hook, Window
from bot.frozen import dataclass, replace
from bot.github import changes, ci
from bot.github.changes import ChangedComment, ChangedItem, IssueEvent
from bot.github.objects import instant
from bot.github.reader import NotOffered
from bot.orchestrator.inputs.admission import is_admitted
from bot.orchestrator.runtime.limits import PollingSettings
from bot.orchestrator.sync.import_differences import log_deleted_comments
from bot.orchestrator.sync.import_piece import RepositoryImport
from bot.record.comment import CommentKind
from bot.record.entry import Proposal
from bot.record.inbound import CommentWritten
from bot.record.payload import Received
from bot.record.snapshots import LISTED_EDIT_DELIVERY
from bot.state.feature_tables.agents import is_registered_bot
from bot.vocabulary import DAY, FOREVER, DeliveryId, Instant, ItemKind
from bot.webhooks.translate import Malformed, Texts, Translated, translate

T = TypeVar("T")
PREFIX = "poll:"
DELIVERY = DeliveryId("poll")
FOLLOWED = 6
"""For so many active intervals after a change, the lists that may show it are read at each turn: they may lag."""


@dataclass(frozen=True, slots=True)
class _Shown:
    """What an item's entry says of its other lists. ``marks``: what changes with an issue event."""

    at: Instant
    comments: int
    marks: str

    @classmethod
    def of(cls, item: ChangedItem) -> "_Shown":
        relations = item.parent_issue_url, item.sub_issues_summary, item.issue_dependencies_summary
        marks = item.state, item.closed_at, item.marks(), relations
        return cls(_updated(item), item.comments, repr(marks))


class RepositoryPoll:
    """``work`` returns the repository, and how to reach GitHub and the log. ``changed``: when it last changed.

    ``since``: from when on its changes may not be in the log. ``began``: the first start of polling on this log.
    """

    def __init__(
        self,
        work: Callable[[], RepositoryImport],
        pace: PollingSettings,
        since: Instant,
        began: Instant,
    ) -> None:
        self._work = work
        self._pace = pace
        self._began = began
        self.changed = Instant(0)
        self.default_branch = ""
        self._followed: dict[ListReader[Any], Instant] = {}
        self._kinds: set[ItemKind] = set()
        self._page: dict[int, _Shown] = {}
        """The first page of the items, by number."""
        self._explained: dict[int, Instant] = {}
        self._arrived: dict[int, Instant] = {}
        """When issues were transferred here. Their comments come with them, maybe at a later poll."""
        self._items = ListReader(changes.ITEMS, _updated, since)
        self._comments = ListReader(changes.COMMENTS, _updated, since)
        self._line_comments = ListReader(changes.LINE_COMMENTS, _updated, since)
        self._events = ListReader(changes.EVENTS, _created, since)
        self._runs = ListReader(ci.ENDED_RUNS, _updated, since)
        self._others: tuple[ListReader[Any], ...] = (
            *(self._comments, self._line_comments, self._events),
            *(() if pace.is_beside_webhooks else (self._runs,)),
        )

    @property
    def complete(self) -> Instant:
        """All changes before this time are in the log."""
        return min(entries.complete for entries in (self._items, *self._others))

    @property
    def polled(self) -> Instant:
        return self._items.asked

    @property
    def others_polled(self) -> Instant:
        return min(entries.asked for entries in self._others)

    def due(self, turns: Turns) -> Instant:
        return turns.of_items(self._items.asked)

    async def poll(self, turns: Turns) -> None:
        """Raises Outage: NotOffered if GitHub does not show the issues."""
        work = self._work()
        since = self._items.since
        items = await self._read(work, self._items)
        self._note(items, work.context.now)
        due = self._due_lists(turns, work.context.now)
        comments = await self._read_other(work, self._comments, due)
        line_comments = await self._read_other(work, self._line_comments, due)
        events = await self._read_other(work, self._events, due)
        runs = await self._read_other(work, self._runs, due)
        changed = Threads(work, items.new)
        await changed.add_comments(CommentKind.COMMENT, comments.new)
        await changed.add_comments(CommentKind.REVIEW_COMMENT, line_comments.new)
        await changed.add_events(events.new)
        hooks = await self._hooks(work, changed, since) if changed.all else []
        await self.log(work, [*hooks, *map(webhooks.run, runs.new)])
        await self._look_for_gone(work, items, changed)
        for read in (items, comments, line_comments, events, runs):
            read.keep()

    async def log(self, work: RepositoryImport, hooks: Iterable[Hook]) -> None:
        """Translate ``hooks`` as the endpoint does, and append those that are not in the log."""
        context = work.context
        batch = list[Proposal]()
        texts = Texts(
            work.around.salt,
            context.find_existing_text,
            lambda bot, repo: is_registered_bot(bot, repo, context.state),
        )
        for hook in hooks:
            if _is_logged(work, hook.name):
                continue
            cause = _cause(work, hook.name or f"change/{work.around.salt().hex()}")
            around = webhooks.envelope(
                work.repository.snapshot, work.installation, self.default_branch
            )
            try:
                payload = json.dumps(around | hook.payload).encode()
                delivery = LISTED_EDIT_DELIVERY if hook.unread else DELIVERY
                meaning = translate(hook.event, delivery, payload, texts)
            except Malformed as mistake:
                context.warn(f"{cause} is left out: {mistake}")
                continue
            if isinstance(meaning, Translated) and is_admitted(meaning.inbound, context.state):
                inbound = meaning.inbound
                if hook.listed and isinstance(inbound, CommentWritten):
                    inbound = replace(inbound, imported=True)
                context.words.add_texts(meaning.texts)
                batch.append(context.payload_cache.encode(Received(inbound), cause, meaning.texts))
        if batch:
            await context.commit(*batch)

    async def _read(self, work: RepositoryImport, entries: ListReader[T]) -> Changed[T]:
        call = entries.kind.call(work.installation, work.repository.snapshot.name)
        return await entries.read(work.send_request, call, self._pace, work.context.now)

    async def _read_other(
        self, work: RepositoryImport, entries: ListReader[T], due: list[ListReader[Any]]
    ) -> Changed[T]:
        if entries not in due:
            return Changed()
        try:
            return await self._read(work, entries)
        except NotOffered as refusal:
            entries.refused_until = Instant(work.context.now + DAY)
            what = f"polling of {entries.kind.name} for {work.repository.snapshot.name.owner}"
            work.context.notices.note(what, str(refusal))
            return Changed()

    def _note(self, items: Changed[ChangedItem], now: Instant) -> None:
        """Note which other lists may have changed. A list with several pages may have both kinds of items."""
        if items.first is not None:
            self._kinds = {*map(_kind, items.first)} if items.whole else {*ItemKind}
            self.changed = max((self.changed, *(_updated(item.read) for item in items.first)))
        for item in items.new:
            shown = _Shown.of(item.read)
            pull = _kind(item) is ItemKind.PULL_REQUEST
            before = self._page.get(item.read.number)
            plain = _created(item.read) == shown.at and not (
                item.read.labels or item.read.assignees
            )
            for entries, changed in (
                (self._comments, shown.comments > 0),
                (self._line_comments, pull),
                (self._events, shown.marks != before.marks if before else not plain),
                (self._runs, pull and item.read.state == "open"),
            ):
                if changed:
                    self._followed[entries] = Instant(now + FOLLOWED * self._pace.active)

    def _due_lists(self, turns: Turns, now: Instant) -> list[ListReader[Any]]:
        """A turn that was missed in a sleep is not made up for: the list of issues shows where that is needed."""
        due = []
        for entries in self._others:
            needs = {ItemKind.PULL_REQUEST} if entries is self._line_comments else {*ItemKind}
            turn = turns.of_others(Instant(max(entries.asked, now - turns.items * 3 // 2)))
            if not needs & self._kinds or now < entries.refused_until:
                entries.skip(self._pace, now)
            elif turn <= now or now < self._followed.get(entries, 0):
                due.append(entries)
        return due

    async def _hooks(self, work: RepositoryImport, changed: Threads, since: Instant) -> list[Hook]:
        self._explained = {number: at for number, at in self._explained.items() if at >= since}
        for number, thread in changed.all.items():
            thread.arrived = self._arrived.get(number, Instant(0))
            await threads.complete(work, thread, since)
            if thread.arrived:
                self._arrived[number] = thread.arrived
            thread.new = thread.new and not _is_logged(work, f"{number}/opened")
            thread.explained = max(self._explained.get(number, since), thread.last_act)
            self._explained[number] = thread.explained
            if self._pace.is_beside_webhooks:
                threads.leave_out_known(work, thread)
        app = work.around.app or work.state.app
        edits = await changed.editors()
        window = Window(since, self._began, edits, app.user if app else None)
        each = []
        for thread in changed.all.values():
            known = self._pace.is_beside_webhooks and not thread.differs.other
            hooks = webhooks.hooks_of(thread, replace(window, since=FOREVER) if known else window)
            hooks = [hook for hook in hooks if not _is_logged(work, hook.name)]
            hooks += [*webhooks.rest_of(thread, hooks, window)]
            each.append(hooks + await threads.relations(work, thread, window.me))
        return webhooks.in_order(each)

    async def _look_for_gone(
        self, work: RepositoryImport, items: Changed[ChangedItem], changed: Threads
    ) -> None:
        """What was on the first page is missed at once if it goes; for the rest there is the daily look."""
        if items.first is None:
            return
        page = {item.read.number: _Shown.of(item.read) for item in items.first}
        oldest = 0 if items.whole else min((shown.at for shown in page.values()), default=0)
        for number, shown in sorted(self._page.items()):
            if number not in page and shown.at > oldest and number not in changed.all:
                await comparing.gone(work, number)
        for number, thread in changed.all.items():
            before = self._page.get(number, _Shown(FOREVER, 0, ""))
            count = before.comments + sum(
                comment.kind is CommentKind.COMMENT and comment.created_at > before.at
                for comment in thread.comments
            )
            if thread.unexplained or thread.item.read.comments < count:
                await log_deleted_comments(work, thread.read)
        self._page = page


def _updated(entry: ChangedItem | ChangedComment | ci.WorkflowRun) -> Instant:
    return instant(entry.updated_at)


def _created(entry: IssueEvent | ChangedItem) -> Instant:
    return instant(entry.created_at)


def _kind(item: changes.Listed[ChangedItem]) -> ItemKind:
    return ItemKind.PULL_REQUEST if item.read.pull_request else ItemKind.ISSUE


def _cause(work: RepositoryImport, name: str) -> str:
    return f"{PREFIX}{work.repo}/{name}"


def _is_logged(work: RepositoryImport, name: str | None) -> bool:
    return name is not None and bool(work.context.history.by_key(_cause(work, name)))
