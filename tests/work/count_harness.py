"""A plan to which a test adds work, and its count."""

from bot.basics.vocabulary import Index, Instant, IssueId, ItemKind, ItemState, Relation, TextId
from bot.record.fact import PlanEntriesParsed, PlanEntry
from bot.record.link import InferredLink, InferredLinkClue, Link
from bot.record.link_facts import LinksInferred
from bot.record.text import Span
from bot.state.feature_tables.plans import TRACKED_MASTERS
from bot.work.count import count_plan
from bot.work.status import WorkModel, build_work_for_readers
from tests.features.plans.rollup.harness import ANNA, DAY, PLAN, REPO, RollUpScene

OPEN, CLOSED, MERGED = ItemState.OPEN, ItemState.CLOSED, ItemState.MERGED


class PlanScene(RollUpScene):
    """A state with the plan ``PLAN``, to which a test adds work."""

    def __init__(self, *, is_master: bool = True) -> None:
        super().__init__()
        self.item(PLAN.number)
        if is_master:
            TRACKED_MASTERS.put(self.state, PLAN, True, Index(1))

    @property
    def work(self) -> WorkModel:
        return build_work_for_readers(self.state, None)

    def add_part(self, number: int, state: ItemState, kind: ItemKind = ItemKind.ISSUE, of: IssueId = PLAN) -> IssueId:
        part = self.item(number, state=state, kind=kind)
        self.link(part, Relation.PART_OF, of)
        return part

    def add_pull_with_plan_in_title(self, number: int, state: ItemState) -> IssueId:
        pull = self.item(number, state=state, kind=ItemKind.PULL_REQUEST)
        inference = InferredLink(
            Link(pull, Relation.IMPLEMENTS, PLAN), Span(TextId("title"), 0, 2), InferredLinkClue.TITLE
        )
        self.tell(LinksInferred(pull, ANNA, Instant(DAY), (inference,)))
        return pull

    def write_lines(self, *lines: tuple[int, ...]) -> None:
        """Give the plan an unticked entry for each of ``lines``, which names the items with these numbers."""
        entries = (
            PlanEntry(start, ticked=False, items=tuple(IssueId(REPO.id, number) for number in numbers))
            for start, numbers in enumerate(lines)
        )
        self.tell(PlanEntriesParsed(PLAN, TextId("body"), tuple(entries)))

    def count(self) -> tuple[int, int, int]:
        count = count_plan(PLAN, self.work)
        return count.done, count.total, count.also_open
