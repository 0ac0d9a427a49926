"""Checks each comment in which the lookout has found another installation's mark, and logs it if this account
wrote it.
"""

from bot.basics.errors import Outage
from bot.basics.vocabulary import Duration, Index, InstallationId, Instant, IssueId, UserId
from bot.features.upkeep.standing_back.facts import RivalSeen, StoodBack, TakeOverFound, TookOver
from bot.github import changes
from bot.github.own.rival_detector import MarkSighting, WriterIdentity
from bot.orchestrator.runtime.scheduler import WakeSignal
from bot.orchestrator.sync.feature_worker import FeatureWorker
from bot.orchestrator.sync.sweeping import list_sweeps
from bot.record.payload import Decided, Received
from bot.state.feature_tables.standing_back import STANDING_BACK_MESSAGE, find_rival, find_take_over, is_standing_back

EDIT_TIME_TOLERANCE = Duration(1_000)
"""How far apart the times may be that GitHub's two APIs give for one edit."""
LOTS_PER_ENTRY = 1_000_000
"""The factor by which a log index is multiplied in a lot, the number that identifies one start of an installation.

A lot is the index of the last entry at that start, followed by the last six digits of that entry's time.
"""


class RivalWatcher(FeatureWorker):
    """The worker that checks comments that seem to come from another installation, and logs the genuine ones.

    It needs polling, so the executor of a PBFT group has none.
    """

    async def run(self) -> None:
        context = self._context
        lookout = self._context.lookout
        if context.limits.polling is None:
            return
        if is_standing_back(context.state):
            context.warn(STANDING_BACK_MESSAGE)
        sighted = WakeSignal(context.scheduler)
        lookout.start(self._make_identity(), sighted.set)
        failures = 0
        while True:
            while not lookout.unchecked:
                await sighted.wait()
            sighting = max(lookout.unchecked.values(), key=lambda candidate: candidate.mark.rank)
            try:
                await self._check_sighting(sighting)
            except Outage as outage:
                activity = "checking a comment of another installation"
                await context.wait_for_retry(context.postpone_work(activity, str(outage), failures))
                failures += 1
            else:
                lookout.mark_checked(sighting)
                failures = 0

    def on_decision(self, decided: Decided) -> None:
        context = self._context
        if any(isinstance(fact, StoodBack) for fact in decided.facts):
            context.warn(STANDING_BACK_MESSAGE)
        if any(isinstance(fact, TookOver) for fact in decided.facts):
            context.warn("this installation has taken over")
            for cause, sweep in list_sweeps(context.state):
                context.scheduler.start(context.propose(Received(sweep), cause))

    def _make_identity(self) -> WriterIdentity:
        """Return this installation's identity, which the lookout compares with the marks in comments."""
        context = self._context
        first_entry = context.history.get_entry(Index(1))
        return WriterIdentity(
            took_over=lambda: find_take_over(context.state).at,
            displaced=lambda: find_take_over(context.state).displaced,
            has_started=lambda lot: self._compute_lot(Index(lot // LOTS_PER_ENTRY)) == lot,
            lot=self._compute_lot(context.state.applied_index) or 0,
            founded=first_entry.entry.recorded_at if first_entry else Instant(0),
        )

    def _compute_lot(self, index: Index) -> int | None:
        """Return the number that identifies a start after the log entry ``index``, or ``None`` if there is no
        such entry.

        Only the ledgers that contain that start can recognise the number, since copies of a ledger differ
        from their first start on.
        """
        committed = self._context.history.get_entry(index) if index else None
        if committed is None:
            return None
        return index * LOTS_PER_ENTRY + committed.entry.recorded_at % LOTS_PER_ENTRY

    async def _check_sighting(self, sighting: MarkSighting) -> None:
        """Log the rival or the forgotten take-over that a comment shows, if this account wrote it last.
        Raises Outage.
        """
        context = self._context
        repository = context.state.resolve_repository_name(sighting.item.repo)
        if repository is None or repository.installation is None:
            return
        item = IssueId(repository.snapshot.id, sighting.item.number)
        mark = sighting.mark
        inbound: TakeOverFound | RivalSeen
        if context.lookout.is_forgotten_take_over(mark):
            inbound = TakeOverFound(item, mark.took_over, mark.displaced)
        elif context.lookout.must_give_way(mark) and self._is_new_rival(mark.took_over):
            inbound = RivalSeen(item, mark.took_over, mark.lot)
        else:
            return
        if await self._find_last_writer(sighting, repository.installation) != sighting.account:
            return
        cause = f"rival:{context.state.applied_index}"
        await context.propose(Received(inbound), cause)
        await context.wait_for_decision(cause)

    def _is_new_rival(self, took_over: Instant) -> bool:
        """Return whether no rival is known yet, or the known one took over before ``took_over``."""
        rival = find_rival(self._context.state)
        return rival is None or rival.took_over < took_over

    async def _find_last_writer(self, sighting: MarkSighting, installation: InstallationId) -> UserId | None:
        """Ask GitHub who last wrote the comment's text as it was seen, and return ``None`` if that cannot be told.

        The author is not enough, since collaborators can edit anybody's comments. Raises Outage.
        """
        answer = await self._context.send(changes.build_editors_call(installation, [sighting.node]))
        edits = changes.read_editors(answer)
        if sighting.node not in edits:
            return sighting.author if sighting.updated == sighting.created else None
        edit = edits[sighting.node]
        if edit is None:
            return sighting.author
        if edit.by is None or edit.at > sighting.updated + EDIT_TIME_TOLERANCE:
            return None
        return UserId(edit.by["id"])
