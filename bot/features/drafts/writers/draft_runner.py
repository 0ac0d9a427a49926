"""Runs the crews: from the request for a draft to the text that a person approves or rejects.

It stores nothing: brief and steps are in the log before the next step is taken. So the next leader continues where this
one stopped, and nothing is generated twice. The cost of each model call is booked in the log before the call. A step
replaces its bookings by the real cost; if the crew fails or dies, they stay.
"""

import dataclasses
from collections.abc import Awaitable, Callable

from bot.crews import strict_json
from bot.crews.brief import Brief
from bot.crews.findings import findings
from bot.crews.port import Finished, Job, Reservation, Step
from bot.crews.proposal import Question
from bot.crews.settings import UNBOUNDED
from bot.features.drafts.facts import Cited
from bot.features.drafts.inbounds import BRIEF, CrewReported, CrewStepped, MastersSeen
from bot.features.drafts.lines.proposal import proposal
from bot.features.drafts.stamps import rests_on, stamped
from bot.features.drafts.table import OPEN, Draft, seen_at
from bot.features.drafts.texts import TEXTS
from bot.features.drafts.writers import masters, theory
from bot.features.drafts.writers.briefing import brief
from bot.features.drafts.writers.draft_writer import DraftWriter, NoDraft
from bot.features.drafts.writers.reports import REPORTS
from bot.frozen import replace
from bot.orchestrator.decide.gather import GatherDependencies
from bot.orchestrator.inputs.decision import EMPTY_DECISION, Decision
from bot.orchestrator.inputs.situation import Situation
from bot.orchestrator.runtime.context import Context
from bot.orchestrator.say.log_text import LogDescription, LogFormatter
from bot.record.draft import CrewFault, DraftEngine, DraftPurpose, ModelUsage
from bot.record.fact import Fact
from bot.record.inbound import FeatureInbound, Inbound
from bot.record.kind import kind
from bot.record.payload import Received
from bot.record.text import CREW_COMMENT_ID, Place, Text, make_salted_text
from bot.state.feature_tables.spent import get_model_usage_today, record_model_usage
from bot.state.fold.facts import Fold
from bot.state.model import State
from bot.vocabulary import DAY, CommentId, DraftId, Index, Instant, IssueId


@kind("crew-booked")
class CrewBooked(FeatureInbound):
    """The calls of a crew since its last step cost at most ``spent``. That replaces what was ``booked`` for them."""

    draft: DraftId
    item: IssueId
    spent: ModelUsage
    booked: ModelUsage


@kind("cost-booked")
class CostBooked(Fact):
    """As in ``CrewBooked``."""

    draft: DraftId
    spent: ModelUsage
    booked: ModelUsage


def book(inbound: Inbound, situation: Situation) -> Decision:
    """Book the cost. It counts for the day even if the draft has ended meanwhile."""
    if not isinstance(inbound, CrewBooked):
        return EMPTY_DECISION
    return Decision((CostBooked(inbound.draft, inbound.spent, inbound.booked),))


def _charge(branch: State, fact: CostBooked, index: Index, now: Instant) -> None:
    known = OPEN.of(branch).get(fact.draft)
    if known is not None:
        spent = known.spent.subtract(fact.booked) + fact.spent
        OPEN.put(branch, fact.draft, replace(known, spent=spent), index)
    record_model_usage(branch, fact.spent, fact.booked, now)


def _booked(booking: CrewBooked | CostBooked, log: LogFormatter) -> str:
    cost = f"{booking.spent.calls} calls and at most {booking.spent.tokens} tokens"
    return f"draft {booking.draft}: {cost} are booked for its next step"


FOLD = Fold(CostBooked, _charge)
SENTENCES = (LogDescription(CrewBooked, _booked), LogDescription(CostBooked, _booked))


