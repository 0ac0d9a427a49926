"""Reads lines which say that the phases, or the entries below them, are done one after the other."""

from collections import defaultdict
from collections.abc import Iterator, Sequence
from itertools import pairwise

from bot.text.lazy_pattern import compile_lazily
from bot.text.sequence.arrows import ARROW, ARROW_OR_THEN
from bot.text.sequence.dependency_phrases import SENTENCE_END, compile_line_wrapped_regex, may_state_dependency
from bot.text.sequence.names import (
    PHASE_WORDS,
    SequenceNodes,
    SequencePair,
    WorkNameIndex,
    read_section_kind_and_number,
)
from bot.text.sequence.sections import LineOrCellPassage, PlanSection

_IN_SEQUENCE = compile_line_wrapped_regex(
    rf"""\b(?:in (?:(?:this|that|the|following|given|listed|strict|dependency|execution|merge) ){{0,2}}
    (?:order|sequence)(?: of (?:exec|depend)\w+)?|sequential(?:ly)?|ordered(?: by dep\w+)?
    |one after (?:the other|another)|dans (?:cet |l['’])ordre|sequentiel\w*|l['’]une? apres l['’]autre)
    (?=$| ?[^\w ]| (?:below|listed|shown|suivant|and|et|tasks|steps|(?:{PHASE_WORDS})s)\b)
    |\b(?:each|every|chaque) (?:{PHASE_WORDS}|one|step|task|issue|etape|tache)\b.{{0,60}}
    \b(?:previous|next|one before|precedente?|suivante?)\b"""
)
_AFTER_PREVIOUS = compile_line_wrapped_regex(
    rf"""\b(?:after|on|for|requires|apres|de|attend) (?:the |la |le )?(?:(?:{PHASE_WORDS}) )?(?:previous|precedente?)
    (?=$| ?[^\w ]| (?:one|{PHASE_WORDS}))"""
)
_ENTRY_AFTER_PREVIOUS = compile_line_wrapped_regex(
    r"""\((?:after|depends on|blocked by|requires|apres|depend de) (?:the |la |le )?
    (?:previous(?: one| task| step| issue)?|(?:tache |etape )?precedente?)\)"""
)
_THEN_TITLE = compile_line_wrapped_regex(r"\W*(?:then|after that|afterwards|finally|puis|ensuite|enfin)\W*")
_SEQUENCE_TITLE = compile_line_wrapped_regex(
    r"""(?:[\W\d]*|[\w -]{1,40}\()
    (?:(?:suggested|recommended|execution|implementation|merge|work|build|rollout|dependency) )*
    (?:order|ordering|sequence|sequencing|ordre)
    (?: (?:of |de |d['’])(?!prio)\w+| recommande| suggere| conseille| propose)?\W*"""
)
_ORDER_WORD = compile_lazily(r"order|ordre|sequen|after|apres|prev|preced|next|before|suivant")
"""A quick test: each match of ``_IN_SEQUENCE``, ``_AFTER_PREVIOUS`` and ``_SEQUENCE_TITLE`` has one of these."""
_NEGATION = compile_line_wrapped_regex(r"\b(?:not|no|any|ne|pas|non)\b|n['’]t\b")
_WITHIN = compile_line_wrapped_regex(r"\b(?:within|inside|in each|dans chaque)\b")
_PARALLEL = compile_line_wrapped_regex(r"parallel|independ|any ?time")
_WORK_WORDS = compile_line_wrapped_regex(
    r"""\b(?:these|them|they|tasks?|issues?|steps?|items|do|done|work|merged?|land|taches?|etapes?|faire)\b
    |^\W*(?:in|dans|strictly|each one|sequential\W*$)\b"""
)
_UNNUMBERED_PHASE_WORD = compile_line_wrapped_regex(rf"\b({PHASE_WORDS})s?\b(?! ?(?-i:[0-9]|[A-Z]\b))")


