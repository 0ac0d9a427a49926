"""Records a plan's approved gaps and the work that people have linked for its passages, and follows both through edits.

A gap is an entry of the plan like a checkbox, so all that settles a task or a goal settles it too.
"""

from collections.abc import Iterator

from bot.basics.record import replace
from bot.basics.vocabulary import Index, Instant, IssueId, TextId
from bot.orchestrator.inputs import name_lookup
from bot.orchestrator.inputs.decision import EMPTY_DECISION, Decision
from bot.orchestrator.inputs.decision_needs import DecisionNeeds, GatheredDetails, GatherRequest, GatherSources
from bot.orchestrator.inputs.entries import OutlineResolver
from bot.orchestrator.inputs.incoming_text import list_incoming_texts
from bot.orchestrator.inputs.situation import Situation, TextRequest
from bot.record.detail import FeatureDetail
from bot.record.fact import PlanEntry
from bot.record.inbound import Inbound
from bot.record.kind import Fact, kind
from bot.record.log_text import LogFormatter
from bot.record.text import Span, TextLookup
from bot.state.feature_tables.plans import (
    PASSAGE_WORK,
    PLAN_ENTRIES,
    GapsChanged,
    PassageWork,
    list_gaps,
)
from bot.state.feature_tables.suggestions import PLAN_SUGGESTIONS
from bot.state.model import State
from bot.text.markdown.reader import parse_markdown
from bot.text.outline import read_outline_entries
from bot.text.passage_places import PassagePlace, find_place, follow_places, list_passage_places
from bot.text.passages import MAX_PASSAGE_CHARS
from bot.text.plan.reader import FINISHED_MARK
from bot.text.relations import build_grammar_settings

PassageMoves = tuple[tuple[Span, Span], ...]
"""Pairs of a passage before an edit and the same passage after it."""


@kind("passages-found")
class PassagesFound(FeatureDetail):
    """Says where the passages of the plan ``item`` are in its new description ``text``, and which gaps it still has."""

    item: IssueId
    text: TextId | None
    gaps: tuple[PlanEntry, ...]
    moves: PassageMoves


@kind("passages-moved")
class PassagesMoved(Fact):
    """Records where the passages that have work or a suggestion are after an edit. The others are gone."""

    item: IssueId
    moves: PassageMoves

    def fold(self, branch: State, index: Index, now: Instant) -> None:
        moves = dict(self.moves)
        rows: tuple[PassageWork, ...] = PASSAGE_WORK.of(branch).get(self.item, ())
        if moved_rows := tuple(replace(row, passage=moves[row.passage]) for row in rows if row.passage in moves):
            PASSAGE_WORK.put(branch, self.item, moved_rows, index)
        else:
            PASSAGE_WORK.drop(branch, self.item, index)
        if suggestions := PLAN_SUGGESTIONS.of(branch).get(self.item):
            moved = (replace(row, passage=row.passage and moves.get(row.passage)) for row in suggestions)
            PLAN_SUGGESTIONS.put(branch, self.item, tuple(moved), index)

    def describe(self, log: LogFormatter) -> str:
        return f"the lines of {log.format_item(self.item)} keep their work"


def _list_followed_passages(plan: IssueId, state: State) -> list[Span]:
    answered = (row.passage for row in PASSAGE_WORK.of(state).get(plan, ()))
    suggested = (row.passage for row in PLAN_SUGGESTIONS.of(state).get(plan, ()) if row.passage)
    return sorted({*answered, *suggested})


async def _find_passages(asked: GatherRequest, asking: GatherSources) -> GatheredDetails:
    """Return a ``PassagesFound`` for each description that the inbound changes, if it has passages to follow."""
    state = asked.state
    details = list[FeatureDetail]()
    for incoming in list_incoming_texts(asked.inbound, state, asked.app.user):
        if incoming.origin.comment:
            continue
        plan = incoming.origin.item
        old_texts = {passage.text for passage in _list_followed_passages(plan, state)}
        if list_gaps(plan, state):
            old_texts.add(PLAN_ENTRIES.of(state)[plan].text)
        if old_texts - {incoming.text}:
            text_ids = tuple(sorted(filter(None, {*old_texts, incoming.text})))
            contents = (await asking.read_texts(TextRequest(text_ids, (), build_grammar_settings()))).contents
            details.append(_PassageFinder(plan, incoming.text, state, contents.get).find_passages())
    return tuple(details), ()


