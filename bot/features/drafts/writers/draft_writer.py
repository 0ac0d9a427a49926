"""Makes the text of each draft that was asked for. Each purpose has a subclass."""

from collections.abc import Callable
from typing import ClassVar

from bot.features.drafts.inbounds import CrewReported, NotesRead, report_cause
from bot.features.drafts.table import OPEN, Draft
from bot.orchestrator.decide.gather import GatherDependencies
from bot.orchestrator.runtime.context import Context
from bot.orchestrator.runtime.scheduler import Signal
from bot.orchestrator.say.audience import Audience
from bot.orchestrator.sync.feature_worker import FeatureWorker
from bot.record.draft import CrewFault, DraftEngine, DraftPurpose, PapersChecked
from bot.record.payload import Received
from bot.record.text import Text
from bot.vocabulary import DraftId, IssueId


class NoDraft(Exception):
    """The draft cannot be made."""

    def __init__(self, fault: CrewFault, trouble: str | None = None) -> None:
        self.fault = fault
        self.trouble = trouble


class DraftWriter(FeatureWorker):
    """The drafts for ``purpose`` that are being written."""

    purpose: ClassVar[DraftPurpose]

    def __init__(self, context: Context, around: GatherDependencies) -> None:
        super().__init__(context, around)
        self._writers: dict[DraftId, Callable[[], object]] = {}

    @property
    def busy(self) -> bool:
        return any(map(self._open, OPEN.of(self._context.state)))

    async def run(self) -> None:
        """Start a coroutine for each draft that was asked for."""
        asked = self._watch()
        while True:
            drafts = OPEN.of(self._context.state)
            for name in sorted(self._writers.keys() - drafts.keys()):
                self._writers.pop(name)()  # its job may still wait for a worker
            for name in sorted(drafts):
                draft = self._open(name)
                if draft and name not in self._writers and self._may_begin(draft):
                    writer = self._context.scheduler.start(
                        self._write(name), persistent=self.persistent
                    )
                    self._writers[name] = writer.cancel
            await asked.wait()

    def _watch(self) -> Signal:
        """It is set whenever a draft may be able to begin."""
        return self._context.watch_state(OPEN.of)

    def _may_begin(self, draft: Draft) -> bool:
        return True

    def dismiss(self) -> None:
        """Cancel all drafts in progress."""
        for cancel in self._writers.values():
            cancel()

    async def _write(self, name: DraftId) -> None:
        """An exception ends this draft only, and not the replica: the next leader would raise it too."""
        try:
            await self._draft(name)
        except NoDraft as failed:
            await self._end(name, failed.fault, failed.trouble)
        except Exception as error:  # noqa: BLE001 whatever it is, the others go on
            self._context.warn(f"draft {name}: {type(error).__name__}; it was ended")
            await self._end(name, CrewFault.BROKEN)

    async def _draft(self, name: DraftId) -> None:
        """Make the text and report it, or raise NoDraft."""
        raise NotImplementedError

    async def _end(self, name: DraftId, why: CrewFault, trouble: str | None = None) -> None:
        draft = self._open(name)
        if draft is not None:
            none = CrewReported(
                name, draft.item, DraftEngine.TEMPLATE, None, None, trouble=trouble, fault=why
            )
            await self._report(none)

    async def _report(
        self, report: CrewReported | NotesRead | PapersChecked, texts: tuple[Text, ...] = ()
    ) -> None:
        cause = report_cause(report.draft)
        await self._context.propose(Received(report), cause, texts)
        await self._context.wait_for_decision(cause)

    def _open(self, name: DraftId) -> Draft | None:
        draft = OPEN.of(self._context.state).get(name)
        return draft if draft and self._writes(draft.purpose) and draft.body is None else None

    def _writes(self, purpose: DraftPurpose) -> bool:
        return purpose is self.purpose

    def _audience(self, item: IssueId) -> Audience:
        return readers_of(item, self._context)


def readers_of(item: IssueId, context: Context) -> Audience:
    where = context.state.repositories[item.repo].snapshot
    return Audience(context.state, context.words, context.pages, where)
