"""Says where the passages of a plan are in its description, and finds them again after an edit."""

from collections.abc import Collection, Iterable, Sequence
from difflib import SequenceMatcher

from bot.basics.record import Record
from bot.text.entries import OutlineEntryKind
from bot.text.lazy_pattern import compile_lazily
from bot.text.markdown.blocks import LINE_END
from bot.text.markdown.reader import parse_markdown
from bot.text.outline import read_entry_texts, read_outline_entries
from bot.text.passages import MAX_PASSAGE_CHARS, iter_blocks
from bot.text.plain import truncate_line
from bot.text.relations import build_grammar_settings

MIN_REWORDING_SIMILARITY = 0.5
"""The share of words that a new passage must have in common with a removed one to count as its rewording."""
MAX_COMPARED_TEXTS = 200
"""The most new passages that are compared with each removed one."""
MIN_QUOTED_SHARE = 0.7
"""The share of a quotation's words that a passage must have in a row. A roll-up may have cut the last one."""

_WORD = compile_lazily(r"[^\W_]+")
_CLOSING_REMARK = compile_lazily(r"\([^()]*\)[*_]?\s*\Z")
"""Matches what a roll-up adds to the words of a task, such as "(gap)"."""


class PassagePlace(Record, order=True):
    """A task or a block of a description, which is written at ``source[start:end]``."""

    start: int
    end: int
    words: str
    """What a reader sees of it. Words that are struck through are missing."""
    is_ticked: bool = False


def list_passage_places(source: str) -> list[PassagePlace]:
    """List the tasks of ``source``, and the paragraphs, headings, rows and blocks of code that have none, in order."""
    document = parse_markdown(source)
    entries = read_outline_entries(document, build_grammar_settings(), MAX_PASSAGE_CHARS)
    tasks = [
        PassagePlace(entry.start, entry.end, entry.words, bool(entry.ticked))
        for entry in entries
        if entry.kind is OutlineEntryKind.TASK
    ]
    line_starts = [0, *(line_end.end() for line_end in LINE_END.finditer(source)), len(source)]
    last_line = len(line_starts) - 1
    places = [*tasks]
    for block in iter_blocks(document):
        start = line_starts[min(block.lines.start, last_line)]
        end = line_starts[min(block.lines.stop, last_line)]
        if find_place(tasks, start, end) is None:
            places.append(PassagePlace(start, end, block.words or block.text))
    return sorted(places)


def read_task_texts(source: str, limit: int, gap_starts: Collection[int]) -> dict[int, str]:
    """Return the words of each entry of ``source``, and of its passages at ``gap_starts``, by their start offsets."""
    places = list_passage_places(source) if gap_starts else ()
    gap_texts = {place.start: truncate_line(place.words, limit) for place in places if place.start in gap_starts}
    return read_entry_texts(source, limit) | gap_texts


def find_place(places: Iterable[PassagePlace], start: int, end: int) -> PassagePlace | None:
    """Return the first of ``places`` that has any of the characters from ``start`` to ``end``."""
    return next((place for place in places if place.start < end and start < place.end), None)


def find_quoted_place(places: Iterable[PassagePlace], quotation: str) -> PassagePlace | None:
    """Return the passage that has the words of ``quotation``, or None if none has, or several do equally."""
    quoted_words = _WORD.findall(_CLOSING_REMARK.sub("", quotation[:MAX_PASSAGE_CHARS]).casefold())
    matcher = SequenceMatcher(None, b=quoted_words, autojunk=False)
    places_by_fit: dict[tuple[int, bool], list[PassagePlace]] = {}
    for place in places:
        words = _WORD.findall(_CLOSING_REMARK.sub("", place.words[:MAX_PASSAGE_CHARS]).casefold())
        matcher.set_seq1(words)
        shared_count = matcher.find_longest_match().size
        if shared_count and shared_count >= MIN_QUOTED_SHARE * len(quoted_words):
            places_by_fit.setdefault((shared_count, shared_count == len(words)), []).append(place)
    best_places = places_by_fit[max(places_by_fit)] if places_by_fit else []
    return best_places[0] if len(best_places) == 1 else None


def follow_places(old: Sequence[PassagePlace], new: Sequence[PassagePlace]) -> dict[PassagePlace, PassagePlace]:
    """Map each of the ``old`` passages that an edit has kept or reworded to its place among the ``new`` ones."""
    pairs = pair_texts([place.words for place in old], [place.words for place in new])
    return {old[old_index]: new[new_index] for old_index, new_index in pairs.items()}


def pair_texts(old: Sequence[str], new: Sequence[str]) -> dict[int, int]:
    """Map the index of each ``old`` text to that of the ``new`` text which it has become, if there is one.

    Equal texts are paired in their order. Then each remaining text gets the most similar of those that are new.
    """
    unpaired: dict[str, list[int]] = {}
    for new_index, text in enumerate(new):
        unpaired.setdefault(text, []).append(new_index)
    pairs = {old_index: unpaired[text].pop(0) for old_index, text in enumerate(old) if unpaired.get(text)}
    added = sorted(new_index for indexes in unpaired.values() for new_index in indexes)[:MAX_COMPARED_TEXTS]
    removed = [old_index for old_index in range(len(old)) if old_index not in pairs][:MAX_COMPARED_TEXTS]
    rewordings = sorted(
        (-_measure_similarity(old[old_index], new[new_index]), old_index, new_index)
        for old_index in removed
        for new_index in added
    )
    for negated_similarity, old_index, new_index in rewordings:
        if -negated_similarity < MIN_REWORDING_SIMILARITY:
            break
        # Two paragraphs that were joined both stay in the new one.
        is_free = new_index not in pairs.values() or old[old_index] in new[new_index]
        if old_index not in pairs and is_free:
            pairs[old_index] = new_index
    return pairs


def _measure_similarity(old: str, new: str) -> float:
    """Return the share of words that two texts have in common. A text that has only grown counts as a rewording."""
    old_words, new_words = (text.casefold().replace(" · ", " ").split() for text in (old, new))
    similarity = SequenceMatcher(None, old_words, new_words).quick_ratio()
    return max(similarity, MIN_REWORDING_SIMILARITY) if old in new else similarity
