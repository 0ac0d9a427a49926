"""Ranks the items that may be a plan's work, by their words and by when they were opened.

The search is pure but slow, so run it in a thread. Its results are candidates, and most are no work of the plan.
"""

from collections import Counter, defaultdict
from collections.abc import Iterable, Mapping, Sequence
from itertools import chain, islice
from math import exp

from bot.basics.vocabulary import DAY, IssueId, ItemKind
from bot.features.plans.suggestions.term_cache import TermCache
from bot.orchestrator.say.audience import Audience
from bot.record.snapshots import ItemSnapshot
from bot.text.words import extract_keywords

MATCHES_PER_PASSAGE = 30
"""The number of items that get a score from one passage."""
TITLE_WEIGHT = 3
"""How often the words of a plan's title count in the query for the whole plan."""
SCORE_WITHOUT_WORDS = 0.3
"""What is added to each similarity, so that an item which was opened with the plan needs to share no word."""
NEARNESS_DAYS = 14
"""The number of days in which an item's nearness to the plan falls to about a third."""
MIN_NEARNESS = 0.25
NEARNESS_FACTOR_OF_OLDER_ITEMS = 0.4
"""The factor for an item that was opened more than a day before the plan."""
NEARNESS_FACTOR_OF_PULLS = 0.6
"""The factor for a pull request. Issues are mostly filed with their plan, and pull requests come at any time."""
PLACES_BY_TIME = 3
"""For how many items that are ranked by words and time, one is ranked by words alone."""
LATE_PULL_DAYS = 28
"""From how many days after its plan a pull request is late: time says little about it, and only its words can."""
WORDS_FACTOR_OF_LATE_PULLS = 1.25
"""The factor for a late pull request in the ranking by words. What is near the plan gets its place by time anyway."""
MIN_SHARE_OF_WORDS_OF_LATE_PULLS = 0.5
"""The share of its similarity that a late pull request keeps in the ranking by time, to pass the first days' chores."""


def rank_items_for_plan(plan: IssueId, passages: Iterable[str], audience: Audience, cache: TermCache) -> list[IssueId]:
    """Return the searched items of the repositories that ecos serves, the likeliest work of ``plan`` first."""
    items = audience.state.items
    title_terms = extract_keywords(audience.words(items[plan].title) or "")
    passage_terms = [*map(extract_keywords, passages)]
    index = cache.build_index(audience)
    similarities = defaultdict[IssueId, float](float)
    for terms in (title_terms, *passage_terms):
        # One word, such as the heading "Tasks" or "Security", is no description of work.
        if len(set(terms)) > 1:
            for item, similarity in index.search(Counter(terms), MATCHES_PER_PASSAGE):
                similarities[item] = max(similarities[item], similarity)
    for item, similarity in index.search(Counter(chain(title_terms * TITLE_WEIGHT, *passage_terms))):
        similarities[item] += similarity
    served_repos = {repo for repo, stored in audience.state.repositories.items() if stored.installation is not None}
    searched = [items[item] for item in index.keys if item != plan and item.repo in served_repos]
    return merge_rankings(items[plan], searched, similarities)


def merge_rankings(
    plan: ItemSnapshot, items: Sequence[ItemSnapshot], similarities: Mapping[IssueId, float]
) -> list[IssueId]:
    """Rank ``items`` by words and time, and give every fourth place to the best remaining item by words alone.

    Time alone finds most sub-issues. But some work comes months later, and some plans are written after their work.
    """

    def is_late_pull(item: ItemSnapshot) -> bool:
        return item.kind is ItemKind.PULL_REQUEST and item.created_at >= plan.created_at + LATE_PULL_DAYS * DAY

    def score_words(item: ItemSnapshot) -> float:
        return similarities.get(item.id, 0.0) * (WORDS_FACTOR_OF_LATE_PULLS if is_late_pull(item) else 1)

    def score_words_and_time(item: ItemSnapshot) -> float:
        similarity = similarities.get(item.id, 0.0)
        score = (SCORE_WITHOUT_WORDS + similarity) * compute_nearness(item, plan)
        return max(score, MIN_SHARE_OF_WORDS_OF_LATE_PULLS * similarity) if is_late_pull(item) else score

    ranked: dict[IssueId, None] = {}
    by_time, by_words = (
        (item.id for item in sorted(items, key=score, reverse=True) if item.id not in ranked)
        for score in (score_words_and_time, score_words)
    )
    while len(ranked) < len(items):
        for item in chain(islice(by_words, 1), islice(by_time, PLACES_BY_TIME)):
            ranked[item] = None
    return list(ranked)


def compute_nearness(item: ItemSnapshot, plan: ItemSnapshot) -> float:
    """Return a weight of at most 1 that is higher the sooner ``item`` was opened after ``plan``."""
    days = (item.created_at - plan.created_at) / DAY
    nearness = MIN_NEARNESS + (1 - MIN_NEARNESS) * exp(-abs(days) / NEARNESS_DAYS)
    if days < -1:
        nearness *= NEARNESS_FACTOR_OF_OLDER_ITEMS
    if item.kind is ItemKind.PULL_REQUEST:
        nearness *= NEARNESS_FACTOR_OF_PULLS
    return nearness
