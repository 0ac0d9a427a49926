"""Carries out a person's feedback to close a merged plan, for the terminal and the dashboard."""

from contextlib import suppress

from bot.api.caller import Caller
from bot.api.calls import Calls
from bot.basics.errors import Outage, UserMistake
from bot.basics.vocabulary import IssueId, ItemState, Language
from bot.features.pulls.merging.progress.summary import summarize_merge
from bot.features.pulls.merging.request.arguments import ClosePlan
from bot.features.pulls.merging.request.plan_closing import PlanClosingCalled
from bot.features.pulls.merging.texts import TEXTS
from bot.features.pulls.merging.tools.service import make_audience
from bot.orchestrator.inputs.command_answer import DASHBOARD_OPERATOR
from bot.orchestrator.say.audience import Audience
from bot.record.action import make_action_id
from bot.record.snapshots import Actor
from bot.state.feature_tables.standing_back import require_not_standing_back
from bot.state.model import State
from bot.system.tasks import wait_for

CLOSING_TIMEOUT_SECONDS = 20.0
READ_TIMEOUT_SECONDS = 12.0
"""A little more than the time between two polls of an active repository."""


async def close_plan_for_terminal(calls: Calls, caller: Caller, arguments: ClosePlan) -> bool:
    return await close_plan(
        calls,
        DASHBOARD_OPERATOR,
        caller.resolve_item(arguments.item),
        make_audience(caller),
        shown_open_count=arguments.shown_open_count,
        language=Language.ENGLISH,
    )


async def close_plan(
    calls: Calls, person: Actor, plan: IssueId, audience: Audience, *, shown_open_count: int, language: Language
) -> bool:
    """Close ``plan`` on GitHub, and return whether it was open.

    Raises UserMistake if more is open in it than ``person`` was shown, and Outage.
    """
    require_not_standing_back(calls.replica.state)
    if not audience.is_open(plan):
        return False
    summary = summarize_merge(plan, audience)
    if summary is None or not summary.can_close or len(summary.still_open) > shown_open_count:
        raise UserMistake(str(TEXTS[language].closing_outdated()))
    try:
        cause = await wait_for(_submit_and_write(calls, person, plan), CLOSING_TIMEOUT_SECONDS)
    except TimeoutError:
        raise Outage("the plan is not closed yet: ecos does that once GitHub answers") from None
    if any(isinstance(outcome, str) for outcome in calls.list_outcomes(cause)):
        raise UserMistake(str(TEXTS[language].closing_refused()))
    # Until ecos has read the change, the next page would say that the plan can be closed.
    replica = calls.replica
    with suppress(TimeoutError):
        read = replica.wait_until(lambda: not _is_open(plan, replica.state))
        await wait_for(read, READ_TIMEOUT_SECONDS)
    return True


def _is_open(plan: IssueId, state: State) -> bool:
    return plan in state.items and state.items[plan].state is ItemState.OPEN


async def _submit_and_write(calls: Calls, person: Actor, plan: IssueId) -> str:
    """Log the call, wait until its write has ended, and return its cause."""
    cause, _ = await calls.submit_and_await_decision(PlanClosingCalled(plan, person))
    action_id = make_action_id(cause, 0)
    await calls.replica.wait_until(lambda: action_id not in calls.replica.state.outbox)
    return cause
