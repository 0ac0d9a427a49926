"""Matches work with lines of a plan by comparing their words. It uses no model and is deterministic."""

import re
from collections import defaultdict
from collections.abc import Callable, Iterable, Iterator, Sequence
from copy import replace
from itertools import chain, islice

from bot.basics.vocabulary import FactId, ItemState
from bot.crews.brief import MAX_FACT_TEXT_LENGTH, Brief, PlanLineKind, PlanWorkPair, TheoryFact, WorkFact, is_withheld
from bot.crews.item_results import Found, PlanItemStatus, counts_as_work
from bot.crews.port import CrewRequest, Finished, Step
from bot.record.draft import DraftAuthorKind
from bot.text.headings import HeadingTopic, classify_heading, introduces_other_work
from bot.text.tfidf import TermCounts, TfidfIndex, count_terms

MIN_PAIR_SCORE = 0.17
"""The lowest similarity score that a pair may have."""
MIN_SHARE_OF_BEST_SCORE = 0.8
"""The share of a line's best score that further work needs to be matched with that line."""
MIN_SCORE_AGAINST_CHECKBOX = 0.5
"""The lowest score of a pair that shares only one word and contradicts the line's checkbox.

It is high because most checkboxes are right.
"""
MIN_GUESS_SCORE = 0.3
"""The lowest similarity of a line and an unlinked item. It is high, since a search has chosen them among thousands."""
MAX_OFFERED_ITEMS = 20
"""The most unlinked items that a draft without a model offers to a person."""
MIN_SHARED_WORDS = 2
MIN_EXCLUDED_SHARE = 0.6
"""The share of a title's words that a line under "Out of scope" must have to rule out that item."""

_VERSION = re.compile(r"[0-9]+(?:\.[0-9]+)+")


def match_by_similar_words(brief: Brief) -> tuple[PlanWorkPair, ...]:
    """Return the pairs of a plan's line and work that have similar words, in the order of the work.

    Each piece of work gets its best line, and among equal ones the first task. It also gets each task whose
    best work it is, if its title has several of that line's words. Only tasks and headings are compared,
    and only with linked work that none of them names. A line that names its own work gets no other, and neither
    does one for which a person has linked work. A pull request for an issue of the plan is that issue's work.
    """
    candidates = [*_find_candidate_pairs(brief)]
    task_ids = {line.id for line in brief.theory if line.kind is PlanLineKind.TASK}
    # These lines still take part, so that work which resembles one does not go to its second best line.
    settled_ids = {line.id for line in brief.theory if line.names_its_work or line.confirmed}
    best_score_by_line = defaultdict[FactId, float](float)
    for pair, score, _ in candidates:
        best_score_by_line[pair.theory] = max(best_score_by_line[pair.theory], score)
    best_pair_by_work = {pair.work: pair for pair, _, _ in reversed(candidates)}
    best_pairs = (
        pair
        for pair, score, words_in_title in candidates
        if (pair == best_pair_by_work[pair.work] and score >= MIN_SHARE_OF_BEST_SCORE * best_score_by_line[pair.theory])
        or (words_in_title > 1 and score == best_score_by_line[pair.theory] and pair.theory in task_ids)
    )
    return tuple(pair for pair in best_pairs if pair.theory not in settled_ids)


def _find_candidate_pairs(brief: Brief) -> Iterator[tuple[PlanWorkPair, float, int]]:
    """Yield each possible pair, its score, and how many of the line's words the work's title has.

    The best pair of each piece of work comes first.
    """
    lines = [fact for kind in (PlanLineKind.TASK, PlanLineKind.HEADING) for fact in brief.theory if fact.kind is kind]
    named_work_ids = {work for line in lines for work in line.refers}
    named_work_ids.update(work for line in brief.theory for work in line.confirmed)
    terms_by_fact: dict[TheoryFact | WorkFact, TermCounts] = {line: count_terms(line.words) for line in lines}
    linked_work = [work for work in brief.work if work.part_of is None and not work.is_unlinked]
    terms_by_fact |= {work: count_terms(work.title, work.body[:MAX_FACT_TEXT_LENGTH]) for work in linked_work}
    index = TfidfIndex(terms_by_fact.items())
    for work in linked_work:
        if work.id in named_work_ids or work.solves:
            continue
        for line, score in index.search(terms_by_fact[work]):
            if score < MIN_PAIR_SCORE:
                break
            if isinstance(line, TheoryFact) and _may_stand_for(line, work, brief):
                shared_word_count = len(terms_by_fact[line].keys() & terms_by_fact[work].keys())
                contradicts_checkbox = line.ticked is (work.state is ItemState.OPEN)
                if shared_word_count > 1 or not contradicts_checkbox or score >= MIN_SCORE_AGAINST_CHECKBOX:
                    yield (
                        PlanWorkPair(line.id, work.id),
                        score,
                        len(terms_by_fact[line].keys() & count_terms(work.title)),
                    )


