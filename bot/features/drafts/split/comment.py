"""The text of a proposal: how it is written, and how it is read again after people have edited it. Pure.

A line of the checklist has an issue's title, and a block of code under its key has the rest. So a model's words are
code, in which nothing is markup, a mention or a reference, and they are read back exactly.
"""

import re
from collections.abc import Iterator, Sequence

from bot.frozen import dataclass
from bot.text.escape import code, fenced
from bot.text.markdown.blocks import with_plain_ends
from bot.text.templates import Macros
from bot.vocabulary import Language

_BOX = re.compile(r"\s*(?:[-+*]|[0-9]+[.)])\s+\[([ xX])\]\s+(.*)")
_ROW = re.compile(r"(N[1-9][0-9]?):?\s+(.+)")
_DEPENDENCY = re.compile(r"(D[1-9][0-9]?):?\s+(.+)")
_ITEM = re.compile(r"(?<![\w./-])(?:[\w./-]*#[0-9]+|N[1-9][0-9]?(?![\w./#-]*[\w#]))")
_ENDS = 2
_CODE = re.compile(r"(`+)(.+)\1")
_HEADING = re.compile(r"#{1,6}\s+(.*)")
_KEY = re.compile(r"N[1-9][0-9]?\b")
_FENCE = re.compile(r" {0,3}(`{3,}(?=[^`]*$)|~{3,})")
_FIELDS = {
    Language.ENGLISH: ("repository", "skills", "needs", "lines"),
    Language.FRENCH: ("dépôt", "compétences", "dépend de", "lignes"),
}
_PLACES = {name: place for names in _FIELDS.values() for place, name in enumerate(names)}


@dataclass(frozen=True, slots=True)
class Written:
    """An issue as the proposal shows it. ``lines``: numbers of lines in the plan's description."""

    key: str
    title: str
    repository: str
    skills: tuple[str, ...]
    needs: tuple[str, ...]
    lines: tuple[str, ...]
    body: str


@dataclass(frozen=True, slots=True)
class WrittenDependency:
    """A box for a dependency of an existing issue. ``items``: all items and keys that it names; first what waits."""

    key: str
    items: tuple[str, ...]
    ticked: bool

    @property
    def is_whole(self) -> bool:
        return len(self.items) == _ENDS

    @property
    def waits_for_new(self) -> bool:
        """Whether its blocker is the key of a proposed issue."""
        return self.is_whole and "#" not in self.items[1]


@dataclass(frozen=True, slots=True)
class Read:
    """``unticked``: the keys of the issues that are not wanted, also those whose line was deleted.

    ``unreadable``: the keys of wanted issues that cannot be read; empty for a ticked line without a key. ``strange``:
    for such a key, the line of its block that is no field or repeats one. ``unticked_issues``: those of
    ``unticked`` whose block can be read.
    """

    issues: tuple[Written, ...]
    unticked: frozenset[str]
    unreadable: tuple[str, ...]
    strange: tuple[tuple[str, str], ...] = ()
    unticked_issues: tuple[Written, ...] = ()

    @property
    def unticked_needs(self) -> dict[str, tuple[str, ...]]:
        """What each unticked issue needs; nothing if its block is gone."""
        stated = {issue.key: issue.needs for issue in self.unticked_issues}
        return {key: stated.get(key, ()) for key in self.unticked}


def row(issue: Written, *, ticked: bool) -> str:
    return f"- [{'x' if ticked else ' '}] {issue.key} {code(issue.title)}"


def block(issue: Written, remarks: Sequence[str], language: Language) -> str:
    values = (issue.repository, *map(", ".join, (issue.skills, issue.needs, issue.lines)))
    fields = (f"{name}: {one}".strip() for name, one in zip(_FIELDS[language], values, strict=True))
    content = "\n".join((*fields, "", with_plain_ends(issue.body))).strip()
    return "\n\n".join((f"### {issue.key}", *remarks, fenced(content)))


def field_names(language: Language) -> str:
    return ", ".join(_FIELDS[language])


def place_of(words: str, key: str, text: str) -> int:
    """Where ``words`` are in the block of ``key``; -1 if they are not."""
    heading = re.search(rf"^#+\s+{key}\b", text, re.MULTILINE)
    return text.find(words, heading.end() if heading else 0) if words else -1


