"""Reads lines which say that the phases, or the entries below them, are done one after the other."""

import re
from collections import defaultdict
from collections.abc import Iterator, Sequence
from itertools import pairwise

from bot.text.order.arrows import ARROW
from bot.text.order.names import PHASES, Names, Nodes, Pair, read_label
from bot.text.order.sections import Passage, Section
from bot.text.order.wording import compile_words

_SENTENCE_END = re.compile(r"(?<=[.;?]) ")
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
_ORDER_TITLE = compile_words(
    r"""[\W\d]*(?:(?:suggested|recommended|execution|implementation|merge|work|build|rollout|dependency) )*
    (?:order|ordering|sequence|sequencing|ordre)(?: (?:of |de |d['’])(?!prio)\w+)?\W*"""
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

    def read(self, passage: Passage) -> Iterator[Pair]:
        steps: list[Nodes] = []
        for section in self._find_sections(passage):
            nodes = self._find_work(section)
            if steps and len(nodes) == 1 and _PARALLEL.search(section.title):
                steps[-1] += nodes
            elif nodes:
                steps.append(nodes)
        return pairwise(steps)

    def _find_work(self, section: Section) -> Nodes:
        """Find the entries in ``section``, or else the work that it names first."""
        if section.work:
            return tuple(section.work)
        groups = self._names.find_groups(section.title)
        return next((group.nodes for group in groups if not group.is_bare), ())

    def _find_sections(self, passage: Passage) -> Sequence[Section]:
        """Find the sections that ``passage`` says are in order."""
        section = passage.section
        if section.entry is not None or ARROW.search(passage.text):
            return ()
        if passage.is_title and _ORDER_TITLE.fullmatch(passage.text):
            return [child for child in section.children if child.number or _is_phase(child)]
        for sentence in _SENTENCE_END.split(passage.text):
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


def _is_phase(section: Section) -> bool:
    label = read_label(section)
    return label is not None and bool(label[0])
