"""Renders the text of a split's draft, and parses it again after people have edited it. Pure.

A line of the checklist has an issue's title, and a block of code under its key has the rest. So a model's
words are code, in which nothing is markup, a mention or a reference, and they are read back exactly.
"""

import re
from collections.abc import Iterator, Sequence

from bot.basics.record import Record
from bot.basics.vocabulary import Language
from bot.crews.split_draft import Passage
from bot.record.previews import COPY_PROFILE
from bot.text.escape import format_code_block, format_inline_code
from bot.text.lazy_pattern import compile_lazily
from bot.text.markdown.blocks import normalize_newlines
from bot.text.plan.steps import has_manual_mark
from bot.text.templates import TemplateMacros

PLAN_KEY = "plan"
"""Stands for the plan itself where a key names a proposed issue."""
_PLAN_TITLE_LABELS = {Language.ENGLISH: "New title of the plan:", Language.FRENCH: "Nouveau titre du plan :"}
_CHECKLIST_LINE = compile_lazily(r"\s*(?:[-+*]|[0-9]+[.)])\s+\[([ xX])\]\s+(.*)")
_ISSUE_ROW = compile_lazily(r"(N[1-9][0-9]?):?\s+(.+)")
_DEPENDENCY_ROW = compile_lazily(r"(D[1-9][0-9]?):?\s+(.+)")
_ITEM_OR_KEY = compile_lazily(r"(?<![\w./-])(?:[\w./-]*#[0-9]+|N[1-9][0-9]?(?![\w./#-]*[\w#]))")
_ITEMS_PER_DEPENDENCY = 2
_INLINE_CODE = compile_lazily(r"(`+)(.+)\1")
_HEADING = compile_lazily(r"#{1,6}\s+(.*)")
_ISSUE_KEY = compile_lazily(r"N[1-9][0-9]?\b")
_FENCE = compile_lazily(r" {0,3}(`{3,}(?=[^`]*$)|~{3,})")
_FIELD_NAMES = {
    Language.ENGLISH: ("repository", "skills", "needs", "lines", "passages", "script", "copy", "overwrite", "manual"),
    Language.FRENCH: (
        "dépôt",
        "compétences",
        "dépend de",
        "lignes",
        "passages",
        "script",
        "copie",
        "écraser",
        "manuel",
    ),
}
_FIELD_POSITIONS = {name: position for names in _FIELD_NAMES.values() for position, name in enumerate(names)}
_MANUAL_POSITION = _FIELD_POSITIONS["manual"]
_PASSAGES_POSITION = _FIELD_POSITIONS["passages"]
_SCRIPT_POSITION = _FIELD_POSITIONS["script"]
_COPY_POSITION = _FIELD_POSITIONS["copy"]
_OVERWRITE_POSITION = _FIELD_POSITIONS["overwrite"]
_PASSAGE = compile_lazily(r"([0-9]{1,7})(?: ?[-\u2013] ?([0-9]{1,7}))?")
_YES = {Language.ENGLISH: "yes", Language.FRENCH: "oui"}
_NO = {Language.ENGLISH: "no", Language.FRENCH: "non"}
_ANSWERS = {"yes": True, "oui": True, "no": False, "non": False}
"""The values that the field ``manual`` can have."""


class WrittenIssue(Record):
    """An issue as the text of a draft shows it."""

    key: str
    title: str
    repository: str
    """One name, or several with commas between them: the entry then stands for an issue in each."""
    skills: tuple[str, ...]
    needs: tuple[str, ...]
    lines: tuple[str, ...]
    """The numbers of the lines in the plan's description that the issue is for."""
    body: str
    is_manual: bool = False
    """Whether the issue is a step for a person. If its block does not say, a mark in its title does."""
    passages: tuple[Passage, ...] = ()
    """The parts of the plan's whole text that filing copies."""
    script: str = ""
    """The profile of the script that does the work in place of an agent."""
    copy: str = ""
    """The source that ecos copies in place of an agent's work, as ``REPOSITORY:PATH@COMMIT``."""
    overwrite: str = ""
    """The version of a copy with local changes that may be overwritten."""

    @property
    def profile(self) -> str:
        """The only profile that may do the issue, or an empty text if it is for agents."""
        return COPY_PROFILE if self.copy else self.script


