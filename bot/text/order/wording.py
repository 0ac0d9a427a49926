"""Reads words that order a plan's work: "Phase 2 (after phase 1)", "A3 depends on A1"."""

import re
from collections.abc import Iterator, Sequence

from bot.text.lazy_pattern import compile_lazily
from bot.text.order.names import Group, Names, Nodes, Pair, read_label
from bot.text.order.sections import Passage, Section


def compile_words(pattern: str) -> re.Pattern[str]:
    """Compile a pattern that ignores case, and may be wrapped over several lines."""
    return re.compile(re.sub(r"\n *", "", pattern), re.IGNORECASE)


AFTER = compile_words(
    r"""\b(?:after|once|follows|depend(?:s|ent)?(?:[ -]on| de| du| des)?|depend[ae]nc(?:y|ies|es?)|deps|requires?|needs?
    |(?:blocked|gated)[ -](?:by|on|until)|wait(?:s|ing)? (?:for|on|until)|(?:builds?|relies|rely) on
    |prerequis(?:ites?)?(?! for| pour)
    |(?:starts?|begins?) when|apres|une fois|necessite(?:nt)?|requiert|attend(?:ent)?|bloquee?s? par)\b"""
)
_BEFORE = compile_words(
    r"""\b(?:before|(?:un)?blocks?|unlocks?|gates|precedes?|prerequis(?:ites?)? (?:for|pour)
    |avant|(?:de)?bloque(?:nt)?)\b"""
)
_RELATION = compile_words(
    rf"""(?:(?P<after>{AFTER.pattern})|{_BEFORE.pattern})
    [ :({{]*(?:(?:the|all|both|of|completion|starting|commencer|la|le|les|que|fin|de) |l['’])*"""
)
_NOT_UNTIL = compile_words(
    r"""\b(?:(?:(?:do|does|can|must|should|will) ?(?:not|n?['’]t)|never) (?:be )?(?:start(?:ed)?|begin|merged?|land)
    |ne (?:peut |peuvent |doit |doivent )?(?:pas )?(?:commenc|demarr|fusionn)\w+(?: pas)?)
    (?P<work>(?: [^ ,;]{1,40}){0,3}?) (?:until|before|avant|qu['’]apres)\b"""
)
"""Matches "do not start A2 until", which says "A2 after"."""
_THEN_START = compile_words(
    r"""^(?P<first>\W*(?:after|apres) [^,]{0,80}[0-9]), (?P<work>[^,]{0,80}[0-9])
    (?= (?:(?:can|may|will|peut|peuvent) )?(?:start|begin|be started|commenc|demarr))"""
)
"""Matches "After A1, A2 can start", whose comma does not join a list."""
_DENIAL = compile_words(
    r"(?:\b(?:not|no|never|without|ne|sans|pas|ideally|maybe)\b|n['’]t)[^,;:.()]{0,20}$"
)
_AFTER_NUMBER = compile_words(r" ?(?:$|[,;.)(—–]|(?:is|are|has|lands|est|sont)\b)")
"""What may follow a bare number that names an entry. "After 2 days" names none."""
_PERMISSION = compile_words(
    r"\b(?:can|may|could|peut|peuvent) (?!not )[^,;]{0,30}\b(?:before|avant)\b|before or after|avant ou apres"
)
_CHAINED = compile_words(r" |,? (?:which|qui) ")
_CHOICE = compile_words(r",? (?:or|ou)\b")
SENTENCE_END = compile_lazily(r"(?<=[.;?]) ")
_NEW_SUBJECT = compile_words(
    rf"(?<=[0-9])(?:,|,? (?:and|et)) (?=(?:\w+ )?\S*[0-9] (?:{AFTER.pattern}|before|avant|blocks))"
)
"""Ends a clause that has its relation already: "A2 needs A1, A4 needs A3", but not "A2 and A3 need A1"."""
_BEFORE_SUBJECT = compile_lazily(r"(?:[^:]{0,40}:)?\W*(?:[Ii]l faut )?(?:\w+\W+){0,2}")


def may_state_dependency(text: str) -> bool:
    """Whether :func:`read_dependencies` may find anything in ``text``, which has no accents."""
    return bool(_RELATION.search(text) or _NOT_UNTIL.search(text))


def read_dependencies(passage: Passage, names: Names) -> Iterator[Pair]:
    """Read what the passage says comes after or before something else."""
    for sentence in _list_statements(passage):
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


def find_missing_names(passage: Passage, names: Names) -> Iterator[tuple[Nodes, str]]:
    """Find the work that is said to wait for a task that the plan lacks, each with the name of that task."""
    for sentence in _list_statements(passage):
        relations = [*_RELATION.finditer(sentence)]
        for relation in relations:
            if not relation["after"] or _DENIAL.search(sentence, 0, relation.start()):
                continue
            for name in names.list_missing(sentence, relation.end()):
                if not name["bare"] or _is_dotted_id(name):
                    groups = names.find_groups(sentence, passage.section)
                    yield _find_subject(passage, sentence, relations, relation, groups), name[0]


def _is_dotted_id(name: re.Match[str]) -> bool:
    """Whether a bare number is like ``2.1``, and no amount."""
    return "." in name[0] and bool(_AFTER_NUMBER.match(name.string, name.end()))


def _list_statements(passage: Passage) -> Iterator[str]:
    """List the clauses that are neither questions nor permissions."""
    for sentence in _split_clauses(_NOT_UNTIL.sub(r"\g<work> after", passage.text)):
        if not (sentence.endswith("?") or _PERMISSION.search(sentence)):
            yield sentence


def _split_clauses(text: str) -> Iterator[str]:
    for written in SENTENCE_END.split(text):
        sentence = _THEN_START.sub(r"\g<first> is done, \g<work>", written)
        begin = 0
        for joint in _NEW_SUBJECT.finditer(sentence):
            if _RELATION.search(sentence, begin, joint.start()):
                yield sentence[begin : joint.start()]
                begin = joint.end()
        yield sentence[begin:]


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
    for group in groups:  # "A3 needs A2, which needs A1"
        if group.begin in objects and _CHAINED.fullmatch(sentence, group.end, relation.start()):
            return group.nodes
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
