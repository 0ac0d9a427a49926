"""Checks the sentences of a matching crew against its brief, before people see them.

Nobody can check whether a sentence is true, so it is shown as the model's. But it must not name an item that the
model was not given: that item is invented, or hidden from the draft's readers.
"""

import re
from collections.abc import Iterator
from copy import replace

from bot.crews.answers import MAX_SUMMARY_LENGTH, build_matches, fit_match_to_item
from bot.crews.brief import FACT_ID_PATTERN, UNSAID, Brief, Explanation, PlanWorkPair, drop_unpaired_finds
from bot.crews.port import Finished
from bot.text.item_names import find_item_names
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
_BOLD_WORDS = re.compile(r"(?<!\w)\*\*(\S.*?)\*\*(?!\w)")
_MARKUP = re.compile(r"`|\\+(?=[#`])|(?<![\w.~])/+(?=ecos\b)", re.IGNORECASE)
"""Matches the Markdown that a model writes out of habit, and the slash of a command."""
_NUMBER_SIGNS = str.maketrans("＃﹟", "##")


def check_crew_result(finished: Finished, brief: Brief) -> Finished:
    """Return ``finished`` with only the pairs and sentences that may be shown for ``brief``.

    The sentences are plain text, which must still be escaped.
    """
    items = {item.id: item for item in brief.theory}
    unchecked_matches = build_matches(brief, finished.pairs, finished.explanations)
    matches = [fit_match_to_item(unchecked, items[unchecked.theory]) for unchecked in unchecked_matches]
    pairs = [PlanWorkPair(said.theory, work) for said in matches for work in said.work]
    # A section does not keep track of the items that a search has found in vain, so no sentence may name one.
    brief = drop_unpaired_finds(brief, pairs)
    explanations = []
    for said in matches:
        item = items[said.theory]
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
    peoples_words = "\n".join(_iter_peoples_texts(brief))
    names = _name_fact_ids(" ".join(sentences), brief, peoples_words)
    kept = [
        FACT_ID_PATTERN.sub(lambda fact_id: names.get(fact_id[0], fact_id[0]), sentence)
        for sentence in sentences
        if not _ADDRESS.search(sentence)
        and all(fact_id in names or fact_id.startswith("T") for fact_id in FACT_ID_PATTERN.findall(sentence))
        and _names_only_given_items(sentence, brief, peoples_words)
    ]
    return " ".join(kept[:MAX_SENTENCES])


def _name_fact_ids(text: str, brief: Brief, peoples_words: str) -> dict[str, str]:
    """Return what readers call each fact in ``text``.

    An id that people wrote themselves, as in "a T4 GPU", stands for itself. Work gets no such id.
    """
    names: dict[str, str] = {item.id: _quote_without_item_names(item.words) for item in brief.theory if item.id in text}
    names |= {word: word for word in FACT_ID_PATTERN.findall(peoples_words)}
    return names | {work.id: work.ref for work in brief.work}


def _quote_without_item_names(words: str) -> str:
    for name in reversed([*find_item_names(words)]):
        if not name.is_standard:
            words = f"{words[: name.begin]}…{words[name.end :]}"
    return f"'{truncate_line(words, _QUOTED_ITEM_CHARS)}'"


def _iter_peoples_texts(brief: Brief) -> Iterator[str]:
    yield brief.title
    yield from (item.text or item.words for item in brief.theory)
    yield from (text for work in brief.work for text in (work.title, work.body))


def _names_only_given_items(sentence: str, brief: Brief, peoples_words: str) -> bool:
    """Return whether each item in ``sentence`` is in ``brief``.

    A bare number means an item of the plan's own repository, or of the repository that was named before it.
    """
    given = {_split_ref(ref) for ref in (brief.ref, *(work.ref for work in brief.work))}
    own_repository = last_repository = _split_ref(brief.ref)[0]
    for name in find_item_names(sentence, (repository for repository, _ in given)):
        # A repository may be called like a standard, so the model may only repeat such a name.
        if name.is_standard and re.search(rf"\b{re.escape(sentence[name.begin : name.end])}\b", peoples_words):
            continue
        repositories = {name.repository} if name.repository else {own_repository, last_repository}
        last_repository = name.repository or last_repository
        for number in name.numbers:
            if given.isdisjoint((repository, number) for repository in repositories):
                return False
    return True


def _split_ref(ref: str) -> tuple[str, int]:
    """Return the name of the repository in ``ref``, without its owner and in lower case, and the number."""
    repository, _, number = ref.partition("#")
    return repository.rpartition("/")[2].casefold(), int(number)