def how_to_edit(say: Macros, language: Language) -> str:
    _, _, needs, lines = _FIELDS[language]
    return say.how_to_edit(needs=needs, lines=lines)


def read(text: str) -> Read:
    titles = dict[str, list[str]]()
    blocks = dict[str, list[list[str]]]()
    unticked = dict[str, str]()
    unreadable = list[str]()
    under = ""
    for piece in _pieces(text):
        if isinstance(piece, list):
            blocks.setdefault(under, []).append(piece)
        elif heading := _HEADING.match(piece):
            key_match = _KEY.match(heading[1])
            under = key_match[0] if key_match else ""
        elif (box := _BOX.match(piece)) and not _DEPENDENCY.match(box[2]):
            found = _ROW.fullmatch(box[2].strip())
            if box[1] == " ":
                if found:
                    unticked[found[1]] = found[2]
            elif found:
                titles.setdefault(found[1], []).append(found[2])
            else:
                unreadable.append("")
    issues = {key: _issue(key, its, blocks.get(key, [])) for key, its in titles.items()}
    unreadable += (key for key, issue in issues.items() if not isinstance(issue, Written))
    unwanted = frozenset({*unticked, *blocks} - {"", *titles})
    written = tuple(one for one in issues.values() if isinstance(one, Written))
    strange = tuple((key, one) for key, one in issues.items() if isinstance(one, str))
    left = (_issue(key, [unticked.get(key, "")], blocks.get(key, [])) for key in sorted(unwanted))
    unticked_issues = tuple(issue for issue in left if isinstance(issue, Written))
    return Read(written, unwanted, tuple(dict.fromkeys(unreadable)), strange, unticked_issues)


def read_dependencies(text: str) -> Iterator[WrittenDependency]:
    for piece in _pieces(text):
        box = _BOX.match(piece) if isinstance(piece, str) else None
        if box and (found := _DEPENDENCY.match(box[2])):
            yield WrittenDependency(found[1], tuple(_ITEM.findall(found[2])), box[1] != " ")


def read_ending(text: str) -> str:
    """Return the sections after the last block of code and the last box: the verdicts, and what is left out."""
    lines: list[str] = []
    for piece in _pieces(text):
        if isinstance(piece, list) or _BOX.match(piece):
            lines.clear()
        elif lines or piece.startswith("### "):
            lines.append(piece)
    return "\n".join(lines)


def _pieces(text: str) -> Iterator[str | list[str]]:
    """The lines outside of code, and each block of code as its lines."""
    lines = iter(with_plain_ends(text).split("\n"))
    for line in lines:
        if (fence := _FENCE.match(line)) is None:
            yield line
            continue
        closing = re.compile(rf" {{0,3}}{fence[1]}+[ \t]*")
        inside = list[str]()
        for one in lines:
            if closing.fullmatch(one):
                break
            inside.append(one)
        yield inside


def _issue(key: str, titles: list[str], blocks: list[list[str]]) -> Written | str | None:
    """``None`` unless it has one line and one block; a fence inside the body makes two. Or a line that is no field."""
    if len(titles) != 1 or len(blocks) != 1:
        return None
    head, body = _cut(blocks[0])
    fields: dict[int, tuple[str, ...]] = {}
    for line in head:
        name, colon, value = line.partition(":")
        place = _PLACES.get(name.strip().casefold())
        if not colon or place is None or place in fields:
            return line
        fields[place] = tuple(filter(None, map(str.strip, value.split(","))))
    repository, skills, needs, lines = (fields.get(place, ()) for place in range(4))
    title = quoted[2] if (quoted := _CODE.fullmatch(titles[0])) else titles[0]
    return Written(
        key=key,
        title=" ".join(title.split()),
        repository=", ".join(repository),
        skills=skills,
        needs=needs,
        lines=lines,
        body=body,
    )


def _cut(lines: list[str]) -> tuple[list[str], str]:
    """The lines before the first empty one, and the text after it."""
    gap = next((place for place, line in enumerate(lines) if not line.strip()), len(lines))
    return lines[:gap], "\n".join(lines[gap:]).strip()
