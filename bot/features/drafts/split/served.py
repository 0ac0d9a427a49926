"""Finds the lines that issues were filed for again, after an edit of the plan."""

from collections.abc import Iterator, Sequence
from difflib import SequenceMatcher

from bot.crews.brief import WORDS_LIMIT
from bot.frozen import replace
from bot.orchestrator.inputs.decision import EMPTY_DECISION, Decision
from bot.orchestrator.inputs.incoming_text import list_incoming_texts
from bot.orchestrator.inputs.needs import (
    DecisionNeeds,
    GatheredDetails,
    GatherRequest,
    GatherSources,
)
from bot.orchestrator.inputs.situation import Situation, TextRequest
from bot.orchestrator.say.log_text import LogDescription
from bot.record.detail import Detail
from bot.record.inbound import Inbound
from bot.record.kind import Fact, kind
from bot.state.feature_tables.plans import FILED_LINES, PLAN_ENTRIES, FiledLines
from bot.state.fold.facts import Fold
from bot.state.model import State
from bot.text.entries import Entry
from bot.text.markdown.reader import read
from bot.text.outline import outline
from bot.text.relations import grammar
from bot.vocabulary import Index, Instant, IssueId, TextId

SIMILAR = 0.5
"""A new line with this share of the words of a line that is gone is that line, reworded."""
COMPARED = 50
"""How many new lines are compared with each line that is gone."""

Moves = tuple[tuple[int, int], ...]


@kind("served-lines-found")
class LinesFound(Detail):
    """``moves``: the starts of lines in the text ``before``, each with its start in ``text``."""

    item: IssueId
    before: TextId
    text: TextId
    moves: Moves


@kind("served-lines-moved")
class LinesMoved(Fact):
    """As in ``LinesFound``. The other lines are gone."""

    item: IssueId
    text: TextId
    moves: Moves


async def _ask(asked: GatherRequest, asking: GatherSources) -> GatheredDetails:
    table = FILED_LINES.of(asked.state)
    found = list[Detail]()
    if not table:
        return (), ()
    for one in list_incoming_texts(asked.inbound, asked.state, asked.app.user):
        served = None if one.origin.comment else table.get(one.origin.item)
        if served is None or one.text is None or one.text == served.text:
            continue
        words = (
            await asking.read_texts(TextRequest((served.text, one.text), (), grammar()))
        ).contents
        starts = {line.start for line in served.lines}
        moved = moves(words.get(served.text, ""), words.get(one.text, ""), starts)
        found.append(LinesFound(one.origin.item, served.text, one.text, tuple(moved)))
    return tuple(found), ()


def moves(before: str, after: str, starts: set[int]) -> Iterator[tuple[int, int]]:
    """Lines with the same words are paired in their order; then each other of ``starts`` gets the most similar."""
    unpaired: dict[str, list[Entry]] = {}
    for line in _boxes(after):
        unpaired.setdefault(line.words, []).append(line)
    gone: list[Entry] = []
    for line in _boxes(before):
        same = unpaired[line.words].pop(0) if unpaired.get(line.words) else None
        if line.start in starts and same:
            yield line.start, same.start
        elif line.start in starts:
            gone.append(line)
    new = [line for lines in unpaired.values() for line in lines][:COMPARED]
    pairs = sorted(
        (-_likeness(one, other), one.start, other.start) for one in gone for other in new
    )
    paired: dict[int, int] = {}
    for unlike, old, now in pairs:
        if -unlike >= SIMILAR and old not in paired and now not in paired.values():
            paired[old] = now
    yield from paired.items()


def _boxes(source: str) -> Sequence[Entry]:
    entries = outline(read(source), grammar(), WORDS_LIMIT)
    return [entry for entry in entries if entry.ticked is not None or entry.step]


def _likeness(one: Entry, other: Entry) -> float:
    """The dots between the cells of a row are no words: they would make any two rows alike."""
    before, after = (line.words.casefold().replace(" · ", " ").split() for line in (one, other))
    return SequenceMatcher(None, before, after).quick_ratio()


def followed(inbound: Inbound, situation: Situation) -> Decision:
    """Only for the text whose entries count now."""
    facts: list[Fact] = []
    for found in situation.observed.details.get_all(LinesFound):
        served = FILED_LINES.of(situation.known).get(found.item)
        entries = PLAN_ENTRIES.of(situation.known).get(found.item)
        if served and entries and (served.text, entries.text) == (found.before, found.text):
            facts.append(LinesMoved(found.item, found.text, found.moves))
    return Decision(tuple(facts)) if facts else EMPTY_DECISION


def _move(branch: State, fact: LinesMoved, index: Index, now: Instant) -> None:
    served = FILED_LINES.of(branch).get(fact.item)
    to = dict(fact.moves)
    kept = (one for one in (served.lines if served else ()) if one.start in to)
    if lines := tuple(replace(one, start=to[one.start]) for one in kept):
        FILED_LINES.put(branch, fact.item, FiledLines(fact.text, lines), index)
    else:
        FILED_LINES.drop(branch, fact.item, index)


NEEDS = DecisionNeeds(lambda *_: (), ask=_ask)
FOLD = Fold(LinesMoved, _move)
SENTENCE = LogDescription(
    LinesMoved,
    lambda fact, log: f"{len(fact.moves)} lines of {log.format_item(fact.item)} keep their issues",
)
