"""Builds the brief in which a crew gets the suggestions of a plan, and reads the verdicts from its result. Pure.

The brief has only texts that a draft of ``--link-theory`` could send.
"""

from collections.abc import Mapping, Sequence
from copy import replace
from operator import attrgetter

from bot.basics.vocabulary import DAY, FactId, Instant, IssueId
from bot.crews.brief import MAX_FACT_TEXT_LENGTH, Brief, PlanLineKind, TheoryFact
from bot.crews.port import Finished
from bot.features.plans.drafts.judging.facts import JudgingEnded
from bot.features.plans.drafts.stamps import list_linked_work
from bot.features.plans.drafts.writers.briefing import build_brief
from bot.features.plans.drafts.writers.unlinked_work import UnlinkedWork, find_tied_items
from bot.features.plans.suggestions.comparison import build_suggestion
from bot.features.plans.suggestions.ranking import MIN_RESEMBLANCE, PlanRanking
from bot.orchestrator.say.audience import Audience
from bot.orchestrator.say.item_terms import list_searched_items
from bot.record.draft import DraftAuthorKind, DraftPurpose
from bot.record.observed import AppIdentitySeen
from bot.state.feature_tables.suggestions import PLAN_SUGGESTIONS, Suggestion
from bot.text.plain import truncate_line
from bot.work.suggestions import is_work_of, list_suggestions

MAX_JUDGED_SUGGESTIONS = 50
"""The most items of one run. Further suggestions wait for the next day."""
MIN_RESEMBLANCE_OF_NEAR_MISS = MIN_RESEMBLANCE / 4
NEAR_MISS_PERIOD = 30 * DAY
"""How old a near miss may be."""
MAX_RANKED_ITEMS = 500
"""Among how many of the newest items a run looks for near misses."""
MAX_KNOWN_PARTS = 20
"""How much of the plan's stated work a model gets, to see what belongs there."""
TITLE_ID = FactId("T0")


def list_unjudged_items(plan: IssueId, audience: Audience) -> list[IssueId]:
    """List the suggested items that have no verdict, the oldest first. Their authors are not checked."""
    unjudged = [row.item for row in list_suggestions(plan, audience.work) if row.verdict is None]
    tied_items = find_tied_items(plan, audience) if unjudged else set()
    return [item for item in unjudged if item not in tied_items]


def find_near_misses(plan: IssueId, last_run: Instant, now: Instant, audience: Audience) -> dict[IssueId, Suggestion]:
    """Return the items since ``last_run`` that resemble ``plan`` too little to be suggested, the closest first.

    Most are no work of the plan, so only a model gets them. This is slow, and does not check who wrote an item.
    """
    since = max(last_run, now - NEAR_MISS_PERIOD)
    known_items = find_tied_items(plan, audience)
    known_items.update(row.item for row in PLAN_SUGGESTIONS.of(audience.state).get(plan, ()))
    newest = list_searched_items(audience)[:MAX_RANKED_ITEMS]
    items = [item.id for item in newest if item.created_at > since and item.id not in known_items]
    if not items:
        return {}
    ranking = PlanRanking(audience, min_resemblance=MIN_RESEMBLANCE_OF_NEAR_MISS)
    matches = [match for match in map(ranking.find_plan, items) if match and match.plan == plan]
    matches.sort(key=attrgetter("score"), reverse=True)
    return {match.item: build_suggestion(match, audience.state, now) for match in matches}


def build_judging_brief(
    plan: IssueId, candidates: Sequence[IssueId], audience: Audience, app: AppIdentitySeen
) -> Brief:
    """Return the whole text of ``plan``, some of its work, and the ``candidates``."""
    found = UnlinkedWork(tuple(candidates), item_count=len(candidates), repository_count=0, refused_count=0)
    # A summary's brief has the whole text too, and just the work that it is given.
    brief = build_brief(plan, DraftPurpose.SUMMARY, audience, app, _list_known_parts(plan, audience), found=found)
    assert brief is not None, "a plan with suggestions is known"
    # Work may belong to a plan and to none of its lines, as in a plan that only lists its issues.
    title = TheoryFact(TITLE_ID, PlanLineKind.HEADING, brief.title)
    # A crew adds no work to a line that names its own, but a second issue for that line is still work of the plan.
    lines = (replace(line, refers=(), names_other_work=False) for line in brief.theory)
    work = (
        replace(fact, body=truncate_line(fact.body, MAX_FACT_TEXT_LENGTH), is_unlinked=fact.item in candidates)
        for fact in brief.work
    )
    return replace(
        brief,
        purpose=DraftPurpose.LINK_THEORY,
        theory=(title, *lines),
        work=tuple(work),
        search=None,  # A small context would leave out a search's finds, and they would count as rejected.
        judges_suggestions=True,
    )


def _list_known_parts(plan: IssueId, audience: Audience) -> list[IssueId]:
    """List work that somebody has linked to ``plan``: first what its suggestions resemble, and then the newest."""
    items = audience.state.items
    resembled = {row.part for row in list_suggestions(plan, audience.work) if row.verdict is None}
    linked = find_tied_items(plan, audience).intersection(list_linked_work(plan, audience.state))
    parts = [item for item in linked if item in items and is_work_of(item, plan, audience.work)]
    parts.sort(key=lambda part: (part not in resembled, -items[part].created_at, part))
    return parts[:MAX_KNOWN_PARTS]


def read_verdicts(brief: Brief, finished: Finished, near_misses: Mapping[IssueId, Suggestion]) -> JudgingEnded | None:
    """Return which candidates the crew has confirmed and rejected, or None if no model has judged them."""
    if finished.engine is not DraftAuthorKind.CREW:
        return None
    paired_ids = {pair.work for pair in finished.pairs}
    candidates = [fact for fact in brief.work if fact.is_unlinked]
    confirmed = tuple(fact.item for fact in candidates if fact.id in paired_ids)
    return JudgingEnded(
        brief.target,
        confirmed=confirmed,
        rejected=tuple(fact.item for fact in candidates if fact.id not in paired_ids),
        found=tuple(near_misses[item] for item in confirmed if item in near_misses),
    )
