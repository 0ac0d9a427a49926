"""Reads phrases that put a plan's work in order, such as "Phase 2 (after phase 1)" and "A3 depends on A1"."""

import re
from collections.abc import Iterator, Sequence

from bot.text.lazy_pattern import compile_lazily
from bot.text.sequence.names import (
    SequenceNodes,
    SequencePair,
    WorkNameGroup,
    WorkNameIndex,
    read_section_kind_and_number,
)
from bot.text.sequence.sections import LineOrCellPassage, PlanSection


def compile_line_wrapped_regex(pattern: str) -> re.Pattern[str]:
    """Compile a pattern that ignores case, after removing the line breaks and indentation of its source."""
    return compile_lazily(re.sub(r"\n *", "", pattern), re.IGNORECASE)


AFTER_PHRASE = compile_line_wrapped_regex(
    r"""\b(?:after|once|follows|depend(?:s|ent)?(?:[ -]on| de| du| des)?|depend[ae]nc(?:y|ies|es?)|deps|requires?|needs?
    |(?:blocked|gated)[ -](?:by|on|until)|wait(?:s|ing)? (?:for|on|until)|(?:builds?|relies|rely) on
    |prerequis(?:ites?)?(?! for| pour)
    |(?:starts?|begins?) when|apres|une fois|necessite(?:nt)?|requiert|attend(?:ent)?|bloquee?s? par)\b"""
)
_BEFORE_PHRASE = compile_line_wrapped_regex(
    r"""\b(?:before|(?:un)?blocks?|unlocks?|gates|precedes?|prerequis(?:ites?)? (?:for|pour)
    |avant|(?:de)?bloque(?:nt)?)\b"""
)
_SEQUENCE_PHRASE = compile_line_wrapped_regex(
    rf"""(?:(?P<after>{AFTER_PHRASE.pattern})|{_BEFORE_PHRASE.pattern})
    [ :({{]*(?:(?:the|all|both|of|completion|starting|commencer|la|le|les|que|fin|de) |l['’])*"""
)
_NOT_UNTIL = compile_line_wrapped_regex(
    r"""\b(?:(?:(?:do|does|can|must|should|will) ?(?:not|n?['’]t)|never) (?:be )?(?:start(?:ed)?|begin|merged?|land)
    |ne (?:peut |peuvent |doit |doivent )?(?:pas )?(?:commenc|demarr|fusionn)\w+(?: pas)?)
    (?P<work>(?: [^ ,;]{1,40}){0,3}?) (?:until|before|avant|qu['’]apres)\b"""
)
"""Matches "do not start A2 until", which says "A2 after"."""
_THEN_START = compile_line_wrapped_regex(
    r"""^(?P<first>\W*(?:after|apres) [^,]{0,80}[0-9]), (?P<work>[^,]{0,80}[0-9])
    (?= (?:(?:can|may|will|peut|peuvent) )?(?:start|begin|be started|commenc|demarr))"""
)
"""Matches "After A1, A2 can start", whose comma does not join a list."""
_TRAILING_NEGATION = compile_line_wrapped_regex(
    r"(?:\b(?:not|no|never|without|ne|sans|pas|ideally|maybe)\b|n['’]t)[^,;:.()]{0,20}$"
)
_TEXT_AFTER_ENTRY_NUMBER = compile_line_wrapped_regex(r" ?(?:$|[,;.)(—–]|(?:is|are|has|lands|est|sont)\b)")
"""Matches what may follow a bare number that names an entry. The number in "After 2 days" names none."""
_OPTIONAL_SEQUENCE = compile_line_wrapped_regex(
    r"\b(?:can|may|could|peut|peuvent) (?!not )[^,;]{0,30}\b(?:before|avant)\b|before or after|avant ou apres"
)
_RELATIVE_CLAUSE_START = compile_line_wrapped_regex(r" |,? (?:which|qui) ")
_OR_SEPARATOR = compile_line_wrapped_regex(r",? (?:or|ou)\b")
SENTENCE_END = compile_lazily(r"(?<=[.;?]) ")
_SEPARATOR_BEFORE_NEW_SUBJECT = compile_line_wrapped_regex(
    rf"(?<=[0-9])(?:,|,? (?:and|et)) (?=(?:\w+ )?\S*[0-9] (?:{AFTER_PHRASE.pattern}|before|avant|blocks))"
)
"""Matches the end of a clause that already has its relation, as in "A2 needs A1, A4 needs A3", but not "A2
and A3 need A1".
"""
_BEFORE_SUBJECT = compile_lazily(r"(?:[^:]{0,40}:)?\W*(?:[Ii]l faut )?(?:\w+\W+){0,2}")


def may_state_dependency(text: str) -> bool:
    """Return whether :func:`read_dependency_phrases` may find anything in ``text``, which must have no accents."""
    return bool(_SEQUENCE_PHRASE.search(text) or _NOT_UNTIL.search(text))


