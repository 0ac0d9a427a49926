"""Reads the log once, and collects samples of what each worker did at each issue.

All times are taken from the log entries.
"""

from collections import defaultdict
from collections.abc import Iterable
from dataclasses import dataclass
from itertools import chain

from bot.basics.vocabulary import OPERATOR, DraftId, Instant, IssueId, UserId
from bot.features.agents.claims.facts import ClaimEnded, End
from bot.features.agents.claims.inbounds import ClaimRefused, WorkCalled
from bot.features.agents.claims.messages import WorkRefused
from bot.features.agents.runs.bookings.facts import JobCharged, ReviewCharged
from bot.features.agents.runs.facts import AttemptBegun
from bot.features.agents.runs.retired_kinds import PlanReviewCharged
from bot.features.oversight.performance.progress import FINISHED_STATUS, NO_WORK_STATUS, MeasuredStatus, StatusTracker
from bot.features.oversight.performance.slots import SlotTracker
from bot.features.plans.drafts import facts as drafts
from bot.features.plans.drafts.approved import DraftApproved
from bot.features.plans.drafts.inbounds import BRIEF_STEP
from bot.orchestrator.inputs.texts_to_reread import REREAD_DELIVERY
from bot.record import codec
from bot.record.action import Reply
from bot.record.draft import DraftAuthorKind
from bot.record.entry import CommittedEntry
from bot.record.fact import Fact, TerminalCommandAnswered
from bot.record.inbound import CommentWritten, Inbound, ItemWritten, TerminalCommandSubmitted
from bot.record.payload import Decided, Received
from bot.state.feature_tables.agents import find_agent_by_bot_login
from bot.state.feature_tables.bookings import JobBooking
from bot.state.feature_tables.claims import CLAIMS, TERMINAL_HOLDER
from bot.state.fold.evolve import is_decision_current
from bot.state.model import State
from bot.work.changes import find_items_touched_by_log_entry
from bot.work.endings import is_dropped

AUTOMATIC_DRAFT_WORKER = "(unasked)"
"""The name that stands in for a worker, for the drafts that ecos began by itself."""

Sample = tuple[str, str, int]
"""One measurement: the worker, the name of what was measured, and the value.

Where each issue is counted only once, the value identifies the issue.
"""


@dataclass(slots=True)
class _WorkPeriod:
    """A period in which ``worker`` held an issue whose status did not change."""

    worker: str
    status: MeasuredStatus
    start: Instant
    end: Instant


