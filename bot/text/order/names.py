"""What a plan calls its own work: ``#12``, ``A1``, ``Phase 2``, ``step 3``, or an entry's words."""

import re
from collections import defaultdict
from collections.abc import Iterator, Sequence
from dataclasses import dataclass, replace
from functools import cached_property

from bot.text.entries import Node
from bot.text.mentions import Mention, read_reference
from bot.text.order.sections import Section
from bot.text.relations import Grammar, folded

PHASES = "phase|wave|stage|track|milestone|sprint|batch|lot|vague|jalon"
_STEPS = "step|task|row|item|etape|tache|ligne"
_ITEM = r"[\w./-]{0,140}\#[0-9]{1,10}"
_NUMBER = r"[0-9]{1,4}(?:\.[0-9]{1,3})?[a-z]?"
NAME = re.compile(
    rf"""(?<![\w\#.])(?:
        (?P<item>(?=[\w\#]){_ITEM})
      | (?P<kind>(?i:{PHASES}|{_STEPS}))s?[ ]?(?P<nth>{_NUMBER}|(?<=[ ])(?:[IVX]{{1,4}}|[A-Z]))
      | (?P<code>(?:[A-Z]{{2,8}}-[A-Z][A-Z0-9]{{0,7}}-|[A-Z]{{1,6}}-?){_NUMBER})
      | (?P<bare>{_NUMBER}|[A-Z])
    )(?!\w|\.[0-9])""",
    re.VERBOSE,
)
_JOINT = re.compile(r"(?: ?\([^()]{1,60}\))?[ ,&+/|∥‖]*(?:(?:and|et) )?")
_RANGE = re.compile(r" ?(?:[-–…]|\.\.\.?|to|a) ?")
_USUAL_ID = re.compile(r"T-?[0-9]{2,4}")
_BEFORE_LABEL = re.compile(rf"[^\w#]*(?:{_ITEM}\W+)?")
_AFTER_BARE_LABEL = re.compile(r"[.):]| [—–-]|$")
_NO_WORDS = re.compile(rf"(?<![\w./-]){_ITEM}|[^\w#]")

_MOST_NAMESAKES = 50
"""A name that more sections have means nothing."""
_LONGEST_RANGE = 50
"""The most items between the ends of a range."""

Nodes = tuple[Node, ...]
Pair = tuple[Nodes, Nodes]
"""The earlier work, and the later work."""
Label = tuple[str, str]
"""A kind and a number, such as ``("phase", "2")``. The kind of ``A1`` and of a bare number is empty."""


@dataclass(frozen=True, slots=True)
class Group:
    """The names ``text[begin:end]`` in one list, such as "A1, A2 and #7"."""

    nodes: Nodes
    begin: int
    end: int
    is_bare: bool
    """Its first name is a bare number or letter, which may mean anything."""


def read_label(section: Section) -> Label | None:
    """Read the name that ``section`` begins with."""
    before = _BEFORE_LABEL.match(section.title)
    name = NAME.match(section.title, before.end() if before else 0)
    if name is None or name["item"]:
        return None
    if name["bare"] and not _AFTER_BARE_LABEL.match(section.title, name.end()):
        return ("", name["bare"]) if "." in name["bare"] else None
    return _to_label(name)


def _to_label(name: re.Match[str]) -> Label:
    kind = (name["kind"] or "").lower()
    number = name["nth"] or name["code"] or name["bare"]
    return "" if re.fullmatch(_STEPS, kind) else kind, number


def _read_series(label: Label) -> Label:
    """Read what the labels of one series share: ``T001`` and ``T14`` give the same."""
    return label[0], re.sub(r"[0-9]+[a-z]?", "0", label[1])


def _fold_title(title: str) -> str:
    return folded(_NO_WORDS.sub(" ", title))


