"""What the coroutines of one replica share: the state, the time, the log, GitHub, and the texts.

A coroutine that proposes an entry continues once the state includes it. While another replica leads, nothing is
proposed or sent.
"""

import asyncio
from collections import deque
from collections.abc import AsyncIterator, Awaitable, Callable, Iterable
from concurrent.futures import ThreadPoolExecutor
from dataclasses import replace
from functools import partial
from typing import Any

from bot import frozen
from bot.errors import Outage
from bot.frozen import dataclass
from bot.github.notices import Notices
from bot.github.pacer import Pacer
from bot.github.port import Call, NoAnswer, NoToken, Outcome
from bot.log.outcome import Disputed, NoLeader, NotCommitted, OutcomeUnknown, Overloaded
from bot.log.port import Fence
from bot.orchestrator.inputs.situation import ParsedTexts, TextRequest
from bot.orchestrator.inputs.text_parsing import fetched, parsed, unread
from bot.orchestrator.runtime.call_queue import CallQueue
from bot.orchestrator.runtime.contact import Contact
from bot.orchestrator.runtime.delays import Delays
from bot.orchestrator.runtime.freshness import Freshness
from bot.orchestrator.runtime.limits import Limits
from bot.orchestrator.runtime.locks import Locks
from bot.orchestrator.runtime.own_entries import OwnEntries
from bot.orchestrator.runtime.ports import Ports
from bot.orchestrator.runtime.scheduler import Result, Scheduler, Signal
from bot.orchestrator.runtime.text_cache import TextCache
from bot.record.action import Refresh
from bot.record.entry import CommittedEntry, Proposal
from bot.record.inbound import (
    Inbound,
    InstallationChanged,
    ItemDeleted,
    ItemTransferred,
    RepositoryChanged,
)
from bot.record.payload import Erased, Payload, Received
from bot.record.text import Place, Text
from bot.state.feature_tables.standing_back import is_standing_back
from bot.state.fold import evolve
from bot.state.model import State
from bot.state.pending import is_beyond_clock_skew
from bot.state.repo_settings import find_master_issues
from bot.system.notifier import Notifier
from bot.vocabulary import Duration, Index, InstallationId, Instant, IssueId, RepoId, Term, TextId

GOING = (InstallationChanged, RepositoryChanged, ItemTransferred, ItemDeleted)
"""Changes after which texts may be erased."""

SHORT = 2_000
"""Up to this many characters are parsed on the event loop, since handing them to a thread would take longer."""

MANY_LINKS = 2_000
"""From this many on, a master issue's roll-up or proposal may take a tenth of a second."""

BUSY_PAUSE = 0.05
"""Seconds until a proposal is offered again when the log is full or has no leader."""

CONFIRMED = Duration(250)
"""A write that is delayed by more than this, by a new token, a slow connection or a freeze, confirms the lead again."""

BRIEF = Duration(60_000)
"""A shorter absence changes nothing."""
ABSENCES = 100
"""So many are remembered. Each is in the log soon after it has ended, if it matters."""


@dataclass(slots=True)
class _Watch:
    look: Callable[[State], object]
    seen: object
    signal: Signal


