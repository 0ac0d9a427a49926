"""Reads words that order a plan's work: "Phase 2 (after phase 1)", "A3 depends on A1", "Tasks, in this order"."""

import re
from collections.abc import Iterator, Sequence
from itertools import pairwise

from bot.text.order.arrows import ARROW
from bot.text.order.names import PHASES, Group, Names, Nodes, Pair, read_label
from bot.text.order.sections import Passage, Section


def _compile(pattern: str) -> re.Pattern[str]:
    return re.compile(re.sub(r"\n *", "", pattern), re.IGNORECASE)


AFTER = _compile(
    r"""\b(?:after|once|follows|depends?(?:[ -]on| de| du| des)?|depend[ae]nc(?:y|ies|es?)|deps|requires?|needs?
    |(?:blocked|gated)[ -](?:by|on|until)|waits? (?:for|on)|builds on|prerequis(?:ites?)?|(?:starts?|begins?) when
    |(?:can ?not|can't|not) (?:start|begin) (?:until|before)|apres|une fois|necessite|requiert|attend|bloquee? par)\b"""
)
_RELATION = _compile(
    rf"""(?:(?P<after>{AFTER.pattern})|\b(?:before|(?:un)?blocks|gates|precedes?|avant|(?:de)?bloque)\b)
    [ :({{]*(?:(?:the|all|both|of|completion|starting|la|le|les|que|fin|de) |l['’])*"""
)
_DENIAL = _compile(
    r"(?:\b(?:not|no|never|without|ne|sans|pas|ideally|maybe)\b|n['’]t)[^,;:.()]{0,20}$"
)
_AFTER_NUMBER = _compile(r" ?(?:$|[,;.)(—–]|(?:is|are|has|lands|est|sont)\b)")
"""What may follow a bare number that names an entry. "After 2 days" names none."""
_CHOICE = _compile(r",? (?:or|ou)\b")
_SENTENCE_END = re.compile(r"(?<=[.;?]) ")
_CLAUSE_END = re.compile(
    r"(?<=[.;?]) |(?<=[0-9]),(?: and)? (?=\S*[0-9] (?:needs|requires|depends|waits|blocks)\b)"
)
"""Also ends a clause before a new subject: "A2 needs A1, A4 needs A3"."""
_BEFORE_SUBJECT = re.compile(r"(?:[^:]{0,40}:)?\W*(?:\w+\W+){0,2}")
_IN_ORDER = _compile(
    r"""\b(?:in (?:(?:this|that|the|following|given|listed|strict|dependency|execution|merge) ){0,2}(?:order|sequence)
    (?! (?:to|for|of (?!exec|depend)))|sequential(?:ly)?|ordered(?= by dep|\W*$)|one after (?:the other|another)
    |dans (?:cet |l['’])ordre(?! de prio)|sequentiel\w*|l['’]une? apres l['’]autre
    |(?:after|on|for|before|apres|de|attend|avant) (?:the|la|le) (?:previous|next|one before
    |precedente?|suivante?))\b"""
)
_ORDER_TITLE = _compile(
    r"""[\W\d]*(?:(?:suggested|recommended|execution|implementation|merge|work|build|rollout|dependency) )*
    (?:order|ordering|sequence|sequencing|ordre)(?: (?:of |de |d['’])(?!prio)\w+)?\W*"""
)
_ANY_ORDER = _compile(r"\b(?:not|no|any|ne|pas|non)\b|n['’]t\b")
_PREVIOUS = _compile(r"\b(?:previous|precedente?)\b")
_WITHIN = _compile(r"\b(?:within|inside|in each|dans chaque)\b")
_PARALLEL = _compile(r"parallel|independ|any ?time")
_ABOUT_WORK = _compile(
    r"""\b(?:these|them|they|each|tasks|issues|steps|items|do|done|work|merged?|land|chaque|taches|etapes|faire)\b
    |^\W*(?:in|dans|strictly|sequential\W*$)"""
)
_PHASE = _compile(rf"\b({PHASES})s?\b(?! ?(?-i:[0-9]|[A-Z]\b))")


