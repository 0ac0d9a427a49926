"""The section of an issue that compares its plan with the linked work. Pure.

All sentences are made here, from facts. People's words are quoted as plain text; names of issues are links.
"""

import re
from collections.abc import Callable, Collection, Iterator, Sequence

from bot.crews.brief import Brief, WorkFact
from bot.crews.findings import Finding, Found, counts
from bot.crews.port import Finished
from bot.features.drafts.texts import TEXTS
from bot.frozen import dataclass
from bot.record.draft import DraftEngine
from bot.text.escape import inert, quoted
from bot.text.plain import borrowed
from bot.text.templates import Macros, Markdown
from bot.vocabulary import FactId, IssueId, ItemState

ORDER = (
    Finding.CONTRADICTION,
    Finding.DOUBT,
    Finding.UNDERWAY,
    Finding.DONE,
    Finding.MISSING,
    Finding.UNPLANNED,
)
"""What needs a person's attention comes first."""
LIMIT = 30_000
"""The most code points of all sentences, which leaves space for people's text within GitHub's 65,536."""
NAMES_LIMIT = 10
"""Items of work in one state that a sentence names; more are counted."""

Name = Callable[[IssueId], str]

_NAME = re.compile(
    r"(?P<repo>[\w./-]+)?(?P<gap>[ \u00a0]?)(?P<number>#[0-9]+\b|\bGH-[0-9]+\b)", re.IGNORECASE
)
_NOTHING = "“…”"
"""Stands for words that contain nothing to quote, only addresses or invisible characters."""
_CUT = "\0"
"""A placeholder for a removed name, until the words around it are repaired."""
_MENDS = (
    (re.compile(rf"\s*[(\[][\s,;&+/{_CUT}]*{_CUT}[\s,;&+/]*[)\]]"), ""),
    (re.compile(rf"{_CUT}(?:[\s,;&+/]+{_CUT})+"), _CUT),
    (re.compile(rf"\A{_CUT}[\s,;:·|→–—-]*"), ""),
    (re.compile(rf"\s*[,;:·|→–—-]\s*{_CUT}\Z"), ""),
    (re.compile(rf"{_CUT}\.?"), "…"),
)
"""In brackets and at either end a name is removed completely; elsewhere ``…`` replaces it."""


def section(brief: Brief, found: Sequence[Found], finished: Finished, name: Name) -> str:
    """``found`` in the language of ``brief``; what does not fit is counted. ``name`` returns an item as a link."""
    say = TEXTS[brief.language]
    room = LIMIT
    writer = _Writer(say, finished.engine, name)
    parts = [f"## {say.theory_title()}"]
    left_out = 0
    for finding in ORDER:
        rows = [f"- {writer.sentence(one)}" for one in found if one.finding is finding]
        kept = []
        for row in rows:
            room -= len(row)
            if room >= 0:
                kept.append(row)
        left_out += len(rows) - len(kept)
        if kept:
            parts.append("\n".join((f"**{say.finding(finding=finding.value)}**\n", *kept)))
    if left_out:
        parts.append(say.more(count=left_out))
    omitted = f" {say.omitted(count=brief.omitted)}" if brief.omitted else ""
    parts.append(f"<sub>{signature(say, finished)}{omitted}</sub>")
    return "\n\n".join(parts)


def signature(say: Macros, finished: Finished) -> Markdown:
    """What matched plan and work."""
    return say.written_by(engine=finished.engine.value, model=finished.model)


def cited(brief: Brief, found: Sequence[Found]) -> tuple[IssueId, ...]:
    """The items that the findings depend on: their work, and the issue itself for its plan."""
    items = {work.item for one in found for work in one.works}
    items |= {brief.target for one in found if one.item is not None}
    return tuple(sorted(items))


@dataclass(frozen=True, slots=True)
class _Writer:
    say: Macros
    engine: DraftEngine
    name: Name

    def sentence(self, found: Found) -> str:
        """One finding. An item is named only once: names in the plan's own words are left out of the quotation."""
        item = _quoted(found.item.words, found.works, found.item.refers) if found.item else ""
        ticked = bool(found.item and found.item.ticked)
        if found.item and not found.works:
            item = quoted(found.item.words) if item == _NOTHING else item
            return self.say.ticked_alone(item=_written(item)) if ticked else item
        return self.say.planned(
            item=_written(item),
            states=[*self._states(found, titled=not item)],
            disagrees=found.finding in (Finding.CONTRADICTION, Finding.DOUBT),
            ticked=ticked,
        )

    def _states(self, found: Found, *, titled: bool) -> Iterator[Markdown]:
        """The items of work by state, open ones first."""
        dead = [work for work in found.works if not counts(work)]
        alive = [work for work in found.works if counts(work)]
        for group, state in (
            ([work for work in alive if work.state is ItemState.OPEN], "open"),
            ([work for work in alive if work.state is ItemState.MERGED], "merged"),
            ([work for work in alive if work.state is ItemState.CLOSED], "closed"),
            ([work for work in dead if work.not_planned], "not-planned"),
            ([work for work in dead if not work.not_planned], "unmerged"),
        ):
            if group:
                some = group if len(group) <= NAMES_LIMIT + 1 else group[:NAMES_LIMIT]
                names = [self._named(work, found, titled=titled) for work in some]
                if len(some) < len(group):
                    names.append(self.say.other_work(count=len(group) - len(some)))
                *first, last = names
                if first:
                    last = self.say.last_of_names(first=Markdown(", ").join(first), last=last)
                yield self.say.work_state(names=last, state=state, several=len(group) > 1)

    def _named(self, work: WorkFact, found: Found, *, titled: bool) -> Markdown:
        """An item's name, with its title if nothing else describes it, and marked if the plan does not name it."""
        is_found = found.item is not None and work.id not in found.item.refers
        title = _quoted(work.title, found.works, (work.id,)) if titled or is_found else ""
        remarks = [title] if title else []
        if is_found:
            remarks.append(self.say.found_by(engine=self.engine.value))
        name = self.name(work.item)
        return _written(f"{name} ({', '.join(remarks)})" if remarks else name)


def _written(text: str) -> Markdown:
    """``text`` is Markdown already: names as links, people's words escaped by :func:`_quoted`."""
    return Markdown(text)


def _quoted(words: str, works: Sequence[WorkFact], refers: Collection[FactId]) -> str:
    """``words`` in quotation marks, without the names of ``works``; empty if they contain nothing else.

    ``refers``: those of ``works`` that a bare number in ``words`` means.
    """
    full = {work.ref.rpartition("/")[2].casefold() for work in works}
    bare = {work.item.number for work in works if work.id in refers}

    def cut(name: re.Match[str]) -> str:
        repo = name["repo"] or ""
        number = name["number"]
        if f"{repo.rpartition('/')[2]}{number}".casefold() in full:
            return _CUT
        if repo and not name["gap"]:
            return name[0]
        return f"{repo}{name['gap']}{_CUT}" if int(number.lstrip("#GHgh-")) in bare else name[0]

    left = _NAME.sub(cut, words)
    for pattern, instead in _MENDS:
        left = pattern.sub(instead, left)
    if works and not left.strip(" …"):
        return ""
    return f"“{inert(borrowed(left))}”" if borrowed(left) else _NOTHING
