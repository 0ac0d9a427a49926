"""Checks the sentences of a matching crew against its brief, before people see them.

Nobody can check whether a sentence is true, so it is shown as the model's. But it must not name an item that the
model was not given: that item is invented, or hidden from the draft's readers.
"""

import re
from contextlib import suppress
from dataclasses import replace

from bot.crews.answers import MAX_SUMMARY_LENGTH, build_matches, fit_match_to_item
from bot.crews.brief import Brief, Explanation, PlanWorkPair
from bot.crews.port import Finished
from bot.text.plain import to_plain_line, truncate_line

MAX_SENTENCES = 3
"""The most sentences of a summary, and of each field of an explanation."""
_QUOTED_ITEM_CHARS = 40

_SENTENCE_GAP = re.compile(r"(?<=[.!?])\s+(?=[^\W\d_])(?![a-zà-ÿ]+\b(?![\w./-]* ?#))")
"""Matches the space before a sentence. One that begins in lower case does so with the name of an item."""
_ADDRESS = re.compile(r"://|\bwww\.|/(?:issues|pulls?)/\d", re.IGNORECASE)
_NAME = re.compile(
    r"""
      \b(?P<id>[TW][0-9]+)\b(?!\ ?\#)
    | (?:(?P<word>[\w./-]+)(?P<gap>\ ?))?(?:\#|(?<!\b[CF])\#\ |\b(?i:GH-))(?P<number>\d+)
    | \b(?P<noun>(?i:issue|ticket|PR|pull\ request)s?\ )(?:n[°o]\.?\ ?)?(?P<plain_number>\d+)
    """,
    re.VERBOSE,
)
"""Matches the id of a fact, and the ways in which an issue or pull request can be named."""
_MARKUP = re.compile(r"`|\*\*|\\+(?=[#`*])|(?<![\w.~])/+(?=ecos\b)", re.IGNORECASE)
"""Matches the Markdown that a model writes out of habit, and the slash of a command."""
_NUMBER_SIGNS = str.maketrans("＃﹟", "##")


class _UnknownItem(Exception):
    """Raised for a name that means nothing in the brief."""


def check_crew_result(finished: Finished, brief: Brief) -> Finished:
    """Return ``finished`` with only the pairs and sentences that may be shown for ``brief``.

    The sentences are plain text, which must still be escaped. The function is idempotent.
    """
    items = {item.id: item for item in brief.theory}
    pairs: list[PlanWorkPair] = []
    explanations = []
    for unchecked in build_matches(brief, finished.pairs, finished.explanations):
        item = items[unchecked.theory]
        item_match = fit_match_to_item(unchecked, item)
        pairs += (PlanWorkPair(item.id, work) for work in item_match.work)
        explanation = Explanation(
            item.id,
            how=check_sentences(item_match.how, brief) if item_match.work else "",
            missing=check_sentences(item_match.missing, brief),
            conflict=check_sentences(item_match.conflict, brief) if item_match.work or item.refers else "",
        )
        if explanation.has_sentences:
            explanations.append(explanation)
    summary = check_sentences(finished.summary, brief)
    return replace(finished, pairs=tuple(pairs), explanations=tuple(explanations), summary=summary)


def check_sentences(text: str, brief: Brief) -> str:
    """Return ``text`` with names in place of ids, and without each sentence that has an address or an unknown item."""
    line = _MARKUP.sub("", to_plain_line(text, 2 * MAX_SUMMARY_LENGTH).translate(_NUMBER_SIGNS))
    kept = []
    for sentence in _SENTENCE_GAP.split(line.strip()):
        if not _ADDRESS.search(sentence):
            with suppress(_UnknownItem):
                kept.append(_NAME.sub(lambda name: _resolve_name(name, brief), sentence))
    return " ".join(kept[:MAX_SENTENCES])


def _resolve_name(name: re.Match[str], brief: Brief) -> str:
    """Return what readers call the fact that ``name`` means. Raises :class:`_UnknownItem`."""
    if name["id"]:
        return _resolve_id(name["id"], brief)
    refs = [brief.ref, *(work.ref for work in brief.work)]
    word = name["word"] or ""
    repository = word.rpartition("/")[2].casefold()
    if word and (not name["gap"] or any(_get_repository(ref) == repository for ref in refs)):
        words_before = ""
    else:
        words_before = name["noun"] or f"{word}{name['gap'] or ''}"
        repository = _get_repository(brief.ref)
    number = name["number"] or name["plain_number"]
    for ref in refs:
        if _get_repository(ref) == repository and ref.endswith(f"#{number}"):
            return words_before + ref
    raise _UnknownItem


def _resolve_id(fact_id: str, brief: Brief) -> str:
    for work in brief.work:
        if work.id == fact_id:
            return work.ref
    if fact_id.startswith("W"):
        raise _UnknownItem
    # A plan may number its own tasks in the same way, so an unknown id stays.
    words = next((item.words for item in brief.theory if item.id == fact_id), None)
    return fact_id if words is None else f"'{truncate_line(_NAME.sub('…', words), _QUOTED_ITEM_CHARS)}'"


def _get_repository(ref: str) -> str:
    return ref.partition("#")[0].rpartition("/")[2].casefold()
