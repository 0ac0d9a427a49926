"""Logs which parts of a plan do the work of those entries that name no issue.

Matching them takes the words of entries and titles, which the state does not have, so a worker compares them.

Digests of single words would let the state compare them, but could be reversed after a text is erased.
"""

from bot.basics.vocabulary import Index, Instant, IssueId, Relation
from bot.orchestrator.decide.gather import GatherDependencies
from bot.orchestrator.inputs.decision import EMPTY_DECISION, Decision
from bot.orchestrator.inputs.situation import Situation
from bot.orchestrator.runtime.context import WorkerContext
from bot.orchestrator.runtime.scheduler import WakeSignal
from bot.orchestrator.sync.feature_worker import FeatureWorker
from bot.orchestrator.sync.part_titles import PartsCompared, collect_unnamed_part_titles, log_part_matches
from bot.record.inbound import Inbound
from bot.record.kind import Fact, kind
from bot.record.log_text import LogFormatter
from bot.record.payload import Decided
from bot.state.feature_tables.plans import MATCHED_PARTS, PLAN_ENTRIES, PartMatches
from bot.state.model import State
from bot.work.changes import find_items_touched_by_log_entry


@kind("parts-matched")
class PartsMatched(Fact):
    """The fact that records which entries of the plan ``item`` stand for which of its parts."""

    item: IssueId
    matches: PartMatches

    def fold(self, branch: State, index: Index, now: Instant) -> None:
        if self.matches:
            MATCHED_PARTS.put(branch, self.item, self.matches, index)
        else:
            MATCHED_PARTS.drop(branch, self.item, index)

    def describe(self, log: LogFormatter) -> str:
        return f"entries of {log.format_item(self.item)} stand for the parts with the same words"


class PartMatcher(FeatureWorker):
    """The worker that matches the entries of plans with the titles of their parts.

    It compares all plans at the start of a term, and then those whose description or parts changed.
    """

    def __init__(self, context: WorkerContext, around: GatherDependencies) -> None:
        super().__init__(context, around)
        self._plans_to_compare = set[IssueId]()
        self._last_compared_texts: dict[IssueId, object] = {}
        """For each plan, the texts that were compared last."""
        self._is_comparing = False
        self._wake = WakeSignal(context.scheduler)

    @property
    def busy(self) -> bool:
        return self._is_comparing or bool(self._plans_to_compare)

    def on_decision(self, decided: Decided) -> None:
        state = self._context.state
        plans = PLAN_ENTRIES.of(state)
        touched_items = find_items_touched_by_log_entry(state, decided) if plans else ()
        for item in touched_items:
            links = state.links_of.get(item, ())
            self._plans_to_compare.update(
                link.target for link in links if link.relation is Relation.PART_OF and link.target in plans
            )
        if self._plans_to_compare:
            self._wake.set()

    async def run(self) -> None:
        context = self._context
        self._plans_to_compare.update(plan for plan in PLAN_ENTRIES.of(context.state) if plan in context.state.links_of)
        while True:
            self._is_comparing = True
            try:
                for plan in sorted(self._plans_to_compare):
                    self._plans_to_compare.remove(plan)
                    await self._match_plan_if_changed(plan)
            finally:
                self._is_comparing = False
            if not self._plans_to_compare:
                await self._wake.wait()

    async def _match_plan_if_changed(self, plan: IssueId) -> None:
        """Match the entries of ``plan`` with its parts and log the result, unless the same texts were
        compared last time.
        """
        state = self._context.state
        titles = collect_unnamed_part_titles(plan, state)
        texts = (PLAN_ENTRIES.of(state).get(plan), titles)
        if (titles or plan in MATCHED_PARTS.of(state)) and self._last_compared_texts.get(plan) != texts:
            await log_part_matches(plan, self._context)
            self._last_compared_texts[plan] = texts


def record_part_matches(inbound: Inbound, situation: Situation) -> Decision:
    """Turn the result of comparing a plan's entries with its parts into a fact, if the plan is still known."""
    if isinstance(inbound, PartsCompared) and inbound.item in situation.known.items:
        return Decision((PartsMatched(inbound.item, inbound.matches),))
    return EMPTY_DECISION
