"""Resolves the names that a plan uses for its own work: ``#12``, ``A1``, ``Phase 2``, ``step 3``, or an
entry's title.
"""

import re
from collections import defaultdict
from collections.abc import Iterator, Sequence
from copy import replace
from dataclasses import dataclass
from functools import cached_property

from bot.text.entries import SequenceNode
from bot.text.lazy_pattern import compile_lazily
from bot.text.mentions import ItemMention, parse_single_item_reference
from bot.text.relations import GrammarSettings, normalize_words
from bot.text.sequence.sections import PlanSection

PHASE_WORDS = "phase|wave|stage|track|milestone|sprint|batch|lot|vague|jalon"
_STEP_WORDS = "step|task|row|item|etape|tache|ligne"
_ITEM_REFERENCE = r"[\w./-]{0,140}\#[0-9]{1,10}"
_NUMBER = r"[0-9]{1,4}(?:\.[0-9]{1,3})?[a-z]?"
WORK_NAME = compile_lazily(
    rf"""(?<![\w\#.])(?:
        (?P<item>(?=[\w\#]){_ITEM_REFERENCE})
      | (?P<kind>(?i:{PHASE_WORDS}|{_STEP_WORDS}))s?[ ]?(?P<nth>{_NUMBER}|(?<=[ ])(?:[IVX]{{1,4}}|[A-Z]))
      | (?P<code>(?:[A-Z]{{2,8}}-[A-Z][A-Z0-9]{{0,7}}-|[A-Z]{{1,6}}-?){_NUMBER})
      | (?P<bare>{_NUMBER}|[A-Z])
    )(?!\w|\.[0-9])""",
    re.VERBOSE,
)
_LIST_SEPARATOR = compile_lazily(r"(?: ?\([^()]{1,60}\))?[ ,&+/|∥‖]*(?:(?:and|et) )?")
_RANGE_SEPARATOR = compile_lazily(r" ?(?:[-–…]|\.\.\.?|to|a) ?")
_STANDARD_TASK_ID = compile_lazily(r"T-?[0-9]{2,4}")
_BEFORE_LABEL = compile_lazily(rf"[^\w#]*(?:{_ITEM_REFERENCE}\W+)?")
_AFTER_BARE_LABEL = compile_lazily(r"[.):]| [—–-]|$")
_REFERENCE_OR_PUNCTUATION = compile_lazily(rf"(?<![\w./-]){_ITEM_REFERENCE}|[^\w#]")

_MAX_SECTIONS_PER_LABEL = 50
"""The maximum number of sections that may share a label. A label that more sections have is ignored."""
_MAX_RANGE_LENGTH = 50
"""The maximum number of items between the two ends of a range."""

SequenceNodes = tuple[SequenceNode, ...]
SequencePair = tuple[SequenceNodes, SequenceNodes]
"""The work that comes earlier, and the work that comes later."""
SectionLabel = tuple[str, str]
"""The kind and the number that name a section, such as ``("phase", "2")``. The kind is empty for ``A1`` and
for a bare number.
"""


@dataclass(frozen=True, slots=True)
class WorkNameGroup:
    """A list of names at ``text[begin:end]``, such as "A1, A2 and #7", with the work that they mean."""

    nodes: SequenceNodes
    begin: int
    end: int
    is_bare: bool
    """Whether the first name is a bare number or letter, which may mean anything."""


def read_section_kind_and_number(section: PlanSection) -> SectionLabel | None:
    """Return the label that the title of ``section`` begins with, such as "Phase 2" or "A1", or None."""
    before = _BEFORE_LABEL.match(section.title)
    name = WORK_NAME.match(section.title, before.end() if before else 0)
    if name is None or name["item"]:
        return None
    if name["bare"] and not _AFTER_BARE_LABEL.match(section.title, name.end()):
        return ("", name["bare"]) if "." in name["bare"] else None
    return _extract_kind_and_number(name)


def _extract_kind_and_number(name: re.Match[str]) -> SectionLabel:
    kind = (name["kind"] or "").lower()
    number = name["nth"] or name["code"] or name["bare"]
    return "" if re.fullmatch(_STEP_WORDS, kind) else kind, number


def _mask_label_number(label: SectionLabel) -> SectionLabel:
    """Reduce ``label`` to what all labels of its series share, so that ``T001`` and ``T14`` give the same result."""
    return label[0], re.sub(r"[0-9]+[a-z]?", "0", label[1])


def _normalize_title(title: str) -> str:
    return normalize_words(_REFERENCE_OR_PUNCTUATION.sub(" ", title))