def read_dependency_phrases(passage: LineOrCellPassage, names: WorkNameIndex) -> Iterator[SequencePair]:
    """Yield a pair of earlier and later work for each phrase in ``passage`` that puts work before or after
    other work.
    """
    for sentence in _list_clauses_except_questions_and_permissions(passage):
        relations = [*_SEQUENCE_PHRASE.finditer(sentence)]
        groups = names.find_work_name_groups(sentence, passage.section) if relations else []
        for relation in relations:
            object_group = next((group for group in groups if group.begin == relation.end()), None)
            if object_group is None or _TRAILING_NEGATION.search(sentence, 0, relation.start()):
                continue
            is_amount = object_group.is_bare and not _TEXT_AFTER_ENTRY_NUMBER.match(sentence, object_group.end)
            if is_amount or _OR_SEPARATOR.match(sentence, object_group.end):
                continue
            subject = _find_work_that_is_subject_of_phrase(passage, sentence, relations, relation, groups)
            if subject:
                yield ((object_group.nodes, subject) if relation["after"] else (subject, object_group.nodes))


def find_dependencies_on_missing_tasks(
    passage: LineOrCellPassage, names: WorkNameIndex
) -> Iterator[tuple[SequenceNodes, str]]:
    """Yield the work that is said to wait for a task which the plan lacks, together with the name of that task."""
    for sentence in _list_clauses_except_questions_and_permissions(passage):
        relations = [*_SEQUENCE_PHRASE.finditer(sentence)]
        for relation in relations:
            if not relation["after"] or _TRAILING_NEGATION.search(sentence, 0, relation.start()):
                continue
            for name in names.list_ids_of_nonexistent_tasks(sentence, relation.end()):
                if not name["bare"] or _is_dotted_task_number(name):
                    groups = names.find_work_name_groups(sentence, passage.section)
                    yield (
                        _find_work_that_is_subject_of_phrase(passage, sentence, relations, relation, groups),
                        name[0],
                    )


def _is_dotted_task_number(name: re.Match[str]) -> bool:
    """Return whether a bare number is an ID such as ``2.1``, and not an amount."""
    return "." in name[0] and bool(_TEXT_AFTER_ENTRY_NUMBER.match(name.string, name.end()))


def _list_clauses_except_questions_and_permissions(passage: LineOrCellPassage) -> Iterator[str]:
    """Yield the clauses of ``passage``, except questions and those that only permit an order ("may start before")."""
    if not may_state_dependency(passage.text):
        return
    for sentence in _split_clauses(_NOT_UNTIL.sub(r"\g<work> after", passage.text)):
        if not (sentence.endswith("?") or _OPTIONAL_SEQUENCE.search(sentence)):
            yield sentence


def _split_clauses(text: str) -> Iterator[str]:
    for raw_sentence in SENTENCE_END.split(text):
        sentence = _THEN_START.sub(r"\g<first> is done, \g<work>", raw_sentence)
        begin = 0
        for separator in _SEPARATOR_BEFORE_NEW_SUBJECT.finditer(sentence):
            if _SEQUENCE_PHRASE.search(sentence, begin, separator.start()):
                yield sentence[begin : separator.start()]
                begin = separator.end()
        yield sentence[begin:]


def _find_work_that_is_subject_of_phrase(
    passage: LineOrCellPassage,
    sentence: str,
    relations: Sequence[re.Match[str]],
    relation: re.Match[str],
    groups: Sequence[WorkNameGroup],
) -> SequenceNodes:
    """Return the work that is the subject of ``relation``: the line's own work, a name beside it, or the
    enclosing entry or phase.
    """
    if passage.is_title and passage.section.work:
        return tuple(passage.section.work)
    object_starts = {other.end() for other in relations}
    for group in groups:  # "A3 needs A2, which needs A1"
        if group.begin in object_starts and _RELATIVE_CLAUSE_START.fullmatch(sentence, group.end, relation.start()):
            return group.nodes
    subjects = [group for group in groups if group.begin not in object_starts]
    preceding_subjects = [group for group in subjects if group.end <= relation.start()]
    if preceding_subjects:
        return (
            preceding_subjects[-1].nodes if _BEFORE_SUBJECT.fullmatch(sentence, 0, preceding_subjects[0].begin) else ()
        )
    if not _BEFORE_SUBJECT.fullmatch(sentence, 0, relations[0].start()):
        return ()
    for group in subjects:  # "Once A1 is done, A2 can start."
        if not group.is_bare and sentence.endswith(", ", 0, group.begin):
            return group.nodes
    section: PlanSection | None = passage.section
    while section and not (section.entry is not None or (section.work and read_section_kind_and_number(section))):
        section = section.parent
    return tuple(section.work) if section else ()