def _may_stand_for(line: TheoryFact, work: WorkFact, brief: Brief) -> bool:
    """Return whether similar words may pair ``line`` with ``work``.

    A heading needs more evidence than a task: it has few words, and often only labels what follows it.
    """
    if _has_different_version(line, work):
        return False
    if line.kind is not PlanLineKind.HEADING:
        return True
    heading_terms, title_terms = count_terms(line.words).keys(), count_terms(work.title).keys()
    shared_terms = heading_terms & title_terms
    if shared_terms and shared_terms == title_terms:
        return True
    entries = [fact for fact in brief.theory if fact.under == line.id and fact.kind is not PlanLineKind.PASSAGE]
    if entries:
        return len(shared_terms) > 1 and not all(entry.names_its_work for entry in entries)
    is_label = classify_heading(line.words) is not HeadingTopic.OTHER
    return len(shared_terms) > 1 or (bool(shared_terms) and shared_terms == heading_terms and not is_label)


def add_guesses(item_results: Iterable[Found], brief: Brief) -> tuple[Found, ...]:
    """Return ``item_results`` with a guess for each line that has no work, where there is one.

    The guess is a pull request that the line cites and no other line names. Without one, it is the unlinked
    candidate that is most similar to the line. A line is no gap while it has an unlinked guess.
    """
    work_by_id = {work.id: work for work in brief.work}
    named_ids = {work_id for line in brief.theory for work_id in line.refers}
    index = TfidfIndex((work, count_terms(work.title, work.body)) for work in _list_candidates_in_scope(brief))

    likeliest = set(_list_likeliest_candidates(brief))
    offered = set(_list_candidates_with_evidence(brief))

    def is_good_candidate(work: WorkFact, score: float, terms: TermCounts) -> bool:
        title_terms = count_terms(work.title)
        if score >= MIN_GUESS_SCORE and _shares_enough_words(terms, title_terms):
            return True
        # A long line and a long title may share no more than their key phrase.
        shared_count = len(terms.keys() & title_terms.keys())
        if work in likeliest and score >= MIN_PAIR_SCORE and shared_count >= MIN_SHARED_WORDS:
            return True
        # "tmux module" is no gap while the draft offers "tmux: sensible defaults", whose text calls it a module.
        has_line_words = _shares_enough_words(terms, count_terms(work.title, work.body))
        return work in offered and score >= MIN_PAIR_SCORE and shared_count > 0 and has_line_words

    def guess_work(line: TheoryFact) -> WorkFact | None:
        terms = count_terms(line.words)
        cited_work = (work_by_id[work_id] for work_id in line.cites if work_id not in named_ids)
        cited_pulls = (work for work in cited_work if work.pull_request and not is_withheld(work, brief))
        similar = (
            work
            for work, score in index.search(terms)
            if is_good_candidate(work, score, terms) and not _has_different_version(line, work)
        )
        return next(filter(counts_as_work, chain(cited_pulls, similar)), None)

    def add_guess(found: Found) -> Found:
        guess = guess_work(found.item) if found.item and found.finding is PlanItemStatus.MISSING else None
        finding = PlanItemStatus.PERHAPS if guess and guess.is_unlinked else found.finding
        return replace(found, finding=finding, guess=guess)

    return tuple(map(add_guess, item_results))


def _list_likeliest_candidates(brief: Brief) -> list[WorkFact]:
    """List the first candidates of the search that share some words with the plan, or with its linked work."""
    plan_terms = {term for text in _list_plan_texts(brief) for term in count_terms(text)}
    similar = (
        work
        for work in _list_candidates_in_scope(brief)
        if len(plan_terms.intersection(count_terms(work.title, work.body))) >= MIN_SHARED_WORDS
    )
    return [*islice(similar, MAX_OFFERED_ITEMS)]


