"""Checks the sentences of a matching crew against its brief, before people see them.

Nobody can check whether a sentence is true, so it is shown as the model's. But it must not name an item that the
model was not given: that item is invented, or hidden from the draft's readers.
"""

import re
from collections.abc import Iterator
from dataclasses import replace

from bot.crews.answers import MAX_SUMMARY_LENGTH, build_matches, fit_match_to_item
from bot.crews.brief import UNSAID, Brief, Explanation, PlanWorkPair
from bot.crews.port import Finished
from bot.text.plain import to_plain_line, truncate_line

MAX_SENTENCES = 3
"""The most sentences of a summary, and of each field of an explanation."""
_QUOTED_ITEM_CHARS = 40

_SENTENCE_GAP = re.compile(
    r"""
    (?<=[.!?]) (?<!\b(?:vs|cf|ex|no)\.) (?<!\b(?:e\.g|i\.e)\.) \s+
    (?=[^\W\d_]) (?![a-zà-ÿ]+\b(?![\w./-]*\ ?\#))     # in lower case, only the name of an item begins a sentence
    """,
    re.VERBOSE,
)
_ADDRESS = re.compile(r"://|\bwww\.|/(?:issues|pulls?)/\d", re.IGNORECASE)
_FACT_ID = re.compile(r"\b[TW][0-9]+\b(?! ?#)")
_NAMED_ITEM = re.compile(
    r"""
      (?:(?P<word>\w[\w./-]*)(?P<gap>\ ?))? (?:\#|(?<!\b[CF])\#\ |\bGH-) (?P<number>\d+)
    | \b(?:issue|ticket|PR|pull\ request)s?\ (?:n[°o]\.?\ ?)? (?P<numbers>\d+(?:(?:,|\ and|\ or|\ et|\ ou)\ \d+)*)
    """,
    re.VERBOSE | re.IGNORECASE,
)
_BOLD_WORDS = re.compile(r"(?<!\w)\*\*(\S.*?)\*\*(?!\w)")
_MARKUP = re.compile(r"`|\\+(?=[#`])|(?<![\w.~])/+(?=ecos\b)", re.IGNORECASE)
"""Matches the Markdown that a model writes out of habit, and the slash of a command."""
_NUMBER_SIGNS = str.maketrans("＃﹟", "##")


def check_crew_result(finished: Finished, brief: Brief) -> Finished:
    """Return ``finished`` with only the pairs and sentences that may be shown for ``brief``.

    The sentences are plain text, which must still be escaped.
    """
    items = {item.id: item for item in brief.theory}
    pairs: list[PlanWorkPair] = []
    explanations = []
    for unchecked in build_matches(brief, finished.pairs, finished.explanations):
        item = items[unchecked.theory]
        said = fit_match_to_item(unchecked, item)
        pairs += (PlanWorkPair(item.id, work) for work in said.work)
        conflict = said.conflict if said.work or item.refers else ""
        explanation = Explanation(
            item.id,
            how=check_sentences(said.how, brief) if said.work else "",
            missing=said.missing and (check_sentences(said.missing, brief) or UNSAID),
            conflict=conflict and (check_sentences(conflict, brief) or UNSAID),
        )
        if explanation.has_sentences:
            explanations.append(explanation)
    summary = check_sentences(finished.summary, brief)
    return replace(finished, pairs=tuple(pairs), explanations=tuple(explanations), summary=summary)


def check_sentences(text: str, brief: Brief) -> str:
    """Return ``text`` with names in place of ids, and without each sentence that has an address or an unknown item."""
    if not text:
        return ""
    line = to_plain_line(text, 2 * MAX_SUMMARY_LENGTH).translate(_NUMBER_SIGNS)
    sentences = _SENTENCE_GAP.split(_MARKUP.sub("", _BOLD_WORDS.sub(r"\1", line)).strip())
    names = _name_fact_ids(brief)
    kept = [
        _FACT_ID.sub(lambda fact_id: names.get(fact_id[0], fact_id[0]), sentence)
        for sentence in sentences
        if not _ADDRESS.search(sentence)
        and all(fact_id in names or fact_id.startswith("T") for fact_id in _FACT_ID.findall(sentence))
        and _names_only_given_items(sentence, brief)
    ]
    return " ".join(kept[:MAX_SENTENCES])


def _name_fact_ids(brief: Brief) -> dict[str, str]:
    """Return what readers call each fact. An id that people wrote themselves, as in "a T4 GPU", stands for itself."""
    names: dict[str, str] = {work.id: work.ref for work in brief.work}
    for item in brief.theory:
        names[item.id] = f"'{truncate_line(_NAMED_ITEM.sub('…', item.words), _QUOTED_ITEM_CHARS)}'"
    peoples_words = " ".join(_iter_peoples_texts(brief))
    return names | {word: word for word in _FACT_ID.findall(peoples_words)}


def _iter_peoples_texts(brief: Brief) -> Iterator[str]:
    yield from (item.text or item.words for item in brief.theory)
    yield from (work.title for work in brief.work)


def _names_only_given_items(sentence: str, brief: Brief) -> bool:
    """Return whether each item in ``sentence`` is in ``brief``.

    A bare number means an item of the plan's own repository, or of the repository that was named before it.
    """
    given = {_split_ref(ref) for ref in (brief.ref, *(work.ref for work in brief.work))}
    given_repositories = {repository for repository, _ in given}
    own_repository = last_repository = _split_ref(brief.ref)[0]
    for name in _NAMED_ITEM.finditer(sentence):
        word = (name["word"] or "").rpartition("/")[2].casefold()
        if word and (not name["gap"] or word in given_repositories):
            last_repository = word
            repositories = {word}
        else:
            repositories = {own_repository, last_repository}
        for number in re.findall(r"\d+", name["number"] or name["numbers"]):
            if given.isdisjoint((repository, number) for repository in repositories):
                return False
    return True


def _split_ref(ref: str) -> tuple[str, str]:
    """Return the name of the repository in ``ref``, without its owner and in lower case, and the number."""
    repository, _, number = ref.partition("#")
    return repository.rpartition("/")[2].casefold(), number
