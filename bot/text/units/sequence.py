"""Puts the units of a plan in order: that of the text, unless the plan says otherwise."""

import re
from collections import defaultdict
from collections.abc import Iterator, Sequence

from bot.text.lazy_pattern import compile_lazily
from bot.text.plan.steps import is_postponed
from bot.text.relations import strip_accents
from bot.text.sequence.dependency_phrases import AFTER_PHRASE
from bot.text.units.layout import Block, PlanLayout
from bot.text.units.names import SectionKind, SectionName, list_section_names
from bot.text.units.unit import Unit
from bot.text.units.wording import find_named_files

_PARALLEL = r"(?:(?:in |en )?parallele?|independ[ae]nte?s?|(?:in )?any (?:time|order))"
_PARALLEL_MARK = compile_lazily(
    rf"\((?:can run |all )?{_PARALLEL}\b|\b(?:in any order|en parallele)\W*$|\[P\]", re.IGNORECASE
)
_ALL_PARALLEL = compile_lazily(
    r"\W*(?:all |the |these |les |ces )+(?:\w+ )?(?:tasks|phases|stories|taches) "
    rf"(?:are|sont|can (?:run|be done)) {_PARALLEL}[^,;]*$",
    re.IGNORECASE,
)
_NOTHING = compile_lazily(
    r"(?:(?:depends? (?:on|de)|depend[ae]nc\w+)\W+(?:none|nothing|aucune?|rien)"
    r"|no dependencies|can start (?:at once|immediately))\s*(?:$|[-.(])",
    re.IGNORECASE,
)
_OTHER_RELATION = compile_lazily(
    r"\b(?:parallel\w*|independent of|no|not|ne|pas|(?:un)?blocks|bloque|before|avant)\b.*?(?= - |[;.] |$)",
    re.IGNORECASE,
)
"""Matches the rest of a clause whose names are not waited for."""
_NARRATION = compile_lazily(r"\W*(?:after|apres) [^:]*[0-9],? (?:the|an?|we|it|l[ea]s?|on) ", re.IGNORECASE)
"""Matches a sentence such as "After task 1 the cache is warm", which frees a unit from no other."""
_EVERYTHING = compile_lazily(r"\b(?:all|every|tou(?:te)?s)\b", re.IGNORECASE)


def arrange_units(units: Sequence[Unit], layout: PlanLayout) -> None:
    """Set what each of ``units`` waits for. Two that name the same file never run side by side."""
    stated = _StatedSequenceReader(units, layout).read_needs()
    lines_of_units = {number for unit in units for number in unit.lines}
    is_any_sequence = any(
        _ALL_PARALLEL.match(strip_accents(block.words)) for block in layout.blocks if block.first not in lines_of_units
    )
    files = {unit: find_named_files(layout.join_lines(unit.lines - unit.attached)) for unit in units}
    earlier: list[Unit] = []
    beside: list[Unit] = []
    for unit in units:
        block = layout.block_at[unit.first]
        if not (beside and (is_any_sequence or runs_beside(block, layout.block_at[beside[-1].first]))):
            earlier += beside
            beside = []
        unit.states_sequence = unit in stated
        unit.after = [*stated.get(unit, earlier)]
        unit.always_after = [other for other in (*earlier, *beside) if files[unit] & files[other]]
        if any(_NARRATION.match(strip_accents(inner.words)) for inner in block.below):
            unit.always_after += earlier
        # What stories say of each other does not free them from the groundwork.
        if _is_story(block):
            unit.after += (other for other in earlier if not _is_story(layout.block_at[other.first]))
        if block.name or not is_postponed(block.place):
            beside.append(unit)


def runs_beside(block: Block, previous: Block) -> bool:
    """Return whether ``block``, or a heading that it shares with ``previous``, is marked as parallel."""
    if "[P]" in block.place.line.text:
        return "[P]" in previous.place.line.text
    titles = (block, *(outer for outer in block.above if outer in previous.above))
    return any(_PARALLEL_MARK.search(strip_accents(title.words)) for title in titles)


def _is_story(block: Block) -> bool:
    return any(name.kind is SectionKind.STORY for name in _list_own_names(block))


def _list_own_names(block: Block) -> Iterator[SectionName]:
    """Yield the names of a section: "Phase 3: User Story 1 (after US2)" has the first two."""
    if block.name:
        yield block.name
    names = list_section_names(AFTER_PHRASE.split(block.words)[0])
    yield from (name for name in names if name.kind is SectionKind.STORY)


class _StatedSequenceReader:
    """Reads lines such as "Depends on: Task 2" in a unit, and "Story 2: depends on US1" outside."""

    def __init__(self, units: Sequence[Unit], layout: PlanLayout) -> None:
        self._layout = layout
        self._unit_at = {number: unit for unit in units for number in unit.lines - unit.attached}
        self._units_by_name = defaultdict[SectionName, list[Unit]](list)
        for unit in units:
            head = layout.block_at[unit.first]
            attached = (block for block in layout.list_blocks_at(unit.attached) if block.place.is_heading)
            for block in {head, *head.above, *attached} - {layout.title}:
                for name in set(_list_own_names(block)):
                    self._units_by_name[name].append(unit)

    def read_needs(self) -> dict[Unit, list[Unit]]:
        """Return the units of which the plan says what they wait for, each with those units."""
        needs = dict[Unit, list[Unit]]()
        for block in self._layout.blocks:
            words = strip_accents(block.words)
            statement = _OTHER_RELATION.sub("", words)
            phrase = AFTER_PHRASE.search(statement)
            rest = statement[phrase.end() :] if phrase else ""
            awaited = [] if _EVERYTHING.search(rest) else self._find_named_units(rest)
            match = phrase if awaited else _NOTHING.search(words)
            if match and (unit := self._find_subject(block, match.string[: match.start()])):
                needs.setdefault(unit, []).extend(other for other in awaited if other is not unit)
        return needs

    def _find_subject(self, block: Block, words_before: str) -> Unit | None:
        """Find the one unit that a statement in ``block`` is about, from the words before its verb."""
        if unit := self._unit_at.get(block.first):
            is_label = not re.search(r"\w", words_before) and not any(
                outer.place.has_box and outer.first != unit.first for outer in (*block.above, block)
            )
            return unit if is_label or block.first == unit.first else None
        named = set(self._find_named_units(words_before))
        return named.pop() if len(named) == 1 else None

    def _find_named_units(self, words: str) -> list[Unit]:
        return [unit for name in list_section_names(words) for unit in self._units_by_name[name]]
