"""Reads the log once, and notes what each worker did at each issue. Times are those of the entries."""

from collections import defaultdict
from collections.abc import Iterable
from itertools import chain

from bot.features.claims.facts import ClaimEnded, End
from bot.features.claims.inbounds import ClaimRefused, WorkCalled
from bot.features.claims.messages import WorkRefused
from bot.features.claims.performance.progress import FINISHED, NO_WORK, Progress, Status
from bot.features.claims.performance.slots import Slots
from bot.features.claims.runs.facts import AttemptBegun
from bot.features.drafts import facts as drafts
from bot.features.drafts.inbounds import BRIEF
from bot.orchestrator.inputs.command_answer import OPERATOR
from bot.record import codec
from bot.record.action import Reply
from bot.record.draft import DraftEngine
from bot.record.entry import CommittedEntry
from bot.record.fact import Fact, OperatorAnswered
from bot.record.inbound import CommentWritten, Inbound, ItemWritten, OperatorSpoke
from bot.record.payload import Decided, Received
from bot.state.feature_tables.agents import find_agent_by_bot_login
from bot.state.feature_tables.claims import TERMINAL_HOLDER
from bot.state.fold.evolve import is_decision_current
from bot.state.model import State
from bot.vocabulary import DraftId, Instant, IssueId
from bot.work.changes import find_touched_items
from bot.work.endings import is_dropped

UNASKED = "(unasked)"
"""In place of a worker, for the drafts that ecos began by itself."""

Sample = tuple[str, str, int]
"""The worker, what was measured, and the value. Where issues are counted once, the value identifies the issue."""


class Samples:
    """``found`` has only the samples ``since`` a time; the state is built from all ``entries``."""

    def __init__(self, entries: Iterable[CommittedEntry], since: Instant = Instant(0)) -> None:
        self.found = defaultdict[IssueId, list[Sample]](list)
        self.since = since
        self.claimed: dict[IssueId, int] = {}
        self._now = Instant(0)
        self._progress = Progress()
        self._slots = Slots(self._progress, since)
        self._inbounds: dict[str, Inbound] = {}
        self._changed: dict[IssueId, Instant] = {}
        self._finishers: dict[IssueId, tuple[str, ...]] = {}
        self._refused = defaultdict[IssueId, set[str]](set)
        self._drafts: dict[DraftId, tuple[IssueId, str]] = {}
        self._ran: set[DraftId] = set()
        self._updates: set[DraftId] = set()
        for committed in entries:
            self._read(committed)
        for item, status in self._progress.status.items():
            self._time(item, status)
        for item, profile, what, value in self._slots.measured():
            self.found[item].append((profile, what, value))

    @property
    def state(self) -> State:
        return self._progress.state

    def _add(self, item: IssueId, worker: str, what: str, value: int = 1) -> None:
        if self._now >= self.since:
            self.found[item].append((worker, what, value))

    def _read(self, committed: CommittedEntry) -> None:
        entry = committed.entry
        state = self.state
        payload = codec.decode(entry) if committed.first else None
        self._now = entry.recorded_at
        if not state.applied:
            self.since = max(self.since, self._now)
        match payload:
            case Received(inbound):
                self._inbounds[entry.key] = inbound
                if isinstance(inbound, ClaimRefused):
                    self._refusal(inbound.item, str(inbound.by))
            case Decided(cause) if cause in state.waiting and is_decision_current(state, payload):
                self._decided(payload, self._inbounds.pop(cause))
            case _:
                pass
        self._slots.wait(self._now)
        changed = []
        for item, before, after in self._progress.fold(committed, payload):
            self._change(item, before, after)
            changed.append(item)
        self._slots.folded(chain(changed, find_touched_items(state, payload)))

    def _change(self, item: IssueId, before: Status, after: Status) -> None:
        self._time(item, before)
        for worker in sorted({*after.holders} - {*before.holders}):
            self._refused.pop(item, None)
            self._add(item, worker, "claims", self.claimed.setdefault(item, len(self.claimed)))
            if before.ready:
                self._add(item, worker, "wait", self._now - self._changed[item])
        if after.finished and before.holders:
            self._finishers[item] = before.holders
            for worker in before.holders:
                self._add(item, worker, "finished", self.claimed[item])
        elif after is NO_WORK and is_dropped(item, self.state):
            self._finishers.pop(item, None)
            self.found[item] = [one for one in self.found[item] if one[1] != "finished"]
        elif after not in (NO_WORK, FINISHED):
            for worker in self._finishers.pop(item, ()):
                self._add(item, worker, "rework")
        self._changed[item] = self._now

    def _time(self, item: IssueId, status: Status) -> None:
        for worker in status.holders:
            spent = self._now - max(self._changed[item], self.since) if status.working else 0
            self._add(item, worker, "worked", spent)
            self._add(item, worker, "unblocked", 0 if status.blocked else spent)

    def _decided(self, decided: Decided, inbound: Inbound) -> None:
        for fact in decided.facts:
            self._fact(fact)
        for effect in (*decided.facts, *decided.actions):
            if not isinstance(effect, OperatorAnswered | Reply):
                continue
            for message in effect.messages:
                if isinstance(message, WorkRefused):
                    worker = self._speaker(inbound)
                    if worker and message.lost_by(worker):
                        self._refusal(message.item, worker)

    def _refusal(self, item: IssueId, worker: str) -> None:
        if worker not in self._refused[item]:
            self._refused[item].add(worker)
            self._add(item, worker, "avoided")

    def _fact(self, fact: Fact) -> None:
        match fact:
            case ClaimEnded(item, End.EXPIRED | End.UNMERGED as end):
                for worker in self._progress.status.get(item, NO_WORK).holders:
                    self._add(item, worker, "lapsed" if end is End.EXPIRED else "rework")
            case AttemptBegun(item, plan=plan, skills=skills):
                self._slots.aim(item, (plan, skills))
            case drafts.DraftAsked(name, item, _, by):
                asker = str(TERMINAL_HOLDER) if by.by == OPERATOR else self._named(by.login)
                self._drafts[name] = item, UNASKED if fact.unasked else asker
                self._of_draft(name, "drafts")
                if fact.anew:
                    self._updates.add(name)
            case drafts.CrewAnswered(name, step, spent=spent) if step != BRIEF:
                self._run(name)
                self._of_draft(name, "tokens", spent.tokens)
            case drafts.Drafted(name, DraftEngine.CREW):
                self._run(name)
            case drafts.DraftApproved(name) if name not in self._updates:
                self._of_draft(name, "approved")
            case drafts.DraftEnded(name, drafts.Ending.REJECTED):
                self._of_draft(name, "rejected")
            case _:
                pass

    def _run(self, name: DraftId) -> None:
        if name not in self._ran:
            self._ran.add(name)
            self._of_draft(name, "runs")

    def _of_draft(self, name: DraftId, what: str, value: int = 1) -> None:
        if name in self._drafts:
            self._add(*self._drafts[name], what, value)

    def _speaker(self, inbound: Inbound) -> str | None:
        match inbound:
            case WorkCalled():
                return str(inbound.by)
            case CommentWritten(source) | ItemWritten(source):
                return self._named(source.sender.login)
            case _:
                return str(TERMINAL_HOLDER) if isinstance(inbound, OperatorSpoke) else None

    def _named(self, login: str) -> str:
        agent = find_agent_by_bot_login(login, self.state)
        return agent.name if agent else f"@{login}"
