"""Lists what the work on an issue is held against. Reviewers, pages and pull requests all use this list."""

import re
from collections.abc import Iterator
from typing import NamedTuple

from bot.text.headings import HeadingTopic
from bot.text.hidden_text import strip_hidden_text
from bot.text.lazy_pattern import compile_lazily
from bot.text.markdown.blocks import normalize_newlines
from bot.text.markdown.reader import parse_markdown
from bot.text.plain import truncate_line
from bot.text.plan.line_hierarchy import (
    LineWithAncestors,
    build_line_hierarchy,
    list_lines_except_front_matter_and_html,
)
from bot.text.plan.topics import is_acceptance_criteria_label
from bot.text.section import strip_sections

MAX_CRITERION_CHARS = 500

_ENGLISH_PREFIX = "Whole plan: "
_FRENCH_PREFIX = "Plan entier : "
# A split writes these words into its issues.
_PREFIX_BY_LABEL = {
    "Together with the other issues of the plan, it must meet:": _ENGLISH_PREFIX,
    "Avec les autres issues du plan, elle doit satisfaire à ceci :": _FRENCH_PREFIX,
}
_TASK_LABELS = ("Also do all of these:", "Réaliser aussi tout ceci :")
COPIED_PASSAGE = compile_lazily(
    r"^(?:The plan says|(?P<french>Le plan dit )):\n\n(?P<fence>`{3,})markdown\n(?P<text>.*?)(?:\n(?P=fence)$|\Z)",
    re.MULTILINE | re.DOTALL,
)
"""Matches the passages that a split has copied from the plan into an issue."""
_LINK_OR_FOOTER = compile_lazily(
    r"(?:part of|fait partie de|depends.on|dépend de|blocked by)\W+\S*#[0-9]"
    r"|The plan (?:says|has the rest)|Le plan dit|This (?:step is for a person|is a manual task)",
    re.IGNORECASE,
)


class _Entry(NamedTuple):
    """An entry of a list, a row of a table or a paragraph, as one line of Markdown."""

    place: LineWithAncestors
    words: str

    @property
    def label(self) -> str:
        """The nearest heading or label above the entry."""
        return next((title.line.text for title in self.place.enclosing_titles), "")


def list_criteria(title: str, body: str) -> tuple[str, ...]:
    """List an issue's acceptance criteria or, if it has none of its own, its title and its tasks.

    The criteria that it shares with the other issues of its plan come last, and say so.
    """
    body = normalize_newlines(strip_hidden_text(strip_sections(body)))
    entries = _read_entries(body)
    shared = [
        _PREFIX_BY_LABEL[entry.label] + entry.words
        for entry in entries
        if entry.label in _PREFIX_BY_LABEL and entry.place.is_list_entry
    ]
    own = [entry.words for entry in _keep_criteria(entries) if entry.label not in _PREFIX_BY_LABEL]
    if not (own or shared) and (copy := COPIED_PASSAGE.search(body)):
        prefix = _FRENCH_PREFIX if copy["french"] else _ENGLISH_PREFIX
        for entry in _keep_criteria(_read_entries(copy["text"])):
            if _is_in_part_of_plan(entry):
                own.append(entry.words)
            else:
                shared.append(prefix + entry.words)
    if not own:
        tasks = [entry.words for entry in entries if _is_task(entry)]
        is_cut_task = title.endswith("…") and any(task.startswith(title[:-1]) for task in tasks)
        own = tasks if is_cut_task else [title, *tasks]
        # The title of a typed sentence is only its main clause.
        sentence = body.strip().partition("\n")[0].rstrip(" .:")
        is_main_clause = " " in title and title.removesuffix("…").casefold() in sentence.casefold()
        if is_main_clause and sentence[:1].isalpha() and not tasks:
            own = [sentence]
    lines = (" ".join(words.split()) for words in (*own, *shared))
    return tuple(dict.fromkeys(truncate_line(line, MAX_CRITERION_CHARS) for line in lines if line))


def is_shared_criterion(criterion: str) -> bool:
    """Return whether other issues of the plan may be the ones that meet ``criterion``."""
    return criterion.startswith((_ENGLISH_PREFIX, _FRENCH_PREFIX))


def _read_entries(source: str) -> list[_Entry]:
    """Read all but headings, labels and what is struck out. A wrapped line continues its entry."""
    lines = list_lines_except_front_matter_and_html(parse_markdown(source))
    entries: list[_Entry] = []
    previous_end = 0
    for place in build_line_hierarchy(lines, source):
        line = place.line
        is_title = bool(place.level) and not place.is_list_entry
        if is_title or (not place.has_box and is_acceptance_criteria_label(line, source)):
            continue
        words = " · ".join(cell.words for cell in place.cells) or source[line.start : line.end]
        if entries and source[previous_end : line.start].strip(" \t") == "\n" and not place.cells:
            entries[-1] = _Entry(entries[-1].place, f"{entries[-1].words} {words}")
        else:
            entries.append(_Entry(place, words))
        previous_end = line.end
    return [entry for entry in entries if not (entry.words.startswith("~~") or _LINK_OR_FOOTER.match(entry.words))]


def _keep_criteria(entries: list[_Entry]) -> Iterator[_Entry]:
    """Yield the entries under a title such as "Acceptance criteria". Prose counts only if there is no list."""
    criteria = [entry for entry in entries if entry.place.topic is HeadingTopic.CRITERIA]
    listed = [entry for entry in criteria if entry.place.is_list_entry or entry.place.cells]
    yield from listed or criteria


def _is_in_part_of_plan(entry: _Entry) -> bool:
    """Return whether ``entry`` stands under a task, story or phase, and not only under the plan's title."""
    return any(outer.level > 1 and outer.topic is not HeadingTopic.CRITERIA for outer in entry.place.above)


def _is_task(entry: _Entry) -> bool:
    place = entry.place
    is_asked = place.topic is HeadingTopic.WORK or entry.label in ("", *_TASK_LABELS)
    return place.is_list_entry and (is_asked or (place.has_box and place.topic is HeadingTopic.OTHER))
