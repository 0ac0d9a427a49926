"""Lists and begins a revert for the terminal, and says how far it is. Its handlers raise UserMistake and Outage."""

from bot.api.caller import Caller
from bot.api.calls import Calls
from bot.basics.errors import UserMistake
from bot.basics.vocabulary import Language
from bot.features.agents.reverts.facts import REVERT_PLANS, RevertConfirmed, RevertList, RevertStage
from bot.features.agents.reverts.listing import fetch_revert_list
from bot.features.agents.reverts.texts import describe_effects, describe_steps
from bot.features.agents.reverts.tools.arguments import (
    FollowRevert,
    ListRevert,
    RequestRevert,
    RevertPreview,
    RevertProgress,
)
from bot.orchestrator.inputs.command_answer import DASHBOARD_OPERATOR
from bot.orchestrator.say.audience import Audience
from bot.state.views import get_issue_ref
from bot.text.advice import indent_commands


async def list_revert(caller: Caller, params: ListRevert) -> RevertPreview:
    state = caller.state
    listed = await _fetch_list(caller, params.item)
    audience = _build_audience(caller)
    return RevertPreview(
        item=str(get_issue_ref(state, listed.item)),
        version=listed.digest,
        pull_requests=tuple(str(get_issue_ref(state, pull)) for pull in listed.list_pulls()),
        issues=tuple(str(get_issue_ref(state, issue)) for issue in listed.list_issues()),
        steps=tuple(map(str, describe_steps(listed, audience, Language.ENGLISH))),
        sentences=tuple(map(str, describe_effects(listed, audience, Language.ENGLISH))),
    )


async def request_revert(calls: Calls, caller: Caller, params: RequestRevert) -> RevertProgress:
    listed = await _fetch_list(caller, params.item)
    if listed.digest != params.version:
        raise UserMistake("nothing was reverted, since the work has changed after its list was made: ask again")
    await calls.submit_and_await_decision(RevertConfirmed(listed.item, DASHBOARD_OPERATOR, listed))
    return RevertProgress(stage=RevertStage.OPENING.value, plan=None)


async def follow_revert(caller: Caller, params: FollowRevert) -> RevertProgress:
    state = caller.state
    revert = REVERT_PLANS.of(state).get(caller.resolve_item(params.item))
    if revert is None:
        raise UserMistake(f"{params.item} has no revert of its own: `ecos revert '{params.item}'` says what is left")
    plan = str(get_issue_ref(state, revert.master)) if revert.master else None
    return RevertProgress(stage=revert.stage.value, plan=plan)


async def _fetch_list(caller: Caller, name: str) -> RevertList:
    state = caller.state
    item = caller.resolve_item(name)
    listed = await fetch_revert_list(item, state, caller.ports.github.send, state.repositories.__contains__)
    if listed.refusal:
        raise UserMistake(
            indent_commands("\n".join(describe_effects(listed, _build_audience(caller), Language.ENGLISH)))
        )
    return listed


def _build_audience(caller: Caller) -> Audience:
    ports = caller.ports
    return Audience(caller.state, ports.history.get_text, ports.pages, None, ports.now())