def read_dependencies(passage: Passage, names: Names) -> Iterator[Pair]:
    """Read what the passage says comes after or before something else."""
    for sentence in _CLAUSE_END.split(passage.text):
        if sentence.endswith("?"):
            continue
        relations = [*_RELATION.finditer(sentence)]
        groups = names.find_groups(sentence, passage.section) if relations else []
        for relation in relations:
            other = next((group for group in groups if group.begin == relation.end()), None)
            if other is None or _DENIAL.search(sentence, 0, relation.start()):
                continue
            is_amount = other.is_bare and not _AFTER_NUMBER.match(sentence, other.end)
            if is_amount or _CHOICE.match(sentence, other.end):
                continue
            subject = _find_subject(passage, sentence, relations, relation, groups)
            if subject:
                yield (other.nodes, subject) if relation["after"] else (subject, other.nodes)


def _find_subject(
    passage: Passage,
    sentence: str,
    relations: Sequence[re.Match[str]],
    relation: re.Match[str],
    groups: Sequence[Group],
) -> Nodes:
    """Find the work that ``relation`` is said of: the line's own, a name beside it, or the enclosing entry or phase."""
    if passage.is_title and passage.section.work:
        return tuple(passage.section.work)
    objects = {other.end() for other in relations}
    subjects = [group for group in groups if group.begin not in objects]
    before = [group for group in subjects if group.end <= relation.start()]
    if before:
        return before[-1].nodes if _BEFORE_SUBJECT.fullmatch(sentence, 0, before[0].begin) else ()
    if not _BEFORE_SUBJECT.fullmatch(sentence, 0, relations[0].start()):
        return ()
    for group in subjects:  # "Once A1 is done, A2 can start."
        if not group.is_bare and sentence.endswith(", ", 0, group.begin):
            return group.nodes
    section: Section | None = passage.section
    while section and not (section.entry is not None or (section.work and read_label(section))):
        section = section.parent
    return tuple(section.work) if section else ()


def read_sequence(passage: Passage, names: Names, sections: Sequence[Section]) -> Iterator[Pair]:
    """Read a line which says that the phases, or the entries below it, are done one after the other."""
    steps: list[Nodes] = []
    for section in _find_sequence(passage, sections):
        groups = [group for group in names.find_groups(section.title) if not group.is_bare]
        nodes = tuple(section.work) or (groups[0].nodes if groups else ())
        if steps and len(nodes) == 1 and _PARALLEL.search(section.title):
            steps[-1] += nodes
        elif nodes:
            steps.append(nodes)
    return pairwise(steps)


def _find_sequence(passage: Passage, sections: Sequence[Section]) -> Sequence[Section]:
    """Find the sections that ``passage`` says are in order."""
    section = passage.section
    if section.entry is not None or ARROW.search(passage.text):
        return ()
    if passage.is_title and _ORDER_TITLE.fullmatch(passage.text):
        return [child for child in section.children if child.number or _is_phase(child)]
    for clause in _SENTENCE_END.split(passage.text):
        words = _IN_ORDER.search(clause)
        if words is None or _ANY_ORDER.search(clause, 0, words.start()):
            continue
        if _is_phase(section) and _PREVIOUS.search(clause) and "each" not in clause.lower():
            phases = [
                other for other in sections if other.parent is section.parent and _is_phase(other)
            ]
            return phases[: phases.index(section) + 1][-2:]
        if phase := _PHASE.search(clause):
            if _WITHIN.search(clause, 0, phase.start()):
                continue
            phases = [other for other in sections if other.work and _is_phase(other, phase[1])]
            return phases or section.children
        if _ABOUT_WORK.search(clause) or clause.endswith(("(", ", "), 0, words.start()):
            return section.children
    return ()


def _is_phase(section: Section, kind: str = PHASES) -> bool:
    label = read_label(section)
    return label is not None and bool(re.fullmatch(kind.lower(), label[0]))
