"""Reads lines which say that the phases, or the entries below them, are done one after the other."""

from collections import defaultdict
from collections.abc import Iterator, Sequence
from itertools import pairwise

from bot.text.order.arrows import ARROW, STEP
from bot.text.order.names import PHASES, Names, Nodes, Pair, read_label
from bot.text.order.sections import Passage, Section
from bot.text.order.wording import SENTENCE_END, compile_words

_IN_ORDER = compile_words(
    rf"""\b(?:in (?:(?:this|that|the|following|given|listed|strict|dependency|execution|merge) ){{0,2}}
    (?:order|sequence)(?: of (?:exec|depend)\w+)?|sequential(?:ly)?|ordered(?: by dep\w+)?
    |one after (?:the other|another)|dans (?:cet |l['’])ordre|sequentiel\w*|l['’]une? apres l['’]autre)
    (?=$| ?[^\w ]| (?:below|listed|shown|suivant|and|et|tasks|steps|(?:{PHASES})s)\b)
    |\b(?:each|every|chaque) (?:{PHASES}|one|step|task|issue|etape|tache)\b.{{0,60}}
    \b(?:previous|next|one before|precedente?|suivante?)\b"""
)
_AFTER_PREVIOUS = compile_words(
    rf"""\b(?:after|on|for|requires|apres|de|attend) (?:the |la |le )?(?:(?:{PHASES}) )?(?:previous|precedente?)
    (?=$| ?[^\w ]| (?:one|{PHASES}))"""
)
_ENTRY_AFTER_PREVIOUS = compile_words(
    r"""\((?:after|depends on|blocked by|requires|apres|depend de) (?:the |la |le )?
    (?:previous(?: one| task| step| issue)?|(?:tache |etape )?precedente?)\)"""
)
_NEXT_TITLE = compile_words(r"\W*(?:then|after that|afterwards|finally|puis|ensuite|enfin)\W*")
_ORDER_TITLE = compile_words(
    r"""(?:[\W\d]*|[\w -]{1,40}\()
    (?:(?:suggested|recommended|execution|implementation|merge|work|build|rollout|dependency) )*
    (?:order|ordering|sequence|sequencing|ordre)
    (?: (?:of |de |d['’])(?!prio)\w+| recommande| suggere| conseille| propose)?\W*"""
)
_DENIAL = compile_words(r"\b(?:not|no|any|ne|pas|non)\b|n['’]t\b")
_WITHIN = compile_words(r"\b(?:within|inside|in each|dans chaque)\b")
_PARALLEL = compile_words(r"parallel|independ|any ?time")
_ABOUT_WORK = compile_words(
    r"""\b(?:these|them|they|tasks?|issues?|steps?|items|do|done|work|merged?|land|taches?|etapes?|faire)\b
    |^\W*(?:in|dans|strictly|each one|sequential\W*$)\b"""
)
_PHASE = compile_words(rf"\b({PHASES})s?\b(?! ?(?-i:[0-9]|[A-Z]\b))")


class Sequences:
    """Reads the sequences of one text. Each counts once, however often the text states it."""

    def __init__(self, names: Names, sections: Sequence[Section]) -> None:
        self._names = names
        self._phases = defaultdict[str, list[Section]](list)
        self._read = set[Section | str]()
        for section in sections:
            label = read_label(section)
            if label and label[0] and section.work:
                self._phases[label[0]].append(section)
        self._previous = {
            later: earlier
            for phases in self._phases.values()
            for earlier, later in pairwise(phases)
        }
        self._sibling_before = {
            later: earlier
            for section in sections
            for earlier, later in pairwise(child for child in section.children if child.work)
        }

    def read(self, passage: Passage) -> Iterator[Pair]:
        steps = self._read_enumeration(passage)
        if len(steps) > 1:
            return pairwise(steps)
        steps = []
        for section in self._find_sections(passage):
            nodes = self._find_work(section)
            if steps and len(nodes) == 1 and _PARALLEL.search(section.title):
                steps[-1] += nodes
            elif nodes:
                steps.append(nodes)
        return pairwise(steps)

    def _read_enumeration(self, passage: Passage) -> list[Nodes]:
        """Read the steps of a line such as "Order: #3, #2". They need not follow the order of the list."""
        label, _, listed = passage.text.partition(":")
        is_order = _ORDER_TITLE.fullmatch(label) or _IN_ORDER.search(label)
        if not is_order or _DENIAL.search(passage.text) or passage.section.entry is not None:
            return []
        if STEP.search(listed) or _PARALLEL.search(listed):
            return []
        steps = []
        for words in SENTENCE_END.split(listed)[0].split(">" if ">" in listed else ","):
            groups = self._names.find_groups(words, passage.section)
            if groups and not groups[0].is_bare:
                steps.append(groups[0].nodes)
        return steps

    def _find_work(self, section: Section) -> Nodes:
        """Find the entries in ``section``, or else the work that it names first."""
        if section.work:
            return tuple(section.work)
        groups = self._names.find_groups(section.title)
        return next((group.nodes for group in groups if not group.is_bare), ())

    def _find_sections(self, passage: Passage) -> Sequence[Section]:
        """Find the sections that ``passage`` says are in order."""
        section = passage.section
        if passage.is_title and section in self._sibling_before and _follows_sibling(passage):
            return self._sibling_before[section], section
        if section.entry is not None or ARROW.search(passage.text):
            return ()
        if STEP.search(passage.text) and len(self._names.find_groups(passage.text)) > 1:
            return ()  # "In this order: #3, then #2" is not about the order of the list.
        if passage.is_title and _ORDER_TITLE.fullmatch(passage.text):
            return [child for child in section.children if child.number or _is_phase(child)]
        for sentence in SENTENCE_END.split(passage.text):
            words = _IN_ORDER.search(sentence) or _AFTER_PREVIOUS.search(sentence)
            if (
                words is None
                or _DENIAL.search(sentence, 0, words.start())
                or _WITHIN.search(sentence, 0, words.end())
            ):
                continue
            if words.re is _AFTER_PREVIOUS:
                return (self._previous[section], section) if section in self._previous else ()
            if phase := _PHASE.search(sentence):
                kind = phase[1].lower()
                return self._take_once(kind, self._phases[kind] or section.children)
            if _ABOUT_WORK.search(sentence) or sentence.endswith(("(", ", "), 0, words.start()):
                return self._take_once(section, section.children)
        return ()

    def _take_once(self, key: Section | str, sections: Sequence[Section]) -> Sequence[Section]:
        if key in self._read:
            return ()
        self._read.add(key)
        return sections


def _follows_sibling(title: Passage) -> bool:
    """Whether ``title`` is like "Then:", or is an entry with "(after the previous one)"."""
    if title.section.entry is None:
        return bool(_NEXT_TITLE.fullmatch(title.text))
    return bool(_ENTRY_AFTER_PREVIOUS.search(title.text))


def _is_phase(section: Section) -> bool:
    label = read_label(section)
    return label is not None and bool(label[0])