class _PassageFinder:
    """Finds the passages of earlier descriptions of ``plan`` in its new description ``text``."""

    def __init__(self, plan: IssueId, text: TextId | None, state: State, get_text: TextLookup) -> None:
        self._plan = plan
        self._text = text
        self._state = state
        self._get_text = get_text
        self._source = (text and get_text(text)) or ""
        self._places = list_passage_places(self._source)
        self._moves_by_text: dict[TextId, dict[PassagePlace, PassagePlace]] = {}

    def find_passages(self) -> PassagesFound:
        moves = (
            (passage, Span(self._text, place.start, place.end))
            for passage in _list_followed_passages(self._plan, self._state)
            if self._text and (place := self._follow(passage))
        )
        return PassagesFound(self._plan, self._text, tuple(self._follow_gaps()), tuple(moves))

    def _follow(self, passage: Span) -> PassagePlace | None:
        if passage.text not in self._moves_by_text:
            old_places = list_passage_places(self._get_text(passage.text) or "")
            self._moves_by_text[passage.text] = follow_places(old_places, self._places)
        moves = self._moves_by_text[passage.text]
        old_place = find_place(moves, passage.start, passage.end)
        return moves[old_place] if old_place else None

    def _follow_gaps(self) -> Iterator[PlanEntry]:
        """Yield each gap whose passage is still there, with the marks and the issues that people have added to it."""
        for gap in list_gaps(self._plan, self._state):
            old_text = PLAN_ENTRIES.of(self._state)[self._plan].text
            place = self._follow(Span(old_text, gap.start, gap.end))
            if place is None:
                continue
            before = (self._get_text(old_text) or "")[gap.start : gap.end]
            after = self._source[place.start : place.end]
            # The gap was approved in spite of what its passage had at that time, as in "✅ for #3, but not for mobile".
            earlier_items = set(self._read_own_items(before)) - set(gap.items)
            items = tuple(item for item in self._read_own_items(after) if item not in earlier_items)
            earlier_marks, marks = (len(FINISHED_MARK.findall(words.strip())) for words in (before, after))
            is_marked = marks > earlier_marks or (bool(gap.ticked) and marks == earlier_marks > 0)
            ticked = place.is_ticked or is_marked
            yield replace(gap, start=place.start, end=place.end, ticked=ticked, items=items, in_passing=bool(items))

    def _read_own_items(self, passage: str) -> tuple[IssueId, ...]:
        """Return the items that ``passage`` would stand for if it were a task."""
        state = self._state
        assert state.app is not None, "ecos knows its App before it writes a draft"
        where = state.repositories[self._plan.repo].snapshot
        task = parse_markdown(f"- [ ] {' '.join(passage.split())}")
        entries = read_outline_entries(task, name_lookup.get_thread_grammar(state, state.app, where), MAX_PASSAGE_CHARS)
        return OutlineResolver(self._plan, where, state).resolve_entry(entries[0]).items if entries else ()


def record_moved_passages(inbound: Inbound, situation: Situation) -> Decision:
    """Record where a plan's passages are, but only if they were found in the description that counts now."""
    state = situation.known
    facts: list[Fact] = []
    for found in situation.observed.details.get_all(PassagesFound):
        plan = state.items.get(found.item)
        if plan is None or plan.body != found.text:
            continue
        if found.gaps or list_gaps(found.item, state):
            facts.append(GapsChanged(found.item, found.text, found.gaps))
        if _list_followed_passages(found.item, state):
            facts.append(PassagesMoved(found.item, found.moves))
    return Decision(tuple(facts)) if facts else EMPTY_DECISION


NEEDS = DecisionNeeds(lambda *_: (), ask=_find_passages)
