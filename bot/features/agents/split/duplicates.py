"""Finds the proposed issues whose titles repeat existing or other proposed work. Pure."""

import heapq
from collections.abc import Iterator, Sequence

from bot.basics.vocabulary import IssueId
from bot.features.agents.split_drafts.flaws import DraftFlaw, DraftProblem
from bot.features.agents.split_drafts.verified import CheckedIssue
from bot.features.agents.split_drafts.wording import do_titles_differ_in_meaning
from bot.orchestrator.say.audience import Audience
from bot.text.tfidf import TfidfIndex, count_terms
from bot.work.endings import is_dropped
from bot.work.plan import compute_progress

DUPLICATE_TITLE_SIMILARITY = 0.8
"""Two titles with at least this cosine similarity name the same work, unless something tells them apart."""
MAX_COMPARED_ITEMS = 10_000
"""The maximum number of items, newest first, whose titles are compared with the proposed ones."""


def find_duplicates(issues: Sequence[CheckedIssue], plan: IssueId, audience: Audience) -> Iterator[DraftProblem]:
    """Yield a problem for each of ``issues`` whose title repeats other work.

    Each is compared with the plan's work, and with the items and the earlier proposed issues of its own
    repository. But manual steps such as releases recur. So a step is compared with no item outside the
    plan, and with nothing if it is for an open line. A line of a plan may have been done long ago, but a
    sentence asks for work now, so an issue for no line repeats no closed item outside the plan.
    """
    state = audience.state
    repos = {checked.repo for checked in issues}
    work = compute_progress(plan, audience.work).items
    same_repo_items = (snapshot for snapshot in state.items.values() if snapshot.id.repo in repos)
    newest = heapq.nlargest(
        MAX_COMPARED_ITEMS, same_repo_items, key=lambda snapshot: (snapshot.created_at, snapshot.id)
    )
    others = sorted(work.union(snapshot.id for snapshot in newest) - {plan})
    titles: dict[IssueId | int, str] = {
        item_id: audience.words(state.items[item_id].title) or ""
        for item_id in others
        if item_id in state.items and not is_dropped(item_id, state)
    }
    titles |= {position: checked.issue.title for position, checked in enumerate(issues)}
    index = TfidfIndex((key, count_terms(title)) for key, title in titles.items())
    for position, checked in enumerate(issues):
        is_manual = checked.issue.is_manual
        if is_manual and checked.issue.lines:
            continue
        for other, score in index.search(count_terms(checked.issue.title)):
            if score < DUPLICATE_TITLE_SIMILARITY:
                break
            if isinstance(other, int):
                item = None
                earlier = issues[other]
                are_steps = earlier.issue.key in checked.after or checked.issue.key in earlier.after
                are_same_words = count_terms(titles[other]) == count_terms(checked.issue.title)
                counts = other < position and not {*earlier.repos}.isdisjoint(checked.repos)
                counts = counts and (are_same_words or not are_steps)
            else:
                item = other
                may_recur = is_manual or not (checked.issue.lines or audience.is_open(other))
                counts = other in work or (other.repo == checked.repo and not checked.further_repos and not may_recur)
            if counts and not do_titles_differ_in_meaning(titles[other], checked.issue.title):
                yield DraftProblem(checked.issue.key, DraftFlaw.DUPLICATE, item)
                break