def _split_by_scope(brief: Brief) -> tuple[list[TheoryFact], list[TheoryFact]]:
    """Return the lines that the plan asks for, and those under a heading or after a label such as "Out of scope"."""
    wanted: list[TheoryFact] = []
    excluded: dict[FactId | None, TheoryFact] = {}
    for line in brief.theory:
        label, colon, _ = line.words.partition(":")
        has_label = line.kind is PlanLineKind.HEADING or (colon and line.kind is not PlanLineKind.TASK)
        if line.under in excluded or (has_label and introduces_other_work(label)):
            excluded[line.id] = line
        else:
            wanted.append(line)
    return wanted, [*excluded.values()]


def _list_candidates_in_scope(brief: Brief) -> list[WorkFact]:
    """List the candidates of the search, except those that an excluded line names, or fits best by their title."""
    work_by_id = {work.id: work for work in brief.work}
    wanted, excluded = ([count_terms(line.text or line.words) for line in lines] for lines in _split_by_scope(brief))

    def is_in_scope(work: WorkFact) -> bool:
        title = count_terms(work.title)
        shared_count = _count_shared_terms(title, excluded)
        return shared_count < MIN_EXCLUDED_SHARE * len(title) or shared_count <= _count_shared_terms(title, wanted)

    search = brief.search
    candidate_ids = [work_id for work_id in search.candidates if work_id not in search.other_work] if search else []
    return [*filter(is_in_scope, map(work_by_id.__getitem__, candidate_ids))]


def list_offers(item_results: Sequence[Found], brief: Brief) -> dict[WorkFact, TheoryFact | None]:
    """Return the unlinked items among which a person may pick, each with the line whose guess it is, if any."""
    offers: dict[WorkFact, TheoryFact | None] = {}
    for found in item_results:
        if found.guess and found.guess.is_unlinked:
            offers.setdefault(found.guess, found.item)
    others = [work for work in _list_candidates_with_evidence(brief) if work not in offers]
    # A pull request whose title names the plan is a candidate, but has its row as linked work.
    others = [work for work in others if not any(work in found.works for found in item_results)]
    return offers | dict.fromkeys(others[: max(0, MAX_OFFERED_ITEMS - len(offers))])


def _list_candidates_with_evidence(brief: Brief) -> list[WorkFact]:
    """List the candidates that are suggested for the plan, or mentioned and about the same as a line or its work."""
    if brief.search is None:
        return []
    search = brief.search
    plan_terms = [*map(count_terms, _list_plan_texts(brief))]

    def has_evidence(work: WorkFact) -> bool:
        # Plans also cite old bugs, and "other-project #230" is read as a number of their own repository.
        is_on_topic = _count_shared_terms(count_terms(work.title), plan_terms) >= MIN_SHARED_WORDS
        return work.id in search.suggested or (work.id in search.mentioned and is_on_topic)

    return [*filter(has_evidence, _list_candidates_in_scope(brief))]


def _list_plan_texts(brief: Brief) -> list[str]:
    """List the plan's title, the lines that it asks for, and the titles of its linked work."""
    linked_titles = (work.title for work in brief.work if not work.is_unlinked)
    return [brief.title, *(line.text or line.words for line in _split_by_scope(brief)[0]), *linked_titles]


def _count_shared_terms(title: TermCounts, lines: Iterable[TermCounts]) -> int:
    """Return the most terms that ``title`` shares with one of ``lines``."""
    return max((len(title.keys() & line.keys()) for line in lines), default=0)


def _shares_enough_words(line_terms: TermCounts, title_terms: TermCounts) -> bool:
    """Return whether a line and a title share half the words of the shorter one, and two if the line has them."""
    shared_count = len(line_terms.keys() & title_terms.keys())
    return shared_count >= min(2, len(line_terms)) and 2 * shared_count >= min(len(line_terms), len(title_terms))


def _has_different_version(line: TheoryFact, work: WorkFact) -> bool:
    """Return whether the line and the work name different versions, as ``Upgrade to 3.13`` and ``Upgrade to 3.12`` do.

    This needs a check of its own, since numbers are not search terms.
    """
    line_versions, work_versions = ({*_VERSION.findall(text)} for text in (line.words, work.title))
    return bool(line_versions and work_versions) and line_versions.isdisjoint(work_versions)


class WordMatcher:
    """Implements :class:`bot.crews.port.Crews` without a process or a model, for when no crew is set up."""

    async def run(self, request: CrewRequest, stepped: Callable[[Step], None]) -> Finished:
        return Finished(match_by_similar_words(request.brief), DraftAuthorKind.TEMPLATE)

    async def close(self) -> None:
        pass