class WrittenDependency(Record):
    """A checklist line of a draft that asks for a dependency of an existing issue."""

    key: str
    items: tuple[str, ...]
    """All items and keys that the line names. The first is the issue that waits."""
    ticked: bool

    @property
    def is_well_formed(self) -> bool:
        """Whether the line names exactly two items: the one that waits, and its blocker."""
        return len(self.items) == _ITEMS_PER_DEPENDENCY

    @property
    def waits_for_proposed_issue(self) -> bool:
        """Whether the blocker is the key of a proposed issue rather than an existing item."""
        return self.is_well_formed and "#" not in self.items[1]


class Read(Record):
    """The issues that were parsed from the text of a split's draft."""

    issues: tuple[WrittenIssue, ...]
    """The ticked issues that could be parsed."""
    unticked: frozenset[str]
    """The keys of the issues that are not wanted, including those whose checklist line was deleted."""
    unreadable: tuple[str, ...]
    """The keys of the wanted issues that cannot be parsed. An empty key stands for a ticked line without a key."""
    strange: tuple[tuple[str, str], ...] = ()
    """Pairs of such a key and the line of its block that is not a field, or repeats one."""
    unticked_issues: tuple[WrittenIssue, ...] = ()
    """Those issues of ``unticked`` whose block can be parsed."""

    @property
    def unticked_needs(self) -> dict[str, tuple[str, ...]]:
        """What each unticked issue needs, by its key. An issue whose block is gone needs nothing."""
        stated = {issue.key: issue.needs for issue in self.unticked_issues}
        return {key: stated.get(key, ()) for key in self.unticked}


def render_checklist_row(issue: WrittenIssue, *, ticked: bool) -> str:
    return f"- [{'x' if ticked else ' '}] {issue.key} {format_inline_code(issue.title)}"


def render_plan_title(title: str, language: Language) -> str:
    """Render the line that proposes a title for the plan. With an empty one, the plan keeps its own."""
    label = _PLAN_TITLE_LABELS[language]
    return f"{label} {format_inline_code(title)}" if title else label


def parse_plan_title(text: str) -> str | None:
    """Return the title that the draft ``text`` gives its plan, or None if it has no line for one."""
    return next((title for _, title in _find_plan_title_lines(text)), None)


def set_plan_title(text: str, title: str, language: Language) -> str:
    """Return the draft ``text`` with ``title`` in its line for the plan's title."""
    lines = normalize_newlines(text).split("\n")
    for number, _ in _find_plan_title_lines(text):
        lines[number] = render_plan_title(title, language)
    return "\n".join(lines)


def remove_plan_title(text: str) -> str:
    """Return the draft ``text`` without its line for the plan's title."""
    numbers = dict(_find_plan_title_lines(text))
    return "\n".join(line for number, line in enumerate(normalize_newlines(text).split("\n")) if number not in numbers)


def _find_plan_title_lines(text: str) -> Iterator[tuple[int, str]]:
    """Yield the number of each line that proposes a title for the plan, and that title."""
    for number, piece in _number_pieces(text):
        for label in _PLAN_TITLE_LABELS.values():
            if isinstance(piece, str) and piece.startswith(label):
                yield number, _parse_title(piece.removeprefix(label).strip())


def _parse_title(written: str) -> str:
    """Return a title that ecos wrote as code, or a person as plain words."""
    quoted = _INLINE_CODE.fullmatch(written)
    return " ".join((quoted[2] if quoted else written).split())


