"""Runs the crew of a split, from the request to the proposal."""

from dataclasses import replace
from functools import partial

from bot.crews import strict_json
from bot.crews.port import Finished, Step
from bot.crews.split.course import Part
from bot.features.drafts.inbounds import BRIEF, LOOKUPS, VERIFIER, CrewReported
from bot.features.drafts.split import writer
from bot.features.drafts.split.dependencies.section import add_dependencies, describe_refused
from bot.features.drafts.split.facts import SPLITS
from bot.features.drafts.split.lookups import Lookups
from bot.features.drafts.split.outdated.section import add_outdated
from bot.features.drafts.split.wish import read_wish
from bot.features.drafts.stamps import stamped
from bot.features.drafts.table import Draft
from bot.features.drafts.writers.draft_runner import DraftRunner
from bot.features.drafts.writers.draft_writer import NoDraft
from bot.orchestrator.decide.gather import GatherDependencies
from bot.orchestrator.runtime.context import Context
from bot.orchestrator.runtime.scheduler import Signal
from bot.orchestrator.sync.part_titles import log_part_matches
from bot.record.draft import CrewFault, DraftEngine, DraftPurpose, ModelUsage
from bot.vocabulary import DraftId


class CrewRunner(DraftRunner):
    """Writes splits too. They share the day's budget with the other drafts, so one runner has them all."""

    def __init__(self, context: Context, around: GatherDependencies) -> None:
        super().__init__(context, around)
        self._lookups: dict[DraftId, Lookups] = {}

    def _writes(self, purpose: DraftPurpose) -> bool:
        return purpose is DraftPurpose.SPLIT or super()._writes(purpose)

    def _watch(self) -> Signal:
        return self._context.watch_state(SPLITS.of, super()._watch())

    def _may_begin(self, draft: Draft) -> bool:
        """While the last split is being filed or undone, it is not known which lines have work."""
        last = SPLITS.of(self._context.state).get(draft.item)
        return not (draft.purpose is DraftPurpose.SPLIT and last and last.underway)

    async def _draft(self, name: DraftId) -> None:
        draft = self._open(name)
        if draft is not None and draft.purpose is DraftPurpose.SPLIT:
            try:
                await self._split(name, draft)
            finally:
                self._lookups.pop(name, None)
        else:
            await super()._draft(name)

    async def _step(self, name: DraftId, step: Step, booked: ModelUsage) -> None:
        """The planner reads files only in its first step. After that, log which it read."""
        await super()._step(name, step, booked)
        draft = self._open(name)
        lookups = self._lookups.get(name)
        if (
            draft
            and lookups
            and step.name == Part.PLANNER
            and self._context.limits.model_reads_code
        ):
            await self._log(name, draft.item, LOOKUPS, lookups.write_readings(), stands=())

    async def _split(self, name: DraftId, draft: Draft) -> None:
        """The last step notes all items that the crew read or the proposal names, so that erasures reach them."""
        context = self._context
        item = draft.item
        lookups = self._lookups[name] = Lookups(item, context, self._gather_dependencies)
        if len(draft.steps) > 1:
            await lookups.resume(lookups.words(dict(draft.steps).get(LOOKUPS)))
        if not draft.steps:
            await log_part_matches(item, context)  # The plan may have been edited a moment ago.
            plan = stamped((item,), item, context.state)
            if (first := await lookups.brief(DraftPurpose.SPLIT)) is None:
                raise NoDraft(CrewFault.EMPTY)
            first = replace(first, wish=read_wish(draft, first, self._audience(item)))
            stands = (*plan, *stamped((one.item for one in first.work), item, context.state))
            await self._log(name, item, BRIEF, strict_json.brief_text(first), stands)
        draft, made = self._briefed(name)
        finished = Finished((), DraftEngine.TEMPLATE, fault=CrewFault.UNAPPROVED)
        verified = None
        if made.text:
            finished = await self._found(name, partial(lookups.answer, made))
        if finished.proposal is not None:
            verified = await lookups.verified(finished.proposal, made)
        draft, _ = self._briefed(name)  # raises if something was erased or hidden meanwhile
        gaps = lookups.describe_unseen(made)
        gaps += describe_refused(verified, item, self._audience(item))
        split = writer.made(made, finished, verified, self._audience(item), gaps)
        if verified is not None or made.wish is None:  # Only a model can meet a wish.
            split = add_dependencies(split, verified, draft, self._audience(item))
            split = add_outdated(split, item, self._audience(item))
        more = {*lookups.shown, *split.cites} - {one.item for one in draft.stands}
        flaws = (f"{one.key} {one.flaw}" for one in (verified.problems if verified else ()))
        stands = (*draft.stands, *stamped(more, item, context.state))
        await self._log(
            name,
            item,
            VERIFIER,
            ", ".join(flaws) or ("no problems" if verified else "no proposal of a model"),
            stands,
        )
        texts = () if split.text is None else (self._text(split.text, item),)
        needs_model = made.wish is not None and verified is None
        report = CrewReported(
            name,
            item,
            split.engine,
            report=None,
            body=texts[0].id if texts else None,
            cites=(item, *split.cites),
            trouble=finished.trouble,
            fault=split.fault or (None if texts or needs_model else CrewFault.EMPTY),
        )
        await self._report(report, texts)