class WorkNameIndex:
    """Looks up the work that the names in one plan mean."""

    def __init__(self, sections: Sequence[PlanSection], grammar: GrammarSettings) -> None:
        self._grammar = grammar
        self._sections_by_label = defaultdict[SectionLabel, list[PlanSection]](list)
        self._auto_numbered_sections = set[PlanSection]()
        self._sections_by_title = defaultdict[str, list[PlanSection]](list)
        for section in sections:
            if not section.work:
                continue
            title = _normalize_title(section.title)
            self._sections_by_title[title].append(section)
            if own_label := read_section_kind_and_number(section):
                self._sections_by_title[title.partition(_normalize_title(own_label[1]))[2].strip()].append(section)
            for label in {read_section_kind_and_number(section), ("", section.number)}:
                if label and label[1]:
                    self._sections_by_label[label].append(section)

    def add_section_alias(self, label: SectionLabel, section: PlanSection) -> None:
        """Register ``label`` as a further name of ``section``."""
        self._sections_by_label[label].append(section)

    def number_entries_by_position(self, section: PlanSection, first_number: int) -> None:
        """Number the entries of the only list near ``section`` from ``first_number`` on, unless any of them
        has a name already.
        """
        while not section.work and section.parent:
            section = section.parent
        if section in self._auto_numbered_sections:
            return
        self._auto_numbered_sections.add(section)
        entries = [section]
        while len(entries) == 1:
            entries = [child for child in entries[0].children if child.work]
        if not all(entry.is_list_entry_or_row for entry in entries):
            return
        if not any(entry.number or read_section_kind_and_number(entry) for entry in entries):
            for number, entry in enumerate(entries, first_number):
                self._sections_by_label.setdefault(("", str(number)), [entry])

    def find_work_by_title(self, words: str) -> SequenceNodes:
        """Return the work of the section whose title is exactly ``words``, or nothing unless there is exactly
        one such section.
        """
        title = _normalize_title(words)
        sections = self._sections_by_title.get(title, []) if title else []
        return tuple(sections[0].work) if len(sections) == 1 else ()

    def find_work_name_groups(self, text: str, nearby_section: PlanSection | None = None) -> list[WorkNameGroup]:
        """Return the lists of names in ``text``, each with the work that it means.

        A number that occurs in several of the plan's lists means the entry beside ``nearby_section``.
        """
        groups: list[WorkNameGroup] = []
        kind = ""
        for name in WORK_NAME.finditer(text):
            previous_group = groups[-1] if groups else None
            gap = text[previous_group.end : name.start()] if previous_group else ""
            is_range = bool(_RANGE_SEPARATOR.fullmatch(gap))
            is_joined = previous_group is not None and bool(is_range or _LIST_SEPARATOR.fullmatch(gap))
            if not (is_joined and name["bare"]):  # In "phases 1 and 2", the kind carries over.
                kind = _extract_kind_and_number(name)[0]
            nodes = self._resolve_name(name, kind, nearby_section)
            if nodes and previous_group and is_joined:
                between = _list_work_between_range_ends(previous_group.nodes[-1], nodes[0]) if is_range else ()
                joined = tuple(dict.fromkeys((*previous_group.nodes, *between, *nodes)))
                groups[-1] = WorkNameGroup(joined, previous_group.begin, name.end(), previous_group.is_bare)
            elif nodes:
                groups.append(WorkNameGroup(nodes, name.start(), name.end(), bool(name["bare"])))
        return groups

    def list_ids_of_nonexistent_tasks(self, text: str, begin: int) -> Iterator[re.Match[str]]:
        """Yield the names, in the list that starts at ``begin``, that look like the IDs of the plan's tasks
        but belong to no task.
        """
        name = WORK_NAME.match(text, begin)
        while name:
            if not name["item"] and self._is_id_of_nonexistent_task(_extract_kind_and_number(name)):
                yield name
            separator = _LIST_SEPARATOR.match(text, name.end())
            name = WORK_NAME.match(text, separator.end()) if separator else None

    def _is_id_of_nonexistent_task(self, label: SectionLabel) -> bool:
        if label[0] or label in self._sections_by_label:
            return False
        return bool(_STANDARD_TASK_ID.fullmatch(label[1])) or _mask_label_number(label) in self._task_id_formats_in_use

    @cached_property
    def _task_id_formats_in_use(self) -> set[SectionLabel]:
        """The series of IDs that the plan's tasks use.

        An ID in the title of the text, such as ``EPIC-03``, is left out, since it names the plan and not a
        task.
        """
        return {
            _mask_label_number(label)
            for label, sections in self._sections_by_label.items()
            if any(section.level > 1 for section in sections)
        }

    def _resolve_name(self, name: re.Match[str], kind: str, nearby_section: PlanSection | None) -> SequenceNodes:
        """Return the item or the entries that ``name`` means, or nothing if it is unknown or ambiguous."""
        if name["item"]:
            mention = parse_single_item_reference(name["item"], 0, self._grammar)
            return (mention,) if mention else ()
        sections = self._sections_by_label.get((kind, _extract_kind_and_number(name)[1]), [])
        if len(sections) > _MAX_SECTIONS_PER_LABEL:
            return ()
        if len(sections) > 1 and not kind:
            siblings = [section for section in sections if nearby_section and section.parent is nearby_section.parent]
            sections = siblings or [section for section in sections if section.is_list_entry_or_row]
            if len(sections) > 1:
                return ()
        return tuple(position for section in sections for position in section.work)


def _list_work_between_range_ends(first: SequenceNode, last: SequenceNode) -> Sequence[SequenceNode]:
    """List the entries inside a range such as "A1–A4", or the items inside "#1–#4"."""
    if isinstance(first, int) and isinstance(last, int):
        return range(first + 1, last)
    if isinstance(first, ItemMention) and isinstance(last, ItemMention):
        numbers = range(first.number + 1, last.number)
        is_same_repository = last.to_target_key()[:2] == first.to_target_key()[:2]
        if is_same_repository and len(numbers) <= _MAX_RANGE_LENGTH:
            return [replace(first, number=number) for number in numbers]
    return ()