class DraftRunner(DraftWriter):
    """The drafts that are being written. ``_reserved``: what each may use of the day's budget.

    ``_booked``: what its current run has booked since the last step, and on which day.
    """

    purpose = DraftPurpose.LINK_THEORY
    persistent = True

    def __init__(self, context: Context, around: GatherDependencies) -> None:
        super().__init__(context, around)
        self._reserved: dict[DraftId, ModelUsage] = {}
        self._booked: dict[DraftId, tuple[int, ModelUsage]] = {}

    def _writes(self, purpose: DraftPurpose) -> bool:
        """This writer takes all purposes that need a crew, since they share the day's budget."""
        return purpose in (self.purpose, DraftPurpose.LINES, *REPORTS)

    async def _write(self, name: DraftId) -> None:
        try:
            await super()._write(name)
        finally:
            self._reserved.pop(name, None)
            self._booked.pop(name, None)

    async def _draft(self, name: DraftId) -> None:
        """Brief a crew, and make a text from its findings. Each step is in the log before the next one is taken."""
        draft = self._open(name)
        if draft is not None and not draft.steps:
            await self._brief(name, draft)
        finished = await self._found(name)
        draft, made = self._briefed(name)
        shown, cites = self._section(draft, made, finished)
        body = self._text(shown, draft.item)
        report = CrewReported(
            name,
            draft.item,
            finished.engine,
            report=None,
            body=body.id,
            cites=cites,
            trouble=finished.trouble,
            fault=finished.fault,
        )
        await self._report(report, (body,))

    def _section(
        self, draft: Draft, made: Brief, finished: Finished
    ) -> tuple[str, tuple[IssueId, ...]]:
        """The text, and the items that it cites."""
        audience = self._audience(draft.item)
        if draft.purpose in REPORTS:
            report = REPORTS[draft.purpose](draft, audience)
            text = report.text(made, finished, self._context.now)
            if text is None:
                raise NoDraft(CrewFault.EMPTY)
            return text, tuple(sorted(report.cited))
        if draft.purpose is DraftPurpose.LINES:
            signature = theory.signature(TEXTS[made.language], finished)
            if (edits := proposal(made, finished.pairs, signature, audience)) is None:
                failed = None if finished.pairs else finished.fault  # a model might have found work
                raise NoDraft(failed or CrewFault.EMPTY, finished.trouble)
            return edits
        found = findings(made, finished.pairs, guessed=finished.engine is DraftEngine.TEMPLATE)
        if not found:
            raise NoDraft(CrewFault.NO_PLAN)
        return theory.section(made, found, finished, audience.render_item_link), theory.cited(
            made, found
        )

    async def _take_news(self, name: DraftId, item: IssueId) -> None:
        """An update that a person asked for includes the waiting news, so that it is not proposed a second time."""
        context = self._context
        cause = f"crew:{name}:news"
        now = masters.marks(item, self._audience(item))
        _, news = masters.differences(seen_at(item, context.state), now)
        await context.propose(Received(MastersSeen(item, news, draft=name)), cause)
        await context.wait_for_decision(cause)

    async def _brief(self, name: DraftId, draft: Draft) -> None:
        """Write the brief for the crew to the log."""
        context = self._context
        item = draft.item
        if draft.purpose is DraftPurpose.UPDATES and not draft.unasked:
            await self._take_news(name, item)
            draft = self._open(name) or draft
        app = self._gather_dependencies.app or context.state.app
        audience = self._audience(item)
        subjects = None
        if report := REPORTS.get(draft.purpose):
            subjects = [
                one for one in dict.fromkeys(report(draft, audience).subjects()) if one != item
            ]
        made = brief(item, draft.purpose, audience, app, subjects) if app is not None else None
        if made is None:
            raise NoDraft(CrewFault.NO_PLAN)
        items = (
            (item, *(one.item for one in made.work)) if report else rests_on(item, context.state)
        )
        stands = stamped(items, item, context.state)
        await self._log(name, item, BRIEF, strict_json.brief_text(made), stands)

    async def _log(
        self, name: DraftId, item: IssueId, step: str, words: str, stands: tuple[Cited, ...]
    ) -> None:
        """Log a step that ecos takes itself."""
        text = self._text(words, item, CREW_COMMENT_ID)
        cause = f"crew:{name}:{step}"
        taken = CrewStepped(name, item, step, text.id, stands=stands)
        await self._context.propose(Received(taken), cause, (text,))
        await self._context.wait_for_decision(cause)

    async def _found(
        self, name: DraftId, ask: Callable[[Question], Awaitable[str]] | None = None
    ) -> Finished:
        """Run a crew from the steps that the log contains. ``ask`` answers its tools."""
        draft, made = self._briefed(name)
        if draft.purpose in (DraftPurpose.LINES, *REPORTS) and not (made.theory and made.work):
            return Finished((), DraftEngine.TEMPLATE)
        done = tuple(
            Step(step, words)
            for step, text in draft.steps[1:]
            if (words := self._context.words(text)) is not None
        )
        allowance = self._allowance(draft)
        self._reserved[name] = allowance
        steps: list[Awaitable[None]] = []

        def stepped(step: Step) -> None:
            logged = self._step(name, step, self._rebook(name, ModelUsage()))
            steps.append(self._context.scheduler.start(logged, persistent=True))

        def book(spent: ModelUsage) -> Awaitable[None]:
            booking = CrewBooked(name, draft.item, spent, self._rebook(name, spent))
            return self._context.scheduler.start(self._book(booking), persistent=True)

        reservation = Reservation(lambda: self._reserved.pop(name, None), lambda: self._renew(name))
        job = Job(
            draft=name,
            brief=made,
            done=done,
            allowance=allowance,
            automatic=draft.anew or draft.unasked,
            reservation=reservation,
            book=book,
        )
        job = dataclasses.replace(job, ask=ask) if ask else job
        finished = await self._context.crews.run(job, stepped)
        for step in steps:
            await step
        # steps from before a restart may be another model's
        return dataclasses.replace(finished, model="") if done else finished

    def _renew(self, name: DraftId) -> ModelUsage | None:
        """Reserve a budget for a new run of the job. The bookings of the previous run stay spent."""
        draft = self._open(name)
        self._reserved.pop(name, None)
        self._booked.pop(name, None)
        if draft is not None and self._brief_of(draft) is not None:
            self._reserved[name] = self._allowance(draft)
        return self._reserved.get(name)

    def _rebook(self, name: DraftId, spent: ModelUsage) -> ModelUsage:
        """Note a new booking, and return the one that it replaces. A booking of an earlier day is not replaced."""
        today = self._context.now // DAY
        day, before = self._booked.get(name, (today, ModelUsage()))
        self._booked[name] = today, spent
        return before if day == today else ModelUsage()

    async def _book(self, booking: CrewBooked) -> None:
        cause = f"crew:{booking.draft}:cost-{self._gather_dependencies.salt().hex()}"
        await self._context.propose(Received(booking), cause)
        await self._context.wait_for_decision(cause)

    async def _step(self, name: DraftId, step: Step, booked: ModelUsage) -> None:
        """Log an agent's answer before it is used. Its cost is logged even if the answer cannot be used."""
        draft = self._open(name)
        if draft is not None:
            stands = self._brief_of(draft) is not None
            answer = self._text(step.answer if stands else "", draft.item, CREW_COMMENT_ID)
            taken = CrewStepped(name, draft.item, step.name, answer.id, step.spent, booked=booked)
            await self._context.propose(Received(taken), f"crew:{name}:{step.name}", (answer,))

    def _briefed(self, name: DraftId) -> tuple[Draft, Brief]:
        """The draft, if it is still open, and its brief, if its contents may still be shown."""
        draft = self._open(name)
        made = self._brief_of(draft) if draft is not None else None
        if draft is None or made is None:
            raise NoDraft(CrewFault.UNGROUNDED)
        return draft, made

    def _brief_of(self, draft: Draft) -> Brief | None:
        """``None`` if it is erased or in another version's format, or if something that it names is gone or hidden."""
        words = self._context.words(draft.steps[0][1]) if draft.steps else None
        try:
            made = strict_json.brief_of(words) if words is not None else None
        except strict_json.MalformedJson:
            return None
        audience = self._audience(draft.item)
        stands = all(
            audience.can_see_item(one.item) and (one.item in audience.state.items or not one.stamp)
            for one in draft.stands
        )
        return made if stands else None

    def _allowance(self, draft: Draft) -> ModelUsage:
        """What is left of the draft's own budget and of the day's, minus what is reserved for other drafts."""
        limits = self._context.limits
        day = get_model_usage_today(self._context.state, self._context.now)
        for other in self._reserved.values():
            day += other
        left = limits.day.subtract(day)
        if limits.day.micros == UNBOUNDED:  # otherwise one draft would reserve all of it
            left = ModelUsage(left.calls, left.tokens, left.millis, UNBOUNDED)
        run = limits.run
        if draft.purpose is DraftPurpose.SPLIT:
            run = limits.split_run or run
        return run.subtract(draft.spent).cap_at(left)

    def _text(self, words: str, item: IssueId, comment: CommentId = CommentId(0)) -> Text:
        return make_salted_text(
            words, self._gather_dependencies.salt(), Place(item.repo, item.number, comment)
        )