def render_issue_block(issue: WrittenIssue, notes: Sequence[str], language: Language) -> str:
    """Render the heading of a proposed issue, the ``notes``, and a code block with its fields and body."""
    values = (issue.repository, *map(", ".join, (issue.skills, issue.needs, issue.lines)))
    *names, passages, script, copy, overwrite, manual = _FIELD_NAMES[language]
    fields = [f"{name}: {value}".strip() for name, value in zip(names, values, strict=True)]
    if issue.passages:
        fields.append(f"{passages}: {', '.join(map(str, issue.passages))}")
    optional_values = {script: issue.script, copy: issue.copy, overwrite: issue.overwrite}
    fields += (f"{name}: {value}" for name, value in optional_values.items() if value)
    if issue.is_manual:
        fields.append(f"{manual}: {_YES[language]}")
    content = "\n".join((*fields, "", normalize_newlines(issue.body))).strip()
    return "\n\n".join((f"### {issue.key}", *notes, format_code_block(content)))


def identify_field(name: str) -> str:
    """Return the English name of the field that a block calls ``name`` in any language, or nothing if it is none."""
    position = _FIELD_POSITIONS.get(name.strip().casefold())
    return "" if position is None else _FIELD_NAMES[Language.ENGLISH][position]


def find_block_language(content: str) -> Language:
    """Return the language of an issue's block, by the name of its first field."""
    name = content.partition(":")[0].strip().casefold()
    return next((language for language, names in _FIELD_NAMES.items() if name in names), Language.ENGLISH)


def join_field_names(language: Language) -> str:
    """Return the names of the fields of an issue's block in ``language``, separated by commas."""
    return ", ".join(_FIELD_NAMES[language])


def find_offset_in_block(words: str, key: str, text: str) -> int:
    """Return the offset of the first ``words`` in ``text`` after the heading of the issue ``key``, or -1."""
    heading = re.search(rf"^#+\s+{key}\b", text, re.MULTILINE)
    return text.find(words, heading.end() if heading else 0) if words else -1


def render_editing_help(texts: TemplateMacros, language: Language) -> str:
    _, _, needs, lines, *_ = _FIELD_NAMES[language]
    return texts.how_to_edit(needs=needs, lines=lines)


def parse_split_draft(text: str) -> Read:
    """Parse the ticked and the unticked issues from the text of a draft, which people may have edited."""
    titles = dict[str, list[str]]()
    blocks = dict[str, list[list[str]]]()
    unticked = dict[str, str]()
    unreadable = list[str]()
    current_key = ""
    for piece in split_lines_and_code_blocks(text):
        if isinstance(piece, list):
            blocks.setdefault(current_key, []).append(piece)
        elif heading := _HEADING.match(piece):
            key_match = _ISSUE_KEY.match(heading[1])
            current_key = key_match[0] if key_match else ""
        elif (box := _CHECKLIST_LINE.match(piece)) and not _DEPENDENCY_ROW.match(box[2]):
            row_match = _ISSUE_ROW.fullmatch(box[2].strip())
            if box[1] == " ":
                if row_match:
                    unticked[row_match[1]] = row_match[2]
            elif row_match:
                titles.setdefault(row_match[1], []).append(row_match[2])
            else:
                unreadable.append("")
    issues = {key: _parse_issue(key, issue_titles, blocks.get(key, [])) for key, issue_titles in titles.items()}
    unreadable += (key for key, issue in issues.items() if not isinstance(issue, WrittenIssue))
    unwanted_keys = frozenset({*unticked, *blocks} - {"", *titles})
    ticked_issues = tuple(issue for issue in issues.values() if isinstance(issue, WrittenIssue))
    bad_lines = tuple((key, problem) for key, problem in issues.items() if isinstance(problem, str))
    unwanted_issues = (_parse_issue(key, [unticked.get(key, "")], blocks.get(key, [])) for key in sorted(unwanted_keys))
    unticked_issues = tuple(issue for issue in unwanted_issues if isinstance(issue, WrittenIssue))
    return Read(ticked_issues, unwanted_keys, tuple(dict.fromkeys(unreadable)), bad_lines, unticked_issues)


def parse_dependencies(text: str) -> Iterator[WrittenDependency]:
    """Yield the checklist lines of a draft that ask for dependencies, ticked or not."""
    for piece in split_lines_and_code_blocks(text):
        box = _CHECKLIST_LINE.match(piece) if isinstance(piece, str) else None
        if box and (row_match := _DEPENDENCY_ROW.match(box[2])):
            yield WrittenDependency(row_match[1], tuple(_ITEM_OR_KEY.findall(row_match[2])), box[1] != " ")