class StepSequenceReader:
    """Reads the statements of one text that work is done in sequence. Each sequence counts once, however
    often it is stated.
    """

    def __init__(self, names: WorkNameIndex, sections: Sequence[PlanSection]) -> None:
        self._names = names
        self._phases_by_kind = defaultdict[str, list[PlanSection]](list)
        self._used_keys = set[PlanSection | str]()
        for section in sections:
            label = read_section_kind_and_number(section)
            if label and label[0] and section.work:
                self._phases_by_kind[label[0]].append(section)
        self._previous_phase = {
            later: earlier for phases in self._phases_by_kind.values() for earlier, later in pairwise(phases)
        }
        self._previous_sibling = {
            later: earlier
            for section in sections
            for earlier, later in pairwise(child for child in section.children if child.work)
        }

    def read_sequence_pairs(self, passage: LineOrCellPassage) -> Iterator[SequencePair]:
        """Return each two consecutive steps of the sequence that ``passage`` states, as a pair of earlier and
        later work.
        """
        steps = self._read_comma_separated_sequence(passage)
        if len(steps) > 1:
            return pairwise(steps)
        steps = []
        for section in self._find_sections_said_to_be_sequential(passage):
            nodes = self._find_work_of_section(section)
            if steps and len(nodes) == 1 and _PARALLEL.search(section.title):
                steps[-1] += nodes
            elif nodes:
                steps.append(nodes)
        return pairwise(steps)

    def _read_comma_separated_sequence(self, passage: LineOrCellPassage) -> list[SequenceNodes]:
        """Read the steps of a line such as "Order: #3, #2". They need not follow the order of the list."""
        label, _, enumeration = passage.text.partition(":")
        if not enumeration:
            return []
        is_sequence = _SEQUENCE_TITLE.fullmatch(label) or _IN_SEQUENCE.search(label)
        if not is_sequence or _NEGATION.search(passage.text) or passage.section.entry is not None:
            return []
        if ARROW_OR_THEN.search(enumeration) or _PARALLEL.search(enumeration):
            return []
        steps = []
        for words in SENTENCE_END.split(enumeration)[0].split(">" if ">" in enumeration else ","):
            groups = self._names.find_work_name_groups(words, passage.section)
            if groups and not groups[0].is_bare:
                steps.append(groups[0].nodes)
        return steps

    def _find_work_of_section(self, section: PlanSection) -> SequenceNodes:
        """Return the entries in ``section``, or else the first work that its title names."""
        if section.work:
            return tuple(section.work)
        groups = self._names.find_work_name_groups(section.title)
        return next((group.nodes for group in groups if not group.is_bare), ())

    def _find_sections_said_to_be_sequential(self, passage: LineOrCellPassage) -> Sequence[PlanSection]:
        """Return the sections that ``passage`` says are done one after the other."""
        section = passage.section
        if passage.is_title and section in self._previous_sibling and _says_it_follows_previous_section(passage):
            return self._previous_sibling[section], section
        if section.entry is not None or not _ORDER_WORD.search(passage.text.casefold()) or ARROW.search(passage.text):
            return ()
        if ARROW_OR_THEN.search(passage.text) and len(self._names.find_work_name_groups(passage.text)) > 1:
            return ()  # "In this order: #3, then #2" is not about the order of the list.
        if passage.is_title and _SEQUENCE_TITLE.fullmatch(passage.text):
            return [child for child in section.children if child.number or _is_phase(child)]
        for sentence in SENTENCE_END.split(passage.text):
            sequence_phrase = _IN_SEQUENCE.search(sentence) or _AFTER_PREVIOUS.search(sentence)
            if (
                sequence_phrase is None
                or _NEGATION.search(sentence, 0, sequence_phrase.start())
                or _WITHIN.search(sentence, 0, sequence_phrase.end())
            ):
                continue
            if sequence_phrase.re is _AFTER_PREVIOUS:
                return (self._previous_phase[section], section) if section in self._previous_phase else ()
            if phase := _UNNUMBERED_PHASE_WORD.search(sentence):
                kind = phase[1].lower()
                return self._return_sections_once_per_key(kind, self._phases_by_kind[kind] or section.children)
            if _WORK_WORDS.search(sentence) or sentence.endswith(("(", ", "), 0, sequence_phrase.start()):
                if self._lists_dependencies(section):
                    return ()
                return self._return_sections_once_per_key(section, section.children)
        return ()

    def _lists_dependencies(self, section: PlanSection) -> bool:
        """Return whether most entries are like "A1 before A3", so that their own order says nothing."""
        statements = [
            child
            for child in section.children
            if not (child.work or child.number) and may_state_dependency(child.title)
            if len(self._names.find_work_name_groups(child.title)) > 1
        ]
        return 2 * len(statements) > len(section.children)

    def _return_sections_once_per_key(
        self, key: PlanSection | str, sections: Sequence[PlanSection]
    ) -> Sequence[PlanSection]:
        """Return ``sections`` the first time that ``key`` is used, and nothing after that."""
        if key in self._used_keys:
            return ()
        self._used_keys.add(key)
        return sections


def _says_it_follows_previous_section(title: LineOrCellPassage) -> bool:
    """Return whether ``title`` puts its section after the previous one, as "Then:" or an entry with "(after
    the previous one)" does.
    """
    if title.section.entry is None:
        return bool(_THEN_TITLE.fullmatch(title.text))
    return bool(_ENTRY_AFTER_PREVIOUS.search(title.text))


def _is_phase(section: PlanSection) -> bool:
    label = read_section_kind_and_number(section)
    return label is not None and bool(label[0])
