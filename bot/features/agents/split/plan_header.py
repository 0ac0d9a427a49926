"""Reads what a text says of itself as a whole: whether it is a plan, whether it has ended, and what it waits for."""

import re
from collections.abc import Iterator

from bot.text.headings import HeadingTopic, classify_heading
from bot.text.lazy_pattern import compile_lazily
from bot.text.markdown.lists import render_line_as_plain_text
from bot.text.markdown.reader import parse_markdown
from bot.text.outline import read_outline_entries
from bot.text.plan import columns
from bot.text.plan.front_matter import read_front_matter
from bot.text.plan.line_hierarchy import (
    LineWithAncestors,
    build_line_hierarchy,
    list_lines_except_front_matter_and_html,
)
from bot.text.plan.source_mark import parse_source_file_mark
from bot.text.plan.steps import is_done_cancelled_or_archived_status
from bot.text.relations import build_grammar_settings, normalize_words
from bot.text.sequence.ids import expand_abbreviated_id_lists
from bot.text.units.finder import find_units

MAX_AWAITED_PLANS = 20
_MAX_ENTRY_CHARS = 200
_DEPENDS_ON_LABEL = compile_lazily(
    r"\W*[0-9. ]*(?:depends?(?:[ _](?:on|de))?|depend[ae]nc(?:y|ies|es?)|requires|blocked[ _]by|bloquee? par"
    r"|waits[ _]for|prerequis(?:ites?)?|prealables?)\W*"
)
_PLAN_NAME = compile_lazily(
    r"(?<![\w./-])(?:(?P<repository>[\w./-]{1,100}) )??"
    r"(?P<name>[\w./-]{1,200}\.md\b|(?:[A-Z]{1,12}|task)(?:-[A-Z][A-Z0-9_]*)*-[0-9]+(?:\.[0-9]+)*(?:-\w+)*(?:\.md)?"
    r"|(?:PRD|EPIC|INTENT|MOC)(?:-[A-Z0-9_]+)+)(?![\w-])"
)
_COMPANION_DOCUMENT = compile_lazily(r"(?<![\w./-])(?:\./)?(?:plan|spec|research|data-model|quickstart)\.md\b")
"""Matches the files from which a tool made a list of tasks. They lie beside it, and the tool calls them
prerequisites.
"""
_NON_PLAN_PREFIX = compile_lazily(r"(?:ADR|UTF|ISO|SHA|RFC|AES|CVE|PEP|TLS|HTTP|GPT|README)\b", re.IGNORECASE)
_NON_REPOSITORY_WORD = compile_lazily(
    r"and|et|or|ou|the|le|la|les|du|de|of|on|see|voir|after|apres|après|puis|then|requires|needs|-", re.IGNORECASE
)
_DECISION_RECORD_TITLE = compile_lazily(r"\W*adr\b")
_PLACEHOLDER = compile_lazily(r"\[[A-Z]{3,}(?:[ _][A-Z]+)+\]|\{\{.*\}\}")
"""Matches a placeholder, as in the title of a template: "Tasks: [FEATURE NAME]"."""


def is_plan(source: str) -> bool:
    """Return whether ``source`` lists work, or has any text below its headings.

    A template or a decision record is no plan.
    """
    document = parse_markdown(source)
    places = build_line_hierarchy(list_lines_except_front_matter_and_html(document), source)
    front_matter = read_front_matter(source)
    title = next((place.line.text for place in places if place.level == 1), "")
    names = [normalize_words(name.replace("_", " ")) for name in (title, front_matter.get("type"))]
    if _PLACEHOLDER.search(title) or any(map(_DECISION_RECORD_TITLE.match, names)):
        return False
    if any(not place.is_heading for place in places) or lists_work(source):
        return True
    return bool(find_units(source).units)  # Its work may be in tags or in the front matter.


def lists_work(source: str) -> bool:
    """Return whether ``source`` lists work or criteria. A plan that does not is written in prose."""
    document = parse_markdown(source)
    entries = read_outline_entries(document, build_grammar_settings(), _MAX_ENTRY_CHARS)
    return any(entry.is_work or entry.criterion for entry in entries)


def has_plan_ended(source: str) -> bool:
    """Return whether the plan has a status such as "completed", or is the copy of a file in an archive."""
    if is_done_cancelled_or_archived_status(read_front_matter(source).get("status")):
        return True
    mark = parse_source_file_mark(source)
    return mark is not None and mark.is_archived


def find_awaited_plans(source: str) -> list[str]:
    """Find the other plans that the whole text waits for, as it names them: ``EPIC-02``, ``web PRD-002``, ``a.md``.

    The plan's parent does not count, nor does software or one of its own tasks. The names are people's words,
    so the caller must quote them.
    """
    document = parse_markdown(source)
    entries = read_outline_entries(document, build_grammar_settings(), _MAX_ENTRY_CHARS)
    places = build_line_hierarchy(list_lines_except_front_matter_and_html(document), source)
    front_matter = read_front_matter(source)
    own_words = [entry.words for entry in entries if entry.is_work]
    own_words += (place.line.text for place in places if place.level == 1)
    own_names = set()
    for words in own_words:
        names_in_line = [*_list_plan_names(words)]
        if names_in_line and names_in_line[0] in words[:40]:
            own_names.add(names_in_line[0])
    own_names.add(front_matter.get("id"))
    statements = [
        value for key, values in front_matter.values.items() if _DEPENDS_ON_LABEL.fullmatch(key) for value in values
    ]
    work_starts = {entry.start for entry in entries if entry.is_work}
    statements += (
        _extract_dependency_text(place, source)
        for place in places
        if work_starts.isdisjoint(outer.line.start for outer in (place, *place.above))
    )
    names = (name for statement in statements for name in _list_plan_names(statement))
    return [name for name in dict.fromkeys(names) if name not in own_names][:MAX_AWAITED_PLANS]


def _extract_dependency_text(place: LineWithAncestors, source: str) -> str:
    """Return what a line such as "Depends on: …", or a line under such a heading, names. It is empty for any
    other line.
    """
    if any(
        classify_heading(title.line.text) is HeadingTopic.WORK for title in place.enclosing_titles if title.level > 1
    ):
        return ""
    lines = [cell.line for cell in place.cells if not columns.is_dependency_cell(cell)]
    words = " : ".join(render_line_as_plain_text(line, source) for line in lines or [place.line])
    label, _, value = words.partition(":")
    if _DEPENDS_ON_LABEL.fullmatch(normalize_words(label)):
        return _COMPANION_DOCUMENT.sub("", value) if "prerequis" in normalize_words(label) else value
    is_under_heading = any(
        _DEPENDS_ON_LABEL.fullmatch(normalize_words(title.line.text)) for title in place.enclosing_titles[:1]
    )
    is_reverse = re.match(r"\W*(?:blocks|(?:de)?bloque|parent|requis par|required by)\b", normalize_words(label))
    return words if is_under_heading and not is_reverse else ""


def _list_plan_names(words: str) -> Iterator[str]:
    """Yield the names of plans in ``words``, each with its repository if one is written before it."""
    for part in re.split(r"[,;:()\[\]\"']", expand_abbreviated_id_lists(words[:1_000])):
        for match in _PLAN_NAME.finditer(part):
            if _NON_PLAN_PREFIX.match(match["name"].rpartition("/")[2]):
                continue
            repository = match["repository"]
            begins_part = not part[: match.start()].strip()
            if repository and begins_part and not _NON_REPOSITORY_WORD.fullmatch(repository):
                yield match[0]
            else:
                yield match["name"]