def extract_closing_sections(text: str) -> str:
    """Return the sections after a draft's last code block and last checkbox: what is left out, by kind."""
    lines: list[str] = []
    for piece in split_lines_and_code_blocks(text):
        if isinstance(piece, list) or _CHECKLIST_LINE.match(piece):
            lines.clear()
        elif lines or piece.startswith("### "):
            lines.append(piece)
    return "\n".join(lines)


def extract_issue_notes(text: str) -> dict[str, str]:
    """Return what stands between the heading and the block of each issue, by the issue's key."""
    notes = dict[str, str]()
    key = ""
    for piece in split_lines_and_code_blocks(text):
        if isinstance(piece, list):
            key = ""
        elif heading := _HEADING.match(piece):
            key_match = _ISSUE_KEY.match(heading[1])
            key = key_match[0] if key_match else ""
        elif key:
            notes[key] = f"{notes.get(key, '')}{piece}\n"
    return notes


def extract_notes(text: str) -> Iterator[str | list[str]]:
    """Yield the lines of a draft that are not an issue's checkbox, heading, remark or block.

    Of all code, only a diff counts. It comes as a list of its lines.
    """
    is_under_key = False
    for piece in split_lines_and_code_blocks(text):
        if isinstance(piece, list):
            if not is_under_key and piece and piece[0].startswith("diff --git "):
                yield piece
            is_under_key = False
            continue
        if heading := _HEADING.match(piece):
            is_under_key = bool(_ISSUE_KEY.match(heading[1]))
        box = _CHECKLIST_LINE.match(piece)
        if not (is_under_key or (box and _ISSUE_ROW.match(box[2]))):
            yield piece


def are_passages_readable(value: str) -> bool:
    """Return whether ``value`` has only line numbers and ranges of them, separated by commas."""
    return all(map(_PASSAGE.fullmatch, filter(None, map(str.strip, value.split(",")))))


def set_tick(text: str, key: str, *, ticked: bool) -> str:
    """Return the draft ``text`` with the box of the issue or dependency ``key`` ticked or unticked."""
    lines = normalize_newlines(text).split("\n")
    for number, box in _find_checklist_lines(text, key):
        lines[number] = f"{box[0][: box.start(1)]}{'x' if ticked else ' '}{box[0][box.end(1) :]}"
    return "\n".join(lines)


def set_title(text: str, key: str, title: str) -> str:
    """Return the draft ``text`` with a new title for the issue ``key``."""
    lines = normalize_newlines(text).split("\n")
    for number, box in _find_checklist_lines(text, key):
        lines[number] = f"{box[0][: box.start(2)]}{key} {format_inline_code(title)}"
    return "\n".join(lines)


def set_block_field(text: str, key: str, name: str, value: str, language: Language) -> str:
    """Return the draft ``text`` with ``value`` as the field ``name``, or the ``body``, of the issue ``key``."""
    lines = normalize_newlines(text).split("\n")
    is_under_key = False
    for number, piece in _number_pieces(text):
        if isinstance(piece, str):
            if heading := _HEADING.match(piece):
                key_match = _ISSUE_KEY.match(heading[1])
                is_under_key = key_match is not None and key_match[0] == key
        elif is_under_key:
            head, body = _split_fields_from_body(piece)
            if name == "body":
                body = value
            else:
                head = _set_field_line(head, _FIELD_POSITIONS[name], value, language)
            block = format_code_block("\n".join((*head, "", body)).rstrip())
            lines[number : number + len(piece) + 2] = [block]
            break
    return "\n".join(lines)


def set_graph(text: str, graph: str) -> str:
    """Return the draft ``text`` with ``graph`` in place of ecos's, if it has one. An empty one has no caption."""
    lines = normalize_newlines(text).split("\n")
    for number, piece in _number_pieces(text):
        if isinstance(piece, list) and lines[number] == "```mermaid":
            end = number + len(piece) + 2
            if "".join(lines[end : end + 2]).startswith("<sub>"):
                lines[number : end if graph else end + 2] = [graph]
                break
    return "\n".join(lines)