class SampleCollector:
    """Replays log entries and collects the samples for the performance metrics.

    Only samples from the time ``since`` on are kept, but the state is built from all ``entries``.
    """

    def __init__(self, entries: Iterable[CommittedEntry], since: Instant = Instant(0)) -> None:
        self.samples_by_item = defaultdict[IssueId, list[Sample]](list)
        self.since = since
        self.claimed_issue_numbers: dict[IssueId, int] = {}
        """A serial number for each issue that was ever held, by which samples identify the issue."""
        self._now = Instant(0)
        self._status_tracker = StatusTracker()
        self._slot_tracker = SlotTracker(self._status_tracker, since)
        self._inbounds: dict[str, Inbound] = {}
        self._status_changed_at: dict[IssueId, Instant] = {}
        self._work_periods = defaultdict[IssueId, list[_WorkPeriod]](list)
        self._finishers: dict[IssueId, tuple[str, ...]] = {}
        self._refused_workers = defaultdict[IssueId, set[str]](set)
        self._drafts: dict[DraftId, tuple[IssueId, str]] = {}
        self._drafts_with_crew_run: set[DraftId] = set()
        self._update_drafts: set[DraftId] = set()
        self._user_by_worker: dict[str, UserId] = {}
        self._newest_worker_name: dict[UserId, str] = {}
        for committed in entries:
            self._read_entry(committed)
        for item, status in self._status_tracker.status.items():
            self._end_work_periods(item, status)
        self._add_time_worked()
        for item, profile, measurement, value in self._slot_tracker.finish_measurements():
            self.samples_by_item[item].append((profile, measurement, value))

    @property
    def state(self) -> State:
        return self._status_tracker.state

    def get_newest_name(self, worker: str) -> str:
        """Return the name under which the worker's account last wrote, since accounts can be renamed."""
        user = self._user_by_worker.get(worker)
        return worker if user is None else self._newest_worker_name[user]

    def _record_sender_name(self, inbound: Inbound) -> None:
        if not isinstance(inbound, CommentWritten | ItemWritten):
            return
        if inbound.source.delivery == REREAD_DELIVERY:
            return  # A stored text that is read again has its writer's name of that time.
        sender = inbound.source.sender
        worker = f"@{sender.login}"
        self._user_by_worker[worker] = sender.id
        self._newest_worker_name[sender.id] = worker

    def _add_sample(self, item: IssueId, worker: str, measurement: str, value: int = 1) -> None:
        if self._now >= self.since:
            self.samples_by_item[item].append((worker, measurement, value))

    def _read_entry(self, committed: CommittedEntry) -> None:
        entry = committed.entry
        state = self.state
        payload = codec.decode(entry) if committed.first else None
        self._now = entry.recorded_at
        if not state.applied_index:
            self.since = max(self.since, self._now)
        match payload:
            case Received(inbound):
                self._inbounds[entry.key] = inbound
                self._record_sender_name(inbound)
                if isinstance(inbound, ClaimRefused):
                    self._record_refused_claim(inbound.item, str(inbound.by))
            case Decided(cause) if cause in state.waiting_causes and is_decision_current(state, payload):
                self._record_decision(payload, self._inbounds.pop(cause))
            case _:
                pass
        self._slot_tracker.count_idle_time(self._now)
        changed = []
        for item, before, after in self._status_tracker.fold_entry(committed, payload):
            self._record_status_change(item, before, after)
            changed.append(item)
        self._slot_tracker.update_after_entry(chain(changed, find_items_touched_by_log_entry(state, payload)))

    def _record_status_change(self, item: IssueId, before: MeasuredStatus, after: MeasuredStatus) -> None:
        self._end_work_periods(item, before)
        for worker in sorted({*after.holders} - {*before.holders}):
            self._refused_workers.pop(item, None)
            self._add_sample(
                item, worker, "claims", self.claimed_issue_numbers.setdefault(item, len(self.claimed_issue_numbers))
            )
            if before.ready:
                self._add_sample(item, worker, "wait", self._now - self._status_changed_at[item])
        if after.finished and before.holders:
            self._finishers[item] = before.holders
            for worker in before.holders:
                self._add_sample(item, worker, "finished", self.claimed_issue_numbers[item])
        elif after is NO_WORK_STATUS and is_dropped(item, self.state):
            self._finishers.pop(item, None)
            self.samples_by_item[item] = [sample for sample in self.samples_by_item[item] if sample[1] != "finished"]
        elif after not in (NO_WORK_STATUS, FINISHED_STATUS):
            for worker in self._finishers.pop(item, ()):
                self._add_sample(item, worker, "rework")
        self._status_changed_at[item] = self._now

    def _end_work_periods(self, item: IssueId, status: MeasuredStatus) -> None:
        """Record the period that the holders of ``item`` have spent in ``status`` since it last changed."""
        if self._now < self.since:
            return
        for worker in status.holders:
            start = max(self._status_changed_at[item], self.since)
            self._work_periods[item].append(_WorkPeriod(worker, status, start, self._now))

    def _leave_out_silence(self, item: IssueId) -> None:
        """End the work on the expiring claim of ``item`` at its holder's last sign of life."""
        claim = CLAIMS.of(self.state).get(item)
        if claim is None:
            return
        self._end_work_periods(item, self._status_tracker.status.get(item, NO_WORK_STATUS))
        self._status_changed_at[item] = self._now
        for period in self._work_periods[item]:
            if period.worker == str(claim.holder):
                period.end = min(period.end, claim.seen)

    def _add_time_worked(self) -> None:
        """Add the samples for all periods of work. Call this at the end of the log, since an expiry shortens them."""
        for item, periods in self._work_periods.items():
            for period in periods:
                spent_ms = max(0, period.end - period.start) if period.status.working else 0
                unblocked_ms = 0 if period.status.blocked else spent_ms
                self._add_sample(item, period.worker, "worked", spent_ms)
                self._add_sample(item, period.worker, "unblocked", unblocked_ms)

    def _record_decision(self, decided: Decided, inbound: Inbound) -> None:
        """Add the samples for the facts of a decision, and for the claims that it refused since the issue was taken."""
        for fact in decided.facts:
            self._record_fact(fact)
        for effect in (*decided.facts, *decided.actions):
            if not isinstance(effect, TerminalCommandAnswered | Reply):
                continue
            for message in effect.messages:
                if isinstance(message, WorkRefused):
                    worker = self._identify_calling_worker(inbound)
                    if worker and message.is_held_by_other_than(worker):
                        self._record_refused_claim(message.item, worker)

    def _record_refused_claim(self, item: IssueId, worker: str) -> None:
        """Count double work that was avoided, once for each claim and each worker who asked for the held ``item``."""
        if worker not in self._refused_workers[item]:
            self._refused_workers[item].add(worker)
            self._add_sample(item, worker, "avoided")

    def _record_fact(self, fact: Fact) -> None:
        match fact:
            case ClaimEnded(item, End.EXPIRED | End.UNMERGED as end):
                for worker in self._status_tracker.status.get(item, NO_WORK_STATUS).holders:
                    self._add_sample(item, worker, "lapsed" if end is End.EXPIRED else "rework")
                if end is End.EXPIRED:
                    self._leave_out_silence(item)
            case AttemptBegun(item, plan=plan, skills=skills):
                self._slot_tracker.set_attempt_scope(item, (plan, skills))
            case (
                ReviewCharged(item, charge=charge)
                | PlanReviewCharged(item, charge=charge)
                | JobCharged(JobBooking(reviewed_plan=IssueId() as item), charge)
            ):
                self._add_sample(item, charge.profile, "review-time", charge.time)
                if charge.cost:  # Without a limit in dollars, an unknown cost is reported as 0.
                    self._add_sample(item, charge.profile, "cost", charge.cost)
                    self._add_sample(item, charge.profile, "review-cost", charge.cost)
            case drafts.DraftAsked(draft_id, item, _, by):
                asker = str(TERMINAL_HOLDER) if by.by == OPERATOR else self._resolve_worker_name(by.login)
                self._drafts[draft_id] = item, AUTOMATIC_DRAFT_WORKER if fact.unasked else asker
                self._add_draft_sample(draft_id, "drafts")
                if fact.anew:
                    self._update_drafts.add(draft_id)
            case drafts.CrewAnswered(draft_id, step, spent=spent) if step != BRIEF_STEP:
                self._record_crew_run(draft_id)
                self._add_draft_sample(draft_id, "tokens", spent.tokens)
            case drafts.DraftTextRecorded(draft_id, DraftAuthorKind.CREW):
                self._record_crew_run(draft_id)
            case DraftApproved(draft_id) if draft_id not in self._update_drafts:
                self._add_draft_sample(draft_id, "approved")
            case drafts.DraftEnded(draft_id, drafts.DraftEndReason.REJECTED):
                self._add_draft_sample(draft_id, "rejected")
            case _:
                pass

    def _record_crew_run(self, draft_id: DraftId) -> None:
        """Count that a crew worked on the draft, once for each draft."""
        if draft_id not in self._drafts_with_crew_run:
            self._drafts_with_crew_run.add(draft_id)
            self._add_draft_sample(draft_id, "runs")

    def _add_draft_sample(self, draft_id: DraftId, measurement: str, value: int = 1) -> None:
        """Add a sample for the worker who asked for the draft."""
        if draft_id in self._drafts:
            self._add_sample(*self._drafts[draft_id], measurement, value)

    def _identify_calling_worker(self, inbound: Inbound) -> str | None:
        """Return the name of the worker who caused ``inbound``, or ``None`` if no worker did."""
        match inbound:
            case WorkCalled():
                return str(inbound.by)
            case CommentWritten(source) | ItemWritten(source):
                return self._resolve_worker_name(source.sender.login)
            case _:
                return str(TERMINAL_HOLDER) if isinstance(inbound, TerminalCommandSubmitted) else None

    def _resolve_worker_name(self, login: str) -> str:
        """Return the name of the agent whose bot account is ``login``, or else ``@login``."""
        agent = find_agent_by_bot_login(login, self.state)
        return agent.name if agent else f"@{login}"
