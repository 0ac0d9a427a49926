"""Notices boxes to tick, and has a description read into the state after ecos edited its lines.

That read is needed because the rules ignore the webhooks of ecos's own edits.
"""

from hashlib import sha256

from bot.basics.record import replace
from bot.basics.vocabulary import DAY, Duration, Instant, IssueId
from bot.features.plans.plan_lines.draft import compute_due_ticks
from bot.features.plans.plan_lines.facts import LINE_EDIT_STATES, EditLines, TicksDue
from bot.orchestrator.decide.gather import GatherDependencies
from bot.orchestrator.inputs.texts_to_reread import REREAD_DELIVERY
from bot.orchestrator.runtime.context import WorkerContext
from bot.orchestrator.runtime.failures import park_failed_work
from bot.orchestrator.say.audience import Audience
from bot.orchestrator.sync.feature_worker import FeatureWorker
from bot.record.inbound import Inbound, ItemChange, ItemWritten, Source
from bot.record.payload import Received
from bot.record.text import Place, Text, make_salted_text
from bot.state.feature_tables.silence import get_silence_end
from bot.state.model import State

TICK_DELAY = Duration(10_000)
"""The wait between a change and its ticks, so that a burst of changes leads to one edit."""


class LineWorker(FeatureWorker):
    """The worker that finds boxes whose work is done, and reports ecos's own edits of descriptions to the log."""

    def __init__(self, context: WorkerContext, around: GatherDependencies) -> None:
        super().__init__(context, around)
        self._last_checked_state: State | None = None
        """The state in which the worker last looked for boxes to tick."""
        self._next_check_at: Instant | None = None
        """The time at which the worker looks for boxes to tick next."""
        self._last_cause_by_item: dict[IssueId, str] = {}

    @property
    def busy(self) -> bool:
        return self._next_check_at is not None

    async def run(self) -> None:
        context = self._context
        self._next_check_at = None
        self._last_checked_state = None
        changed = context.watch_state(lambda state: state if LINE_EDIT_STATES.of(state) else None)
        while True:
            rows = sorted(LINE_EDIT_STATES.of(context.state).items())
            for _, lines in rows:
                if lines.written is not None and lines.unread:
                    await self._report_own_edit(lines.written)
            ticking_items = [item for item, lines in rows if lines.ticking]
            if self._next_check_at is not None and self._next_check_at <= context.now:
                self._last_checked_state = context.state
                for item in ticking_items:
                    try:
                        await self._propose_due_ticks(item)
                    except Exception as error:  # noqa: BLE001 whatever it is, the other plans go on
                        park_failed_work(context, error, "looking for boxes to tick", item)
                self._next_check_at = None
            if self._next_check_at is None and ticking_items and self._last_checked_state is not context.state:
                self._next_check_at = Instant(context.now + TICK_DELAY)
            await changed.wait(self._next_check_at)

    async def _report_own_edit(self, edit: EditLines) -> None:
        """Log the description that ecos wrote as an ``ItemWritten``, so that the state shows it.

        The new text gets the time of the one that it replaced, so that each later edit by a person wins.
        """
        state = self._context.state
        snapshot = state.items.get(edit.item)
        repository = state.repositories.get(edit.item.repo)
        if snapshot is None or repository is None or repository.installation is None:
            return
        updated_at = snapshot.updated_at if snapshot.body == edit.over else edit.since
        written = ItemWritten(
            Source(REREAD_DELIVERY, repository.installation, repository.snapshot, edit.writer),
            replace(snapshot, body=edit.text, updated_at=updated_at),
            ItemChange.EDITED,
            imported=True,
            replaced=edit.over,
            relayed=True,
        )
        await self._propose_once(written, edit.item, f"read {edit.over} {edit.text}")

    async def _propose_due_ticks(self, item: IssueId) -> None:
        """Log a ``TicksDue`` if the plan ``item`` has boxes to tick and may be edited now.

        An edit that was not written is tried again when the plan or the item of a box changes, or on another day.
        """
        context = self._context
        state = self._context.state
        lines = LINE_EDIT_STATES.of(state).get(item)
        snapshot = state.items.get(item)
        if lines is None or snapshot is None or snapshot.body is None or lines.unread:
            return
        repository = state.repositories[item.repo]
        if repository.installation is None or repository.snapshot.archived:
            return
        if get_silence_end(item, state) > context.now:
            return
        audience = Audience(state, context.words, context.pages, repository.snapshot)
        if (due_ticks := compute_due_ticks(item, audience)) is None:
            return
        if any(pending.action == lines.wanted for pending in state.outbox.values()):
            return
        description, boxes = due_ticks
        text = make_salted_text(description, self._gather_dependencies.salt(), Place(item.repo, item.number))
        updated_at = max(state.items[changed].updated_at for changed in (item, *(box.item for box in boxes)))
        dedup_key = f"tick {snapshot.body} {updated_at} {boxes} {context.now // DAY}"
        await self._propose_once(TicksDue(item, snapshot.body, text.id, boxes), item, dedup_key, text)

    async def _propose_once(self, inbound: Inbound, item: IssueId, dedup_key: str, *texts: Text) -> None:
        """Propose ``inbound`` to the log, unless the last draft for ``item`` had the same ``dedup_key``.

        The log drops a duplicate from an earlier term by its cause.
        """
        cause = f"lines:{item.repo}/{item.number}:{sha256(dedup_key.encode()).hexdigest()[:16]}"
        if self._last_cause_by_item.get(item) != cause:
            self._last_cause_by_item[item] = cause
            await self._context.propose(Received(inbound), cause, texts)