class Context:
    """``fence``: the term that this replica leads, if it does. ``since``: when it began to lead, came back from an
    absence, or had its clock corrected. ``absences``: from when to when it was stopped, asleep or offline.
    ``inbounds``: the inbound of each waiting cause; ``leaving``: the causes among them that may erase
    texts. ``surveyed``: whether a survey has finished since the start. ``upgrading``: see ``EarlierEntries``.
    ``shut_out`` is called with an installation that gives no token, ``clock_set_back`` when all waits must restart.
    ``broken`` is done when this replica must end.
    ``caught_up`` wakes the writes that wait for ``freshness``.
    """

    def __init__(self, ports: Ports, pacer: Pacer, pages: str, limits: Limits) -> None:
        self.state = State()
        self.history = ports.history
        self.words = TextCache(ports.history.text)
        self.own = OwnEntries()
        self.pages = pages
        self.limits = limits
        self.crews = ports.crews
        self.session = ports.session
        self.warn = ports.warn
        self.library = ports.library
        self.as_user = ports.as_user
        self.lookout = ports.lookout
        self.copied_upto = ports.copied_upto
        self.fence: Fence | None = None
        self.since = Instant(0)
        self.inbounds: dict[str, Inbound] = {}
        self.leaving: set[str] = set()
        self.stopping = False
        self.delays = Delays()
        self.surveyed = False
        self.upgrading = False
        self.unknown_rights: set[RepoId] = set()
        """The repositories with texts of a scan that must be decided again before ecos writes."""
        self.notices = Notices(ports.warn)
        self.shut_out: Callable[[InstallationId], None] = lambda _: None
        self.survey_wanted: Callable[[], None] = lambda: None
        self.contact = Contact(ports.warn, polls=not limits.has_webhooks)
        self.absences: deque[tuple[Instant, Instant]] = deque(maxlen=ABSENCES)
        self.caught_up: Callable[[], None] = lambda: None
        self.check_readers: Callable[[Iterable[RepoId]], Awaitable[None]] | None = None
        """Brings the readers of repositories up to date before ecos writes there."""
        self.clock_set_back: Callable[[], None] = lambda: None
        self.broken: asyncio.Future[None] = asyncio.get_running_loop().create_future()
        self.scheduler = Scheduler(lambda: self.now, self.broke)
        self._ports = ports
        self._machine = ports.machine or ports.now
        self.freshness = Freshness(self, self._machine)
        self._pacer = pacer
        self._latest = Instant(0)
        self._reader = ThreadPoolExecutor(1, thread_name_prefix="reader")
        self._renderer = ThreadPoolExecutor(1, thread_name_prefix="renderer")
        self.rendered_at: dict[Refresh, Instant] = {}
        """When each slow text was last rendered for a write."""
        self.advanced = Notifier()
        """Rings after each batch of entries, for requests. Workers use :meth:`watch`."""
        self._told: dict[Index, Signal] = {}
        self._late: dict[tuple[str, str, bytes], Signal] = {}
        self._undecided: dict[str, list[Signal]] = {}
        self.begin(persistent=True)

    def begin(self, *, persistent: bool) -> None:
        """Cancel all coroutines, the persistent ones only if ``persistent``. All pending work is in the log."""
        self.scheduler.cancel(persistent=persistent)
        self._watches: list[_Watch] = []
        self.since = self.now
        self.locks = Locks(self.scheduler)
        self.outgoing = CallQueue(self._pacer, self.scheduler, lambda: self.now)

    def recall(self) -> None:
        """Have the pacer count what was written before this replica began to lead."""
        self._pacer.recall(self.state.written, self.now)

    def broke(self, error: BaseException | None) -> None:
        """End this replica, with ``error`` if a coroutine did not handle it."""
        self.scheduler.cancel(persistent=True)
        if self.broken.done():
            return
        if error is None:
            self.broken.set_result(None)
        else:
            self.broken.set_exception(error)

    def close(self) -> None:
        self.scheduler.cancel(persistent=True)
        self._reader.shutdown(wait=False, cancel_futures=True)
        self._renderer.shutdown(wait=False, cancel_futures=True)

    def resume(self, state: State, inbounds: dict[str, Inbound]) -> None:
        """Start from the state of the log; ``inbounds`` are those of its waiting causes."""
        self.state = state
        self.inbounds = inbounds
        self.leaving = {cause for cause, one in inbounds.items() if isinstance(one, GOING)}

    @property
    def now(self) -> Instant:
        """The current time. After a small step back of the clock, it stands still until the clock catches up."""
        reported = self._ports.now()
        if reported >= self._latest:
            before = self._latest
            self._latest = reported
            if self.limits.asleep and before and reported - before > self.limits.asleep:
                self.was_away(self.contact.lost_at if self.contact.offline else before)
        elif is_beyond_clock_skew(self._latest, reported):
            self._pacer.set_back(Duration(self._latest - reported))
            self._latest = reported
            self.clock_set_back()
        return self._latest

    def was_away(self, left: Instant) -> None:
        """Note an absence that ends now. Watches of ``since`` hear of it."""
        if self._latest - left >= BRIEF:
            self.absences.append((left, self._latest))
            self.since = self._latest
            self.scheduler.soon(self.recorded)

    def github_answered(self) -> None:
        """Called by the poller each time that GitHub has listed the repositories."""
        now = self.now
        if self.contact.offline:
            self.was_away(self.contact.lost_at)
        self.contact.answered(now)

    def has_read(self, until: Instant, repo: RepoId) -> bool:
        """Whether polling has read the changes ``until`` then and of the last absence, and works in ``repo``."""
        contact = self.contact
        if not contact.polls:
            return True
        is_fresh = not contact.offline and self.freshness.why_stale(repo) is None
        return is_fresh and contact.read_until >= max(until, self.since)

    def next_poll(self) -> Instant:
        """When to ask :meth:`has_read` again."""
        assert self.limits.polling is not None, "asked only while polling is behind"
        return Instant(self.now + self.limits.polling.retry)

    @property
    def term(self) -> Term:
        """The term that this replica leads."""
        assert self.fence is not None, "asked by leaders only"
        return self.fence.term

    def put_off(self, work: str, why: str, failures: int, name: str = "") -> Instant:
        """Report why ``work`` waits after ``failures`` in a row, and return the retry time. ``name``: for logs."""
        wait = self.limits.pause(failures)
        polling = self.limits.polling
        if polling and self.contact.polls and self.contact.taking_over:  # no poller ends the wait
            wait = min(wait, polling.retry)
        again = Instant(self.now + wait)
        self.delays.note(work, why, again, self.now)
        self.contact.warn(f"{name or work}: {why}", f"; asked again in {wait / 1000:.0f} s")
        return again

    async def rest(self, again: Instant) -> None:
        """Wait for the retry time ``again``, or for the end of an outage."""
        if again > self.now:
            await self.contact.rest(Signal(self.scheduler), again)

    def standing(self, place: Place, content: str) -> TextId | None:
        """The text of the item's title or body if that is known to be ``content``.

        None while texts may be about to be erased: the known one would go, but the new one must stay.
        """
        item = self.state.items.get(IssueId(place.repo, place.number))
        if item is None or self.leaving:
            return None
        for text in (item.title, item.body):
            if text is not None and self.words(text) == content:
                return text
        return None

    def watch(self, look: Callable[[State], object], signal: Signal | None = None) -> Signal:
        """A signal that is set whenever ``look`` returns another object than before."""
        signal = signal or Signal(self.scheduler)
        self._watches.append(_Watch(look, look(self.state), signal))
        return signal

    def record(self, committed: CommittedEntry) -> Payload | None:
        """Fold one entry. Returns its payload, unless it changes nothing."""
        entry = committed.entry
        before = self.state
        payload = self.own.decode(entry) if committed.first else None
        after = evolve.fold_decoded_entry(before, committed, payload)
        self.state = after
        self._ports.folded(before, after, payload)
        key = entry.key
        waiting = after.waiting.get(entry.key)
        if type(payload) is Received:
            self.inbounds[key] = payload.inbound
            if type(payload.inbound) in GOING:
                self.leaving.add(key)
        elif type(payload) is Erased:
            self.words.forget(payload.texts)
        if waiting is None:
            self.inbounds.pop(key, None)
            self.leaving.discard(key)
        if self._undecided and (waiting is None or waiting.parked is not None):
            for signal in self._undecided.pop(key, ()):
                signal.set()
        _wake(self._told, entry.index)
        if self._late:
            _wake(self._late, (entry.kind, key, entry.payload))
        return payload

    def recorded(self) -> None:
        """After a batch of entries is folded, set the signals of the watches whose object changed."""
        self.freshness.note_decisions()
        self.advanced.ring()
        for watch in self._watches:
            seen = watch.look(self.state)
            if seen is not watch.seen:
                watch.seen = seen
                watch.signal.set()

    async def propose(self, payload: Payload, cause: str, texts: tuple[Text, ...] = ()) -> None:
        await self.commit(self.own.encode(payload, cause, texts))

    async def commit(self, *batch: Proposal) -> None:
        """Return when the state includes all of ``batch``. With PBFT it may raise Disputed."""
        if self.fence is not None:
            batch = tuple([frozen.replace(one, term=self.fence.term) for one in batch])
        while True:
            try:
                receipts = await self._ports.log.append(batch)
            except (Overloaded, NoLeader):
                await asyncio.sleep(BUSY_PAUSE)
                continue
            except OutcomeUnknown:
                index = await self._found(batch[-1])
            except Disputed:
                raise
            except Outage as error:  # without a working log nothing may be done
                self.broke(error)
                await self.scheduler.for_ever()
            else:
                index = receipts[-1].index
            if index > self.state.applied:
                signal = Signal(self.scheduler)
                self._told[index] = signal
                await signal.wait()
            return

    async def decided(self, cause: str) -> None:
        """Return when ``cause`` is decided or parked."""
        waiting = self.state.waiting.get(cause)
        if waiting is not None and waiting.parked is None:
            signal = Signal(self.scheduler)
            self._undecided.setdefault(cause, []).append(signal)
            await signal.wait()

    async def send(self, call: Call, *, background: bool = False) -> Outcome:
        """Send ``call`` as soon as the pacer allows it. ``background``: as for the pacer."""
        await self.outgoing.admitted(call, background)
        return await self.send_now(call)

    def count_affordable_reads(self, wanted: int) -> float:
        """Return how many of ``wanted`` reads a minute GitHub's limits allow a steady background task now."""
        return self._pacer.count_affordable_reads(wanted, self.now)

    def find_end_of_limit(self, installation: InstallationId | None) -> Instant:
        """Return until when GitHub's rate limits keep background reads back; that may be in the past."""
        return self._pacer.find_end_of_limit(installation)

    async def send_now(self, call: Call) -> Outcome:
        """Send ``call``, which the pacer has allowed; a write only if this replica still leads."""
        if self.stopping:
            await self.scheduler.for_ever()
        if call.writes:
            call = replace(call, veto=partial(self._lapsed, self._machine()))
            if (refusal := await self._unconfirmed()) is not None:
                return NoAnswer(refusal, sent=False)
        outcome = await self._ports.github.send(call)
        self._pacer.note(call, outcome, self.now)
        self.notices.hear(call, outcome)
        if isinstance(outcome, NoToken):
            self.shut_out(outcome.installation)
        return outcome

    async def read(self, look: TextRequest) -> ParsedTexts:
        """Fetch and parse texts of the side table, long ones off the event loop."""
        contents = fetched(look, self.words)
        short = sum(map(len, contents.values())) <= SHORT
        if short or sum(len(contents[text]) for text in unread(look, contents)) <= SHORT:
            return parsed(look, contents)
        return await asyncio.get_running_loop().run_in_executor(
            self._reader, parsed, look, contents
        )

    async def in_thread(self, work: Callable[[], Result]) -> Result:
        # Do not use the thread that parses texts, since decisions wait for it.
        return await asyncio.to_thread(work)

    def is_slow(self, item: IssueId) -> bool:
        """Whether texts for ``item`` must be rendered off the event loop. A proposal reads all links."""
        return len(self.state.links) >= MANY_LINKS and item in find_master_issues(self.state)

    async def rendered(self, render: Callable[[Callable[[TextId], str | None]], Result]) -> Result:
        """In one thread for all, since each further one delays the event loop. ``render`` gets a reader of texts."""
        with self.words.lent() as words:
            return await asyncio.get_running_loop().run_in_executor(self._renderer, render, words)

    def tail(self, after: Index) -> AsyncIterator[tuple[CommittedEntry, ...]]:
        return self._ports.log.tail(after)

    async def _unconfirmed(self) -> str | None:
        """Why this replica must not write now, if so: another replica may have taken the lead during a long pause."""
        assert self.fence is not None, "only a leader writes"
        try:
            await self._ports.log.confirm(self.fence)
        except NotCommitted as refusal:
            return str(refusal)
        if self.lookout.unchecked or is_standing_back(self.state):
            return "another installation of ecos seems to write too"
        return None

    async def _lapsed(self, asked: Instant) -> str | None:
        return None if 0 <= self._machine() - asked < CONFIRMED else await self._unconfirmed()

    async def _found(self, proposal: Proposal) -> Index:
        """The index of ``proposal`` in the log. A leader's entry is lost only with its lead or its disk."""
        wanted = (proposal.kind, proposal.key, proposal.payload)
        for one in self.history.by_key(proposal.key):
            if (one.entry.kind, one.entry.key, one.entry.payload) == wanted:
                return one.entry.index
        signal = Signal(self.scheduler)
        self._late[wanted] = signal
        await signal.wait()
        return self.state.applied


def _wake(signals: dict[Any, Signal], key: object) -> None:
    if (signal := signals.pop(key, None)) is not None:
        signal.set()
