"""Holds what the coroutines of one replica share: the state, the time, the log, GitHub, and the texts.

A coroutine that proposes an entry continues once the state includes it. While another replica leads, nothing
is proposed or sent.
"""

import asyncio
from collections import deque
from collections.abc import AsyncIterator, Awaitable, Callable, Iterable
from concurrent.futures import ThreadPoolExecutor
from copy import replace
from functools import partial
from typing import Any

from msgspec import Struct

from bot.basics.errors import Outage
from bot.basics.vocabulary import DraftId, Duration, Index, InstallationId, Instant, IssueId, RepoId, Term, TextId
from bot.github.notices import ApiWarningTracker
from bot.github.pacer import Pacer
from bot.github.port import Call, GitHubAnswer, NoAnswer, NoToken, Outcome
from bot.log.errors import Disputed, NoLeader, NotCommitted, OutcomeUnknown, Overloaded
from bot.log.port import Fence
from bot.orchestrator.inputs.situation import ParsedTexts, TextRequest
from bot.orchestrator.inputs.text_parsing import fetch_texts, list_texts_to_parse, parse_texts
from bot.orchestrator.runtime.call_queue import CallQueue
from bot.orchestrator.runtime.delays import WorkDelays
from bot.orchestrator.runtime.freshness import FreshnessTracker
from bot.orchestrator.runtime.github_contact import GitHubContact
from bot.orchestrator.runtime.lasting_answers import LastingAnswers
from bot.orchestrator.runtime.limits import ReplicaLimits
from bot.orchestrator.runtime.locks import StateKeyLocks
from bot.orchestrator.runtime.payload_cache import PayloadCache
from bot.orchestrator.runtime.ports import Ports
from bot.orchestrator.runtime.scheduler import Scheduler, WakeSignal
from bot.orchestrator.runtime.text_cache import TextCache
from bot.record.action import RefreshItemAspect
from bot.record.draft import ModelUsage
from bot.record.entry import CommittedEntry, Proposal
from bot.record.inbound import Inbound, InstallationChanged, ItemDeleted, ItemTransferred, RepositoryChanged
from bot.record.payload import Payload, Received, TextsErased
from bot.record.text import Place, Text
from bot.state.feature_tables.batches import iter_batch_filings, iter_batch_starts
from bot.state.feature_tables.standing_back import is_standing_back
from bot.state.fold import evolve
from bot.state.model import State
from bot.state.pending import is_beyond_clock_skew
from bot.state.repo_settings import find_master_issues
from bot.system.notifier import Notifier

ERASING_INBOUNDS = (InstallationChanged, RepositoryChanged, ItemTransferred, ItemDeleted)
"""The types of inbounds after which texts may be erased."""

MAX_INLINE_PARSE_CHARS = 2_000
"""Up to this many characters are parsed on the event loop, since handing them to a thread would take longer."""

MANY_LINKS = 2_000
"""The number of links from which rendering a master issue's roll-up or draft may take a tenth of a second."""

MANY_LINKS_OF_ITEM = 100
"""An item with more links is not read again for each event of a burst, since each reading visits all of them."""

APPEND_RETRY_SECONDS = 0.05
"""The seconds to wait before proposing an entry again when the log is full or has no leader."""

LEAD_CONFIRMATION_TTL = Duration(250)
"""How long a confirmation that this replica leads stays valid for a write.

A write that a new token, a slow connection or a freeze delays for longer confirms the lead again.
"""

MIN_ABSENCE = Duration(60_000)
"""The shortest absence (a stop, a sleep or an outage) that is recorded. A shorter one changes nothing."""
MAX_REMEMBERED_ABSENCES = 100
"""The number of absences that are kept in memory. An absence that matters is in the log soon after it has ended."""


def has_many_links(item: IssueId, state: State) -> bool:
    return len(state.links_of.get(item, ())) > MANY_LINKS_OF_ITEM


async def run_in_thread[Result](work: Callable[[], Result]) -> Result:
    """Call ``work`` off the event loop, and return its result."""
    # Do not use the thread that parses texts, since decisions wait for it.
    return await asyncio.to_thread(work)


class _StateWatch(Struct):
    """A subscription that sets ``signal`` whenever a selected part of the state is replaced."""

    observe: Callable[[State], object]
    """Selects the watched object from the state."""
    seen: object
    """The object that ``observe`` returned last."""
    signal: WakeSignal


