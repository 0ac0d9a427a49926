"""The home page, which shows what needs a person, which agents run, and the plans in the order of recent progress."""

from collections.abc import Sequence
from functools import partial
from typing import TypedDict

from bot.basics.vocabulary import HOUR, IssueId
from bot.dashboard.cache import PageCache
from bot.dashboard.home.failures import count_failures
from bot.dashboard.home.needs import MAX_ROWS_PER_GROUP, add_viewer_actions, group_needs
from bot.dashboard.home.plans import build_plan_row, list_plans_to_review, offer_next_step, summarize_plans
from bot.dashboard.home.rows import ExternalClaimRow, FoundNeeds, Group, HomeActions, HomePage, Overview
from bot.dashboard.page import Page, Request, Viewer
from bot.dashboard.pages.agents import build_claim_row
from bot.dashboard.runs.activities import list_job_rows
from bot.dashboard.runs.pages import list_paused_profiles, list_running_agents
from bot.dashboard.signals import build_entry_row, build_signal_row, offer_controls
from bot.dashboard.starting.adoption import find_plan_to_adopt
from bot.dashboard.starting.first_steps import Candidates, add_buttons, find_first_steps, offer_plan_files
from bot.dashboard.starting.preflight import list_base_test_notices
from bot.dashboard.starting.typed_plan import may_type_plan
from bot.dashboard.translation import message
from bot.features.oversight.awareness.need_texts import describe_entry
from bot.features.oversight.awareness.needs import Entry, NeedKind, collect_needs, list_advice, select_brief_entries
from bot.features.oversight.awareness.next_step.finder import StepFinder
from bot.features.oversight.awareness.ranking import list_signals, select_brief_lines
from bot.features.oversight.awareness.signal import BLOCKING_CONCERNS
from bot.orchestrator.say.wording import format_day
from bot.state.feature_tables.attempts import AGENT_RUNS
from bot.state.feature_tables.claims import CLAIMS
from bot.state.model import State


class _CachedHome(TypedDict):
    overview: Overview
    needs: FoundNeeds
    candidates: Candidates


async def show_home(viewer: Viewer, request: Request) -> HomePage:
    parts = request.parts
    compute = partial(_build_home_data, as_json=request.twin)
    cached = await parts.get_shared(PageCache).get_or_compute(("overview", request.twin), viewer, compute)
    needs = await add_viewer_actions(cached["needs"], viewer, parts)
    actions = HomeActions(
        first_steps=await add_buttons(cached["candidates"], viewer),
        plan_files=await offer_plan_files(viewer, parts),
        can_type_plan=await may_type_plan(viewer),
        can_skip_planning=viewer.operates,
        running=await list_running_agents(viewer, parts),
        jobs=await list_job_rows(viewer, parts),
        paused=await list_paused_profiles(viewer, parts),
        base_tests=await list_base_test_notices(viewer, parts),
        today=format_day(parts.now()),
        failures=count_failures(viewer, parts),
        plan_to_adopt=find_plan_to_adopt(viewer, parts),
    )
    overview = cached["overview"]
    return {
        **overview,
        **needs,
        **actions,
        "attention": await offer_controls(overview["attention"], viewer, parts),
        "advice": await offer_controls(overview["advice"], viewer, parts),
        "masters": [await offer_next_step(row, viewer) for row in overview["masters"]],
    }


def _build_home_data(viewer: Viewer, *, as_json: bool) -> _CachedHome:
    """Compute the part of the home page's data that can be cached.

    The plans are computed before the signals: a background refresh can pause between two plans, but not
    during the signals.
    """
    audience = viewer.audience
    plans = [*summarize_plans(viewer, as_json=as_json)]
    all_signals = list_signals(audience, viewer.habits)
    advice = select_brief_lines([signal for signal in all_signals if signal.rule not in BLOCKING_CONCERNS])
    entries = collect_needs(all_signals, audience, viewer.live)
    lines = select_brief_entries([entry for entry in entries if entry.item] + list_advice(all_signals))
    steps = StepFinder(audience, viewer.live)
    overview = Overview(
        attention=[build_entry_row(entry, viewer, more) for entry, more in lines],
        stands_back=_describe_wait(NeedKind.STANDS_BACK, entries, viewer),
        out_of_reach=_describe_wait(NeedKind.OUT_OF_REACH, entries, viewer),
        advice=[build_signal_row(line.signal, viewer, line.more) for line in advice],
        claims=_list_external_agent_claims(viewer),
        plans_to_review=list_plans_to_review((summarized.plan for summarized in plans), entries, steps),
        masters=[build_plan_row(plan, all_signals, steps) for plan in plans],
    )
    return {
        "overview": overview,
        "needs": group_needs(viewer, entries),
        "candidates": find_first_steps(viewer),
    }


def _describe_wait(wait: NeedKind, entries: Sequence[Entry], viewer: Viewer) -> str | None:
    """Return the sentence for the first of ``entries`` whose rule is ``wait``, or None if there is no such entry."""
    audience = viewer.audience
    for entry in entries:
        if entry.rule is wait:
            return describe_entry(entry, audience, language=audience.state.policy.language)
    return None


def _list_external_agent_claims(viewer: Viewer) -> Group[ExternalClaimRow]:
    """List the claims of the agents that work without ``ecos run``, the oldest first."""
    state = viewer.audience.state
    claims = sorted(
        (claim.began, item, claim)
        for item, claim in CLAIMS.of(state).items()
        if claim.holder.agent and claim.expires_at and not _has_running_agent(item, state)
    )
    now = viewer.audience.now or state.recorded_at
    rows = [
        ExternalClaimRow(**build_claim_row(viewer, item, claim), silent_hours=max(0, now - claim.seen) // HOUR)
        for _, item, claim in claims[:MAX_ROWS_PER_GROUP]
    ]
    return Group(rows, len(claims))


def _has_running_agent(item: IssueId, state: State) -> bool:
    return (run := AGENT_RUNS.of(state).get(item)) is not None and run.is_running


PAGES = (Page("/", message("Home"), "home.html", show_home, menu=0),)