class Names:
    """Looks up the work that the names in one plan mean."""

    def __init__(self, sections: Sequence[Section], grammar: Grammar) -> None:
        self._grammar = grammar
        self._labelled = defaultdict[Label, list[Section]](list)
        self._numbered = set[Section]()
        self._titled = defaultdict[str, list[Section]](list)
        for section in sections:
            if not section.work:
                continue
            title = _fold_title(section.title)
            self._titled[title].append(section)
            if own_label := read_label(section):
                self._titled[title.partition(_fold_title(own_label[1]))[2].strip()].append(section)
            for label in {read_label(section), ("", section.number)}:
                if label and label[1]:
                    self._labelled[label].append(section)

    def add_label(self, label: Label, section: Section) -> None:
        """Let ``label`` also mean ``section``."""
        self._labelled[label].append(section)

    def number_entries(self, section: Section, first: int) -> None:
        """Name the entries of the only list near ``section`` by their places, unless they have names."""
        while not section.work and section.parent:
            section = section.parent
        if section in self._numbered:
            return
        self._numbered.add(section)
        entries = [section]
        while len(entries) == 1:
            entries = [child for child in entries[0].children if child.work]
        if not all(entry.is_listed for entry in entries):
            return
        if not any(entry.number or read_label(entry) for entry in entries):
            for number, entry in enumerate(entries, first):
                self._labelled.setdefault(("", str(number)), [entry])

    def find_title(self, words: str) -> Nodes:
        """Find the work of the only section that has exactly these ``words``."""
        title = _fold_title(words)
        sections = self._titled.get(title, []) if title else []
        return tuple(sections[0].work) if len(sections) == 1 else ()

    def find_groups(self, text: str, near: Section | None = None) -> list[Group]:
        """Find the names in ``text``. A number that several lists have means the entry beside ``near``."""
        groups: list[Group] = []
        kind = ""
        for name in NAME.finditer(text):
            last = groups[-1] if groups else None
            gap = text[last.end : name.start()] if last else ""
            is_range = bool(_RANGE.fullmatch(gap))
            is_joined = last is not None and bool(is_range or _JOINT.fullmatch(gap))
            if not (is_joined and name["bare"]):  # In "phases 1 and 2", the kind carries over.
                kind = _to_label(name)[0]
            nodes = self._look_up(name, kind, near)
            if nodes and last and is_joined:
                between = _list_between(last.nodes[-1], nodes[0]) if is_range else ()
                joined = tuple(dict.fromkeys((*last.nodes, *between, *nodes)))
                groups[-1] = Group(joined, last.begin, name.end(), last.is_bare)
            elif nodes:
                groups.append(Group(nodes, name.start(), name.end(), bool(name["bare"])))
        return groups

    def list_missing(self, text: str, begin: int) -> Iterator[re.Match[str]]:
        """List the names from ``begin`` on that no task has, although they look like the ids of the plan's tasks."""
        name = NAME.match(text, begin)
        while name:
            if not name["item"] and self._is_missing(_to_label(name)):
                yield name
            joint = _JOINT.match(text, name.end())
            name = NAME.match(text, joint.end()) if joint else None

    def _is_missing(self, label: Label) -> bool:
        if label[0] or label in self._labelled:
            return False
        return bool(_USUAL_ID.fullmatch(label[1])) or _read_series(label) in self._series

    @cached_property
    def _series(self) -> set[Label]:
        """An id in the title of the text, such as ``EPIC-03``, is that of a plan, not of a task."""
        return {
            _read_series(label)
            for label, sections in self._labelled.items()
            if any(section.level > 1 for section in sections)
        }

    def _look_up(self, name: re.Match[str], kind: str, near: Section | None) -> Nodes:
        if name["item"]:
            mention = read_reference(name["item"], 0, self._grammar)
            return (mention,) if mention else ()
        sections = self._labelled.get((kind, _to_label(name)[1]), [])
        if len(sections) > _MOST_NAMESAKES:
            return ()
        if len(sections) > 1 and not kind:
            beside = [section for section in sections if near and section.parent is near.parent]
            sections = beside or [section for section in sections if section.is_listed]
            if len(sections) > 1:
                return ()
        return tuple(position for section in sections for position in section.work)


def _list_between(first: Node, last: Node) -> Sequence[Node]:
    """List the entries inside a range such as "A1–A4", or the items inside "#1–#4"."""
    if isinstance(first, int) and isinstance(last, int):
        return range(first + 1, last)
    if isinstance(first, Mention) and isinstance(last, Mention):
        numbers = range(first.number + 1, last.number)
        is_same_repository = last.folded()[:2] == first.folded()[:2]
        if is_same_repository and len(numbers) <= _LONGEST_RANGE:
            return [replace(first, number=number) for number in numbers]
    return ()