class WorkerContext:
    """The services that all workers of one replica use to read the state, append to the log and call GitHub."""

    def __init__(self, ports: Ports, pacer: Pacer, pages: str, limits: ReplicaLimits) -> None:
        self.state = State()
        self.history = ports.history
        self.words = TextCache(ports.history.get_text)
        """Returns the content of a text of the side table, through a cache."""
        self.payload_cache = PayloadCache()
        self.pages = pages
        """The base URL of GitHub's web pages."""
        self.limits = limits
        self.crews = ports.crews
        self.may_have_model = ports.may_have_model
        self.planning_profile = ports.planning_profile
        self.drafting_profile = ports.drafting_profile
        self.job_board = ports.job_board
        self.session = ports.session
        self.warn = ports.warn
        self.library = ports.library
        self.as_user = ports.as_user
        self.lookout = ports.lookout
        self.copied_upto = ports.copied_upto
        self.fence: Fence | None = None
        """The proof of the term that this replica leads, or None if it does not lead."""
        self.active_since = Instant(0)
        """When this replica last began to lead, came back from an absence, or had its clock corrected."""
        self.inbounds: dict[str, Inbound] = {}
        """The inbound of each cause that waits for its decision."""
        self.erasing_causes: set[str] = set()
        """The waiting causes whose decision may erase texts."""
        self.stopping = False
        self.delays = WorkDelays()
        self.has_surveyed = False
        """Whether a survey has finished since the start."""
        self.is_upgrading = False
        """Whether ``EarlierEntries`` is upgrading a log that an earlier version of ecos wrote."""
        self.earlier_comments: dict[RefreshItemAspect, State] = {}
        """For each comment that still has the words of an earlier release, a state whose facts it shows."""
        self.unknown_rights: set[RepoId] = set()
        """The repositories with texts of a scan that must be decided again before ecos writes."""
        self.notices = ApiWarningTracker(ports.warn)
        self.on_token_refused: Callable[[InstallationId], None] = lambda _: None
        """Called with an installation for which GitHub gives no token."""
        self.request_survey: Callable[[], None] = lambda: None
        self.contact = GitHubContact(ports.warn, polls=not limits.has_webhooks)
        self.absences: deque[tuple[Instant, Instant]] = deque(maxlen=MAX_REMEMBERED_ABSENCES)
        """The start and the end of each recent period in which this replica was stopped, asleep or offline."""
        self.on_caught_up: Callable[[], None] = lambda: None
        """Called to wake the writes that wait for ``freshness``."""
        self.check_readers: Callable[[Iterable[RepoId]], Awaitable[None]] | None = None
        """Brings the readers of repositories up to date before ecos writes there."""
        self.catch_up_on_uses: Callable[[], Awaitable[None]] | None = None
        """Waits briefly, in a coroutine of the scheduler, until the table of uses has the latest pushes."""
        self.on_clock_set_back: Callable[[], None] = lambda: None
        """Called when the clock was set back, so that all waits must restart."""
        self.termination: asyncio.Future[None] = asyncio.get_running_loop().create_future()
        """A future that is done when this replica must end."""
        self.scheduler = Scheduler(lambda: self.now, self.terminate)
        self._ports = ports
        self._machine_clock = ports.machine or ports.now
        self.freshness = FreshnessTracker(self, self._machine_clock)
        self._pacer = pacer
        self._latest_time = Instant(0)
        self._parse_executor = ThreadPoolExecutor(1, thread_name_prefix="reader")
        self._render_executor = ThreadPoolExecutor(1, thread_name_prefix="renderer")
        self.rendered_at: dict[RefreshItemAspect, Instant] = {}
        """When each slow text was last rendered for a write."""
        self.postponed_at: dict[RefreshItemAspect, Instant] = {}
        """When a worker last had each text wait, since it was about to log a change to that text."""
        self.advanced = Notifier()
        """Notifies API requests after each batch of log entries. Workers use :meth:`watch_state` instead."""
        self._signals_by_index: dict[Index, WakeSignal] = {}
        self._signals_by_proposal: dict[tuple[str, str, bytes], WakeSignal] = {}
        self._signals_by_cause: dict[str, list[WakeSignal]] = {}
        self.reset_coroutines(persistent=True)

    def reset_coroutines(self, *, persistent: bool) -> None:
        """Cancel the coroutines, and start afresh with no watches, locks or queued calls.

        The persistent coroutines are cancelled only if ``persistent`` is true. Nothing is lost, since all
        pending work is in the log.
        """
        self.scheduler.cancel(persistent=persistent)
        if persistent:
            self.reserved_model_budgets: dict[DraftId, ModelUsage] = {}
            """What each draft that is being written may use of the day's budget for models."""
        self._watches: list[_StateWatch] = []
        self.active_since = self.now
        self.locks = StateKeyLocks(self.scheduler)
        self.call_queue = CallQueue(self._pacer, self.scheduler, lambda: self.now)
        self._lasting_answers = LastingAnswers()

    def load_past_writes(self) -> None:
        """Have the pacer count what was written before this replica began to lead."""
        written = {installation: [*times] for installation, times in self.state.write_times.items()}
        for installation, began in iter_batch_starts(self.state):
            written.setdefault(installation, []).append(began)
        self._pacer.restore_write_history(written, self.now)
        self._pacer.restore_issue_history(iter_batch_filings(self.state), self.now)

    def terminate(self, error: BaseException | None) -> None:
        """End this replica. ``error`` is the exception that a coroutine did not handle, if that is the reason."""
        self.scheduler.cancel(persistent=True)
        if self.termination.done():
            return
        if error is None:
            self.termination.set_result(None)
        else:
            self.termination.set_exception(error)

    def close(self) -> None:
        self.scheduler.cancel(persistent=True)
        self._parse_executor.shutdown(wait=False, cancel_futures=True)
        self._render_executor.shutdown(wait=False, cancel_futures=True)

    def resume(self, state: State, inbounds: dict[str, Inbound]) -> None:
        """Start from the ``state`` that was restored from the log. ``inbounds`` holds the inbound of each
        waiting cause.
        """
        self.state = state
        self.inbounds = inbounds
        self.erasing_causes = {cause for cause, inbound in inbounds.items() if isinstance(inbound, ERASING_INBOUNDS)}

    @property
    def now(self) -> Instant:
        """The current time. After a small step back of the clock, it stands still until the clock catches up.

        Reading it also detects a sleep of the machine, and a large step back of the clock.
        """
        reported = self._ports.now()
        if reported >= self._latest_time:
            previous = self._latest_time
            self._latest_time = reported
            if self.limits.asleep and previous and reported - previous > self.limits.asleep:
                self.record_absence(self.contact.lost_at if self.contact.is_offline else previous)
                if reported - previous >= MIN_ABSENCE:
                    self._ports.on_sleep(previous, reported)
        elif is_beyond_clock_skew(self._latest_time, reported):
            self._pacer.set_clock_back(Duration(self._latest_time - reported))
            self._latest_time = reported
            self.on_clock_set_back()
        return self._latest_time

    def record_absence(self, started_at: Instant) -> None:
        """Record an absence that began at ``started_at`` and ends now, unless it was brief.

        The watches of ``active_since`` are notified.
        """
        if self._latest_time - started_at >= MIN_ABSENCE:
            self.absences.append((started_at, self._latest_time))
            self.active_since = self._latest_time
            self.scheduler.call_soon(self.notify_watchers)

    def record_github_answer(self) -> None:
        """Record that GitHub is reachable. The poller calls this each time that GitHub has listed the repositories."""
        now = self.now
        if self.contact.is_offline:
            self.record_absence(self.contact.lost_at)
        self.contact.record_answer(now)

    def has_polled_until(self, until: Instant, *repos: RepoId) -> bool:
        """Return whether polling has read all changes up to ``until`` and those of the last absence, and
        works in ``repos``.

        With webhooks this is always true.
        """
        contact = self.contact
        if not contact.is_polling_only:
            return True
        is_fresh = not contact.is_offline and all(self.freshness.explain_staleness(repo) is None for repo in repos)
        return is_fresh and contact.read_until >= max(until, self.active_since)

    def compute_next_poll_time(self) -> Instant:
        """Return when to call :meth:`has_polled_until` again."""
        assert self.limits.polling is not None, "asked only while polling is behind"
        return Instant(self.now + self.limits.polling.retry)

    @property
    def term(self) -> Term:
        """The term that this replica leads."""
        assert self.fence is not None, "asked by leaders only"
        return self.fence.term

    def postpone_work(self, work: str, reason: str, failures: int, name: str = "") -> Instant:
        """Report that ``work`` is delayed for ``reason``, and return the retry time after ``failures``
        failures in a row.

        If ``name`` is given, the warning uses it in place of ``work``.
        """
        wait = self.limits.compute_backoff(failures)
        polling = self.limits.polling
        if polling and self.contact.is_polling_only and self.contact.is_taking_over:  # no poller ends the wait
            wait = min(wait, polling.retry)
        retry_at = Instant(self.now + wait)
        self.delays.record_delay(work, reason, retry_at, self.now)
        self.contact.warn_of_failure(f"{name or work}: {reason}", f"; asked again in {wait / 1000:.0f} s")
        return retry_at

    async def wait_for_retry(self, retry_at: Instant) -> None:
        """Wait until the time ``retry_at``, or until an outage ends."""
        if retry_at > self.now:
            await self.contact.wait_or_reconnect(WakeSignal(self.scheduler), retry_at)

    def find_existing_text(self, place: Place, content: str) -> TextId | None:
        """Return the id of the title or body of the item at ``place`` whose content equals ``content``, or None.

        The result is also None while texts may be about to be erased: the known text would go, but the new
        one must stay.
        """
        item = self.state.items.get(IssueId(place.repo, place.number))
        if item is None or self.erasing_causes:
            return None
        for text in (item.title, item.body):
            if text is not None and self.words(text) == content:
                return text
        return None

    def watch_state(self, select: Callable[[State], object], signal: WakeSignal | None = None) -> WakeSignal:
        """Return a signal that is set whenever ``select``, applied to the state, returns another object than before."""
        signal = signal or WakeSignal(self.scheduler)
        self._watches.append(_StateWatch(select, select(self.state), signal))
        return signal

    def apply_entry(self, committed: CommittedEntry) -> Payload | None:
        """Fold one committed entry into the state, and wake the coroutines that wait for it.

        Return the entry's payload, or None if the entry changes nothing.
        """
        entry = committed.entry
        before = self.state
        payload = self.payload_cache.decode(entry) if committed.first else None
        after = evolve.fold_decoded_entry(before, committed, payload)
        self.state = after
        self._ports.folded(before, after, payload)
        key = entry.key
        waiting = after.waiting_causes.get(entry.key)
        if type(payload) is Received:
            self.inbounds[key] = payload.inbound
            if type(payload.inbound) in ERASING_INBOUNDS:
                self.erasing_causes.add(key)
        elif type(payload) is TextsErased:
            self.words.evict_texts(payload.texts)
        if waiting is None:
            self.inbounds.pop(key, None)
            self.erasing_causes.discard(key)
        if self._signals_by_cause and (waiting is None or waiting.parked is not None):
            for signal in self._signals_by_cause.pop(key, ()):
                signal.set()
        _pop_and_set_signal(self._signals_by_index, entry.index)
        if self._signals_by_proposal:
            _pop_and_set_signal(self._signals_by_proposal, (entry.kind, key, entry.payload))
        return payload

    def notify_watchers(self) -> None:
        """Set the signals of the watches whose object changed. This is called after a batch of entries is folded."""
        self.freshness.drop_decided_causes()
        self.advanced.notify_all()
        for watch in self._watches:
            current = watch.observe(self.state)
            if current is not watch.seen:
                watch.seen = current
                watch.signal.set()

    async def propose(self, payload: Payload, cause: str, texts: tuple[Text, ...] = ()) -> None:
        """Append ``payload`` to the log under the key ``cause``, and wait until the state includes it."""
        await self.commit(self.payload_cache.encode(payload, cause, texts))

    async def commit(self, *batch: Proposal) -> None:
        """Append ``batch`` to the log, and wait until the state includes all of it. With PBFT this may raise
        Disputed.
        """
        if self.fence is not None:
            batch = tuple([replace(proposal, term=self.fence.term) for proposal in batch])
        while True:
            try:
                receipts = await self._ports.log.append(batch)
            except Overloaded, NoLeader:
                await asyncio.sleep(APPEND_RETRY_SECONDS)
                continue
            except OutcomeUnknown:
                index = await self._wait_for_proposal_index(batch[-1])
            except Disputed:
                raise
            except Outage as error:  # without a working log nothing may be done
                self.terminate(error)
                await self.scheduler.wait_forever()
            else:
                index = receipts[-1].index
            if index > self.state.applied_index:
                signal = WakeSignal(self.scheduler)
                self._signals_by_index[index] = signal
                await signal.wait()
            return

    async def wait_for_decision(self, cause: str) -> None:
        """Wait until ``cause`` is decided or parked."""
        waiting = self.state.waiting_causes.get(cause)
        if waiting is not None and waiting.parked is None:
            signal = WakeSignal(self.scheduler)
            self._signals_by_cause.setdefault(cause, []).append(signal)
            await signal.wait()

    async def send(self, call: Call, *, background: bool = False) -> Outcome:
        """Send ``call`` to GitHub as soon as the pacer allows it. ``background`` makes the pacer treat it as
        background work.
        """
        if answer := self._lasting_answers.find_answer(call, self.now):
            return answer
        await self.call_queue.wait_for_turn(call, background)
        outcome = await self.send_now(call)
        self._lasting_answers.remember(call, outcome, self.now)
        return outcome

    def count_affordable_reads(self, wanted: int) -> float:
        """Return how many of ``wanted`` reads a minute GitHub's limits allow a steady background task now."""
        return self._pacer.count_affordable_reads(wanted, self.now)

    def find_end_of_limit(self, installation: InstallationId | None) -> Instant:
        """Return until when GitHub's rate limits keep background reads back; that may be in the past."""
        return self._pacer.find_end_of_limit(installation)

    async def send_now(self, call: Call) -> Outcome:
        """Send ``call``, which the pacer has already allowed. A write is sent only if this replica still leads."""
        if self.stopping:
            await self.scheduler.wait_forever()
        if call.is_write:
            call = replace(call, veto=partial(self._recheck_lead_if_expired, self._machine_clock()))
            if (refusal := await self._find_write_objection()) is not None:
                return NoAnswer(refusal, sent=False)
        outcome = await self._ports.github.send(call)
        self._pacer.record_outcome(call, outcome, self.now)
        self.notices.observe_outcome(call, outcome)
        if isinstance(outcome, NoToken):
            self.on_token_refused(outcome.installation)
        if call.is_write and isinstance(outcome, GitHubAnswer) and 200 <= outcome.status < 300:
            self.contact.on_write(call)
        return outcome

    async def read_texts(self, request: TextRequest) -> ParsedTexts:
        """Fetch and parse texts of the side table. Long texts are parsed off the event loop."""
        contents = fetch_texts(request, self.words)
        is_short = sum(map(len, contents.values())) <= MAX_INLINE_PARSE_CHARS
        if (
            is_short
            or sum(len(contents[text]) for text in list_texts_to_parse(request, contents)) <= MAX_INLINE_PARSE_CHARS
        ):
            return parse_texts(request, contents)
        return await asyncio.get_running_loop().run_in_executor(self._parse_executor, parse_texts, request, contents)

    @property
    def is_leading(self) -> bool:
        return self.fence is not None

    def create_signal(self) -> WakeSignal:
        return WakeSignal(self.scheduler)

    async def run_in_thread[Result](self, work: Callable[[], Result]) -> Result:
        return await run_in_thread(work)

    def is_slow_to_render(self, item: IssueId) -> bool:
        """Return whether texts for ``item`` must be rendered off the event loop.

        All links of the state count here, since a draft reads them all.
        """
        return len(self.state.links) >= MANY_LINKS and item in find_master_issues(self.state)

    async def render_in_thread[Result](self, render: Callable[[Callable[[TextId], str | None]], Result]) -> Result:
        """Call ``render`` in the rendering thread with a function that reads texts, and return its result.

        All rendering shares one thread, since each further thread delays the event loop.
        """
        with self.words.open_thread_reader() as words:
            return await asyncio.get_running_loop().run_in_executor(self._render_executor, render, words)

    def tail(self, after: Index) -> AsyncIterator[tuple[CommittedEntry, ...]]:
        """Return an iterator over the batches of entries committed after the index ``after``, which waits for
        new ones.
        """
        return self._ports.log.follow_entries(after)

    async def _find_write_objection(self) -> str | None:
        """Return why this replica must not write to GitHub now, or None if it may.

        Another replica may have taken the lead during a long pause, or another installation of ecos may be
        writing too.
        """
        assert self.fence is not None, "only a leader writes"
        try:
            await self._ports.log.confirm_leadership(self.fence)
        except NotCommitted as refusal:
            return str(refusal)
        if self.lookout.unchecked or is_standing_back(self.state):
            return "another installation of ecos seems to write too"
        return None

    async def _recheck_lead_if_expired(self, confirmed_at: Instant) -> str | None:
        """Confirm the lead again if the confirmation at ``confirmed_at`` has expired. Return why not to
        write, or None.
        """
        return (
            None
            if 0 <= self._machine_clock() - confirmed_at < LEAD_CONFIRMATION_TTL
            else await self._find_write_objection()
        )

    async def _wait_for_proposal_index(self, proposal: Proposal) -> Index:
        """Return the index of ``proposal`` in the log, waiting for it if it is not committed yet.

        Waiting is safe, since a leader's entry is lost only together with its lead or its disk.
        """
        identity = (proposal.kind, proposal.key, proposal.payload)
        for committed in self.history.find_entries_by_key(proposal.key):
            if (committed.entry.kind, committed.entry.key, committed.entry.payload) == identity:
                return committed.entry.index
        signal = WakeSignal(self.scheduler)
        self._signals_by_proposal[identity] = signal
        await signal.wait()
        return self.state.applied_index


def _pop_and_set_signal(signals: dict[Any, WakeSignal], key: object) -> None:
    if (signal := signals.pop(key, None)) is not None:
        signal.set()
