"""Reads the numbered names of a plan's sections, such as "Task 2", "US1", "第三阶段" or "4."."""

import re
from collections.abc import Iterator
from enum import Enum

from bot.basics.record import Record
from bot.text.lazy_pattern import compile_lazily


class SectionKind(Enum):
    """What a numbered section calls itself."""

    TASK = "task"
    STORY = "story"
    PHASE = "phase"
    STEP = "step"
    NUMBER = "number"
    """The section has only a number, or a code such as ``B2``."""


_WORDS_BY_KIND = {
    SectionKind.TASK: "task|t[âa]che|issue|ticket|livrable|pr|unit|work ?package|wp|任[务務]|タスク",
    SectionKind.STORY: "(?:user )?story|us|r[ée]cit|(?:用[户戶]|使用者)?故事|(?:ユーザー)?ストーリー",
    SectionKind.PHASE: "phase|fase|wave|stage|milestone|sprint|epic|slice|workstream|lot|vague|jalon"
    "|chantier|[阶階]段|段階|フェーズ|里程碑",
    SectionKind.STEP: "step|[ée]tape|步[骤驟]?|ステップ|手順",
}
_KIND = "|".join(f"(?P<{kind.value}>{words})" for kind, words in _WORDS_BY_KIND.items())
_NUMBER = r"[0-9]{1,3}(?:\.[0-9]{1,3})*[a-z]?|[一二三四五六七八九十]{1,3}"
_NAME = compile_lazily(
    rf"(?<![a-z])(?:第 ?(?P<ordinal>{_NUMBER}) ?)?(?:{_KIND})"
    rf"(?(ordinal)|s?[ -]?[#№]?(?P<nth>(?-i:[A-Z])?(?:{_NUMBER})|(?<= )(?-i:[IVX]{{1,4}}|[A-Z]))(?![a-z0-9]))",
    re.IGNORECASE,
)
_LEADING_MARKS = compile_lazily(r"(?:\[[xX]\]|\W)*")
_BARE_NUMBER = compile_lazily(rf"(?P<nth>(?:[A-Z]{{1,2}}-?)?(?:{_NUMBER})|[A-Z](?=[.)]))(?:[.):、：．] ?| )")
_FURTHER_NUMBER = compile_lazily(r"(?:(?P<range>[-–]| to | à )|,? and |,? et |, ?| ?[&+/、] ?)(?P<nth>[0-9]{1,2})\b")


class SectionName(Record):
    """The kind and the number by which a plan calls a section."""

    kind: SectionKind
    number: str


def read_section_name(title: str) -> SectionName | None:
    """Return the name that ``title`` begins with, if any."""
    title = _LEADING_MARKS.sub("", title, count=1)
    number = _BARE_NUMBER.match(title)
    if name := _NAME.match(title) or (number and _NAME.match(title, number.end())):
        return _convert_to_name(name)
    return SectionName(SectionKind.NUMBER, number["nth"]) if number else None


def strip_section_name(title: str) -> str:
    """Return the words of ``title`` after its name, its number and its marks."""
    for pattern in (_LEADING_MARKS, _BARE_NUMBER, _NAME):
        if match := pattern.match(title):
            title = title[match.end() :]
    return title.lstrip(" .:：—–-、")


def list_section_names(words: str) -> Iterator[SectionName]:
    """Yield the names in ``words``. "Phases 1-3" and "tasks 1, 2 and 4" have three each."""
    for match in _NAME.finditer(words):
        name = _convert_to_name(match)
        yield name
        end = match.end()
        while further := _FURTHER_NUMBER.match(words, end):
            last = int(further["nth"])
            first = int(name.number) + 1 if further["range"] and name.number.isdecimal() else last
            yield from (SectionName(name.kind, str(number)) for number in range(first, last + 1))
            end = further.end()


def _convert_to_name(match: re.Match[str]) -> SectionName:
    kind = next(kind for kind in _WORDS_BY_KIND if match[kind.value])
    return SectionName(kind, (match["ordinal"] or match["nth"]).lstrip("0") or "0")
