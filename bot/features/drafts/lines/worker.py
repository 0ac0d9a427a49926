"""Notices boxes to tick, and has a description read after ecos edited its lines. The rules ignore ecos's webhooks."""

from hashlib import sha256

from bot.features.drafts.lines.facts import LINES, EditLines, TicksDue
from bot.features.drafts.lines.proposal import ticks
from bot.frozen import replace
from bot.orchestrator.decide.gather import GatherDependencies
from bot.orchestrator.inputs.texts_to_reread import REREAD_DELIVERY
from bot.orchestrator.runtime.context import Context
from bot.orchestrator.runtime.failures import park_failed_work
from bot.orchestrator.say.audience import Audience
from bot.orchestrator.sync.feature_worker import FeatureWorker
from bot.record.inbound import Inbound, ItemChange, ItemWritten, Source
from bot.record.payload import Received
from bot.record.text import Place, Text, make_salted_text
from bot.state.feature_tables.silence import get_silence_end
from bot.state.model import State
from bot.vocabulary import DAY, Duration, Instant, IssueId

DELAY = Duration(10_000)
"""From a change to its ticks, so that a burst leads to one edit."""


class LineWorker(FeatureWorker):
    """``_looked``: the state in which it last looked for ticks; ``_due``: when it looks next."""

    def __init__(self, context: Context, around: GatherDependencies) -> None:
        super().__init__(context, around)
        self._looked: State | None = None
        self._due: Instant | None = None
        self._said: dict[IssueId, str] = {}

    @property
    def busy(self) -> bool:
        return self._due is not None

    async def run(self) -> None:
        context = self._context
        self._due = None
        self._looked = None
        changed = context.watch_state(lambda state: state if LINES.of(state) else None)
        while True:
            rows = sorted(LINES.of(context.state).items())
            for _, lines in rows:
                if lines.written is not None and lines.unread:
                    await self._relay(lines.written)
            ticking = [item for item, lines in rows if lines.ticking]
            if self._due is not None and self._due <= context.now:
                self._looked = context.state
                for item in ticking:
                    try:
                        await self._tick(item)
                    except Exception as error:  # noqa: BLE001 whatever it is, the other plans go on
                        park_failed_work(context, error, "looking for boxes to tick", item)
                self._due = None
            if self._due is None and ticking and self._looked is not context.state:
                self._due = Instant(context.now + DELAY)
            await changed.wait(self._due)

    async def _relay(self, edit: EditLines) -> None:
        """The text gets the time of the one that it replaced, so that each later edit by a person wins."""
        state = self._context.state
        known = state.items.get(edit.item)
        home = state.repositories.get(edit.item.repo)
        if known is None or home is None or home.installation is None:
            return
        at = known.updated_at if known.body == edit.over else edit.since
        written = ItemWritten(
            Source(REREAD_DELIVERY, home.installation, home.snapshot, edit.writer),
            replace(known, body=edit.text, updated_at=at),
            ItemChange.EDITED,
            imported=True,
            replaced=edit.over,
            relayed=True,
        )
        await self._say(written, edit.item, f"read {edit.over} {edit.text}")

    async def _tick(self, item: IssueId) -> None:
        """An edit that was not written is tried again when the issue changes, or on another day."""
        context = self._context
        state = self._context.state
        lines = LINES.of(state).get(item)
        known = state.items.get(item)
        if lines is None or known is None or known.body is None or lines.unread:
            return
        home = state.repositories[item.repo]
        if home.installation is None or home.snapshot.archived:
            return
        if get_silence_end(item, state) > context.now:
            return
        readers = Audience(state, context.words, context.pages, home.snapshot)
        if (found := ticks(item, readers)) is None:
            return
        if any(one.action == lines.wanted for one in state.outbox.values()):
            return
        description, boxes = found
        text = make_salted_text(
            description, self._gather_dependencies.salt(), Place(item.repo, item.number)
        )
        grounds = f"tick {known.body} {known.updated_at} {boxes} {context.now // DAY}"
        await self._say(TicksDue(item, known.body, text.id, boxes), item, grounds, text)

    async def _say(self, inbound: Inbound, item: IssueId, grounds: str, *texts: Text) -> None:
        """Propose ``inbound`` once. The log drops a duplicate of an earlier term by its cause."""
        cause = f"lines:{item.repo}/{item.number}:{sha256(grounds.encode()).hexdigest()[:16]}"
        if self._said.get(item) != cause:
            self._said[item] = cause
            await self._context.propose(Received(inbound), cause, texts)