def _set_field_line(head: list[str], position: int, value: str, language: Language) -> list[str]:
    """Return the field lines ``head`` with the field at ``position`` replaced or added."""
    if position == _MANUAL_POSITION:
        value = (_YES if _ANSWERS[value] else _NO)[language]
    lines = {_FIELD_POSITIONS[line.partition(":")[0].strip().casefold()]: line for line in head}
    lines[position] = f"{_FIELD_NAMES[language][position]}: {value}".strip()
    return [*lines.values()]


def _find_checklist_lines(text: str, key: str) -> Iterator[tuple[int, re.Match[str]]]:
    """Yield the number and the match of each checklist line of the issue or dependency ``key``."""
    for number, piece in _number_pieces(text):
        box = _CHECKLIST_LINE.match(piece) if isinstance(piece, str) else None
        row = box and (_ISSUE_ROW.match(box[2]) or _DEPENDENCY_ROW.match(box[2]))
        if box and row and row[1] == key:
            yield number, box


def _number_pieces(text: str) -> Iterator[tuple[int, str | list[str]]]:
    """Yield each line outside of code, and each code block, with the number of its first line, from 0."""
    number = 0
    for piece in split_lines_and_code_blocks(text):
        yield number, piece
        number += 1 if isinstance(piece, str) else len(piece) + 2  # A block has two fences.


def split_lines_and_code_blocks(text: str) -> Iterator[str | list[str]]:
    """Yield each line outside of code as a string, and each code block as a list of its lines."""
    lines = iter(normalize_newlines(text).split("\n"))
    for line in lines:
        if (fence := _FENCE.match(line)) is None:
            yield line
            continue
        closing = re.compile(rf" {{0,3}}{fence[1]}+[ \t]*")
        code_lines = list[str]()
        for code_line in lines:
            if closing.fullmatch(code_line):
                break
            code_lines.append(code_line)
        yield code_lines


def _parse_issue(key: str, titles: list[str], blocks: list[list[str]]) -> WrittenIssue | str | None:
    """Parse a proposed issue from its checklist line and its code block.

    Return None unless it has exactly one line and one block; a fence inside the body makes two blocks. If a
    line at the head of the block is not a field, repeats one, or has a value that its field cannot have,
    return that line.
    """
    if len(titles) != 1 or len(blocks) != 1:
        return None
    head, body = _split_fields_from_body(blocks[0])
    fields: dict[int, tuple[str, ...]] = {}
    is_manual: bool | None = has_manual_mark(titles[0])
    for line in head:
        name, colon, value = line.partition(":")
        position = _FIELD_POSITIONS.get(name.strip().casefold())
        if not colon or position is None or position in fields:
            return line
        if position == _MANUAL_POSITION:
            is_manual = _ANSWERS.get(value.strip().casefold())
            if is_manual is None:
                return line
        fields[position] = tuple(filter(None, map(str.strip, value.split(","))))
        if position == _COPY_POSITION:  # A path may have commas.
            fields[position] = (value.strip(),)
        if position == _PASSAGES_POSITION and not are_passages_readable(value):
            return line
    ranges = _PASSAGE.findall(",".join(fields.get(_PASSAGES_POSITION, ())))
    repository, skills, needs, lines = (fields.get(position, ()) for position in range(4))
    return WrittenIssue(
        key=key,
        title=_parse_title(titles[0]),
        repository=", ".join(repository),
        skills=skills,
        needs=needs,
        lines=lines,
        body=body,
        is_manual=bool(is_manual),
        passages=tuple(Passage(int(first), int(last or first)) for first, last in ranges),
        script=", ".join(fields.get(_SCRIPT_POSITION, ())).lower(),
        copy="".join(fields.get(_COPY_POSITION, ())),
        overwrite=", ".join(fields.get(_OVERWRITE_POSITION, ())),
    )


def _split_fields_from_body(lines: list[str]) -> tuple[list[str], str]:
    """Return the lines before the first empty one, and the text after it."""
    gap = next((position for position, line in enumerate(lines) if not line.strip()), len(lines))
    return lines[:gap], "\n".join(lines[gap:]).strip()
