"""Follows the lines of a plan that issues were filed for through edits of the plan."""

from collections.abc import Iterator, Sequence
from difflib import SequenceMatcher

from bot.basics.record import replace
from bot.basics.vocabulary import Index, Instant, IssueId, TextId
from bot.crews.brief import MAX_FACT_TEXT_LENGTH
from bot.orchestrator.inputs.decision import EMPTY_DECISION, Decision
from bot.orchestrator.inputs.decision_needs import DecisionNeeds, GatheredDetails, GatherRequest, GatherSources
from bot.orchestrator.inputs.incoming_text import list_incoming_texts
from bot.orchestrator.inputs.situation import Situation, TextRequest
from bot.record.detail import FeatureDetail
from bot.record.inbound import Inbound
from bot.record.kind import Fact, kind
from bot.record.log_text import LogFormatter
from bot.state.feature_tables.plans import FILED_LINES, PLAN_ENTRIES, FiledLines, list_gaps
from bot.state.model import State
from bot.text.entries import OutlineEntry
from bot.text.markdown.reader import parse_markdown
from bot.text.outline import read_outline_entries
from bot.text.passage_places import MIN_REWORDING_SIMILARITY, follow_places, list_passage_places
from bot.text.relations import build_grammar_settings

MAX_COMPARED_LINES = 50
"""The maximum number of new lines that are compared with each removed line."""

LineMoves = tuple[tuple[int, int], ...]
"""Pairs of a line's start offset before an edit and its start offset after the edit."""


@kind("served-lines-found")
class LinesFound(FeatureDetail):
    """Says where the lines that issues were filed for are after an edit of the plan ``item``."""

    item: IssueId
    before: TextId
    text: TextId
    moves: LineMoves
    """The start offsets of lines in the text ``before``, each with its start offset in ``text``."""


@kind("served-lines-moved")
class LinesMoved(Fact):
    """Records where the lines that issues were filed for are in the plan's new ``text``.

    ``moves`` is as in ``LinesFound``. The lines that it lacks are gone.
    """

    item: IssueId
    text: TextId
    moves: LineMoves

    def fold(self, branch: State, index: Index, now: Instant) -> None:
        served = FILED_LINES.of(branch).get(self.item)
        new_starts = dict(self.moves)
        surviving_lines = (line for line in (served.lines if served else ()) if line.start in new_starts)
        if lines := tuple(replace(line, start=new_starts[line.start]) for line in surviving_lines):
            FILED_LINES.put(branch, self.item, FiledLines(self.text, lines), index)
        else:
            FILED_LINES.drop(branch, self.item, index)

    def describe(self, log: LogFormatter) -> str:
        return f"{len(self.moves)} lines of {log.format_item(self.item)} keep their issues"


async def _find_moved_lines(asked: GatherRequest, asking: GatherSources) -> GatheredDetails:
    """Return a ``LinesFound`` for each plan with filed issues whose description the inbound changes."""
    table = FILED_LINES.of(asked.state)
    details = list[FeatureDetail]()
    if not table:
        return (), ()
    for incoming in list_incoming_texts(asked.inbound, asked.state, asked.app.user):
        served = None if incoming.origin.comment else table.get(incoming.origin.item)
        if served is None or incoming.text is None or incoming.text == served.text:
            continue
        contents = (
            await asking.read_texts(TextRequest((served.text, incoming.text), (), build_grammar_settings()))
        ).contents
        starts = {line.start for line in served.lines}
        old_text = contents.get(served.text, "")
        new_text = contents.get(incoming.text, "")
        moved = dict(match_moved_lines(old_text, new_text, starts))
        if gap_starts := starts.intersection(gap.start for gap in list_gaps(incoming.origin.item, asked.state)):
            places = follow_places(list_passage_places(old_text), list_passage_places(new_text))
            moved |= {old.start: new.start for old, new in places.items() if old.start in gap_starts}
        details.append(LinesFound(incoming.origin.item, served.text, incoming.text, tuple(moved.items())))
    return tuple(details), ()


def match_moved_lines(old_text: str, new_text: str, starts: set[int]) -> Iterator[tuple[int, int]]:
    """Yield the old and the new start offset of each line in ``starts`` that is found again in ``new_text``.

    Lines with the same words are paired in their order. Then each remaining line gets the most similar new
    line.
    """
    unpaired: dict[str, list[OutlineEntry]] = {}
    for line in _parse_checkboxes_and_steps(new_text):
        unpaired.setdefault(line.words, []).append(line)
    removed_lines: list[OutlineEntry] = []
    for line in _parse_checkboxes_and_steps(old_text):
        same_line = unpaired[line.words].pop(0) if unpaired.get(line.words) else None
        if line.start in starts and same_line:
            yield line.start, same_line.start
        elif line.start in starts:
            removed_lines.append(line)
    new_lines = [line for lines in unpaired.values() for line in lines][:MAX_COMPARED_LINES]
    pairs = sorted(
        (-_measure_similarity(removed_line, new_line), removed_line.start, new_line.start)
        for removed_line in removed_lines
        for new_line in new_lines
    )
    paired: dict[int, int] = {}
    for negated_similarity, old_start, new_start in pairs:
        if (
            -negated_similarity >= MIN_REWORDING_SIMILARITY
            and old_start not in paired
            and new_start not in paired.values()
        ):
            paired[old_start] = new_start
    yield from paired.items()


def _parse_checkboxes_and_steps(source: str) -> Sequence[OutlineEntry]:
    entries = read_outline_entries(parse_markdown(source), build_grammar_settings(), MAX_FACT_TEXT_LENGTH)
    return [entry for entry in entries if entry.ticked is not None or entry.step or entry.goal]


def _measure_similarity(entry: OutlineEntry, other_entry: OutlineEntry) -> float:
    """Return the share of words that two entries have in common.

    The dots between the cells of a table row do not count as words, since they would make any two rows alike.
    """
    before, after = (line.words.casefold().replace(" · ", " ").split() for line in (entry, other_entry))
    return SequenceMatcher(None, before, after).quick_ratio()


def decide_lines_moved(inbound: Inbound, situation: Situation) -> Decision:
    """Record the new positions of a plan's lines, but only if they were found for the text whose entries count now."""
    facts: list[Fact] = []
    for detail in situation.observed.details.get_all(LinesFound):
        served = FILED_LINES.of(situation.known).get(detail.item)
        entries = PLAN_ENTRIES.of(situation.known).get(detail.item)
        if served is None or entries is None:
            continue
        # The entries of a plan that has only gaps get their new text from a later rule of this decision.
        has_gaps = bool(list_gaps(detail.item, situation.known))
        current_text = situation.known.items[detail.item].body if has_gaps else entries.text
        if (served.text, current_text) == (detail.before, detail.text):
            facts.append(LinesMoved(detail.item, detail.text, detail.moves))
    return Decision(tuple(facts)) if facts else EMPTY_DECISION


NEEDS = DecisionNeeds(lambda *_: (), ask=_find_moved_lines)
