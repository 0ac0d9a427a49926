"""The base class of the workers that write the text of requested drafts. Each purpose has a subclass."""

from collections.abc import Callable
from typing import ClassVar

from bot.basics.vocabulary import DraftId, IssueId
from bot.features.plans.drafts.inbounds import CrewReported, NotesRead
from bot.features.plans.drafts.table import OPEN_DRAFTS, Draft
from bot.orchestrator.decide.gather import GatherDependencies
from bot.orchestrator.runtime.context import WorkerContext
from bot.orchestrator.runtime.scheduler import WakeSignal
from bot.orchestrator.say.audience import Audience
from bot.orchestrator.sync.feature_worker import FeatureWorker
from bot.record.draft import BibliographyPapersChecked, CrewFault, DraftAuthorKind, DraftPurpose
from bot.record.draft_keys import make_report_cause
from bot.record.payload import Received
from bot.record.text import Text


class NoDraft(Exception):
    """Raised when a draft cannot be made. ``fault`` says why."""

    def __init__(
        self,
        fault: CrewFault,
        trouble: str | None = None,
        issue_count: int = 0,
        *,
        choice_problem: str = "",
        choice_position: int = 0,
        flaws: tuple[str, ...] = (),
        agent: str = "",
    ) -> None:
        self.agent = agent
        self.flaws = flaws
        self.choice_problem = choice_problem
        self.choice_position = choice_position
        self.issue_count = issue_count
        self.fault = fault
        self.trouble = trouble


class DraftWriter(FeatureWorker):
    """A worker that writes the text of each requested draft for ``purpose``, in one coroutine per draft."""

    purpose: ClassVar[DraftPurpose]

    def __init__(self, context: WorkerContext, around: GatherDependencies) -> None:
        super().__init__(context, around)
        self._cancel_callbacks: dict[DraftId, Callable[[], object]] = {}
        """For each draft that is being written, the function that cancels its coroutine."""

    @property
    def busy(self) -> bool:
        return any(map(self._get_unwritten_draft, OPEN_DRAFTS.of(self._context.state)))

    async def run(self) -> None:
        """Start a coroutine for each draft that was asked for."""
        drafts_changed = self._watch_requests()
        while True:
            drafts = OPEN_DRAFTS.of(self._context.state)
            for name in sorted(self._cancel_callbacks.keys() - drafts.keys()):
                self._cancel_callbacks.pop(name)()  # its job may still wait for a worker
            for name in sorted(drafts):
                draft = self._get_unwritten_draft(name)
                if draft and name not in self._cancel_callbacks and self._may_begin_draft(draft):
                    writer = self._context.scheduler.start(self._write_or_end_draft(name), persistent=self.persistent)
                    self._cancel_callbacks[name] = writer.cancel
            await drafts_changed.wait()

    def _watch_requests(self) -> WakeSignal:
        """Return a signal that is set whenever a draft may be able to begin."""
        return self._context.watch_state(OPEN_DRAFTS.of)

    def _may_begin_draft(self, draft: Draft) -> bool:
        return True

    def dismiss(self) -> None:
        """Cancel all drafts in progress."""
        for cancel in self._cancel_callbacks.values():
            cancel()

    async def _write_or_end_draft(self, name: DraftId) -> None:
        """Write a draft, and end it with a fault if that fails.

        An exception ends only this draft and not the replica, since the next leader would raise it too.
        """
        try:
            await self._read_issue_if_polling(name)
            await self._write_draft(name)
        except NoDraft as no_draft:
            await self._end_draft_with_fault(name, no_draft)
        except Exception as error:  # noqa: BLE001 whatever it is, the others go on
            self._context.warn(f"draft {name}: {type(error).__name__}; it was ended")
            await self._end_draft_with_fault(name, NoDraft(CrewFault.BROKEN))

    async def _read_issue_if_polling(self, name: DraftId) -> None:
        """Read the issue of a new draft from GitHub, since people ask for one right after they write the plan."""
        draft = self._get_unwritten_draft(name)
        read_item = self._context.contact.read_item
        if read_item and draft and not (draft.steps or draft.anew or draft.unasked):
            await read_item(draft.item)

    async def _write_draft(self, name: DraftId) -> None:
        """Make the draft's text and report it to the log, or raise ``NoDraft``."""
        raise NotImplementedError

    async def _end_draft_with_fault(self, name: DraftId, failure: NoDraft) -> None:
        draft = self._get_unwritten_draft(name)
        if draft is not None:
            failure_report = CrewReported(
                name,
                draft.item,
                DraftAuthorKind.TEMPLATE,
                None,
                None,
                trouble=failure.trouble,
                fault=failure.fault,
                issue_count=failure.issue_count,
                choice_problem=failure.choice_problem,
                choice_position=failure.choice_position,
                flaws=failure.flaws,
                agent=failure.agent,
            )
            await self._log_report(failure_report)

    async def _log_report(
        self, report: CrewReported | NotesRead | BibliographyPapersChecked, texts: tuple[Text, ...] = ()
    ) -> None:
        """Submit the result of a draft to the log, and wait until it is decided."""
        cause = make_report_cause(report.draft)
        await self._context.propose(Received(report), cause, texts)
        await self._context.wait_for_decision(cause)

    def _get_unwritten_draft(self, name: DraftId) -> Draft | None:
        """Return the draft if it is open, has a purpose that this writer handles, and has no text yet."""
        draft = OPEN_DRAFTS.of(self._context.state).get(name)
        return draft if draft and self._handles_purpose(draft.purpose) and draft.body is None else None

    def _handles_purpose(self, purpose: DraftPurpose) -> bool:
        return purpose is self.purpose

    def _build_audience(self, item: IssueId) -> Audience:
        return build_item_audience(item, self._context)


def build_item_audience(item: IssueId, context: WorkerContext) -> Audience:
    """Return the audience that consists of the readers of the repository of ``item``."""
    repository = context.state.repositories[item.repo].snapshot
    return Audience(context.state, context.words, context.pages, repository)
