"""Renders a turn: what happens next or what a person must do, and then the labelled commands."""

from copy import replace
from typing import TypedDict

from bot import __version__
from bot.api.rpc.versions import is_newer
from bot.basics.vocabulary import IssueId, Language
from bot.features.agents.runs.consent.texts import explain_request_wait
from bot.features.agents.runs.fault_names import read_fault_names
from bot.features.agents.runs.turn import DAILY_LIMITS, Turn, TurnCause
from bot.features.agents.runs.turns.finder import TurnFinder, find_approval_subject
from bot.features.plans.drafts.table import OPEN_DRAFTS, list_open_drafts
from bot.features.pulls.merging.observed.dropped_work import can_drop_take_out, list_dropped_issues
from bot.features.pulls.merging.testing.job_wait_texts import explain_untaken_job
from bot.orchestrator.say.audience import Audience
from bot.record.draft import DraftPurpose
from bot.record.previews import COPY_PROFILE
from bot.record.reverts import REVERT_PROFILE
from bot.state.feature_tables.attempts import find_last_set_up_fault
from bot.state.feature_tables.pull_tests import is_run_with_token
from bot.state.feature_tables.repairs import is_persons_pull
from bot.state.model import State
from bot.text.templates import Markdown, MessageTemplates
from bot.work.plan import compute_progress
from bot.work.reasons import STATUS_BY_REASON, ReasonKind, WorkStatus
from bot.work.repairs import has_revert_failed
from bot.work.stops import find_stopped_plan
from bot.work.suggestions import list_model_links
from bot.work.texts import render_reasons
from bot.work.unlinking import list_unlink_commands

TEXTS = MessageTemplates(__file__)
_CAUSES_FOR_MACHINE_OWNER = (
    TurnCause.STANDS_BACK,
    TurnCause.NO_RUNNER,
    TurnCause.NO_SCRIPT,
    TurnCause.OTHER_PROFILE,
    TurnCause.UNSEEN_SOURCE,
    TurnCause.DISK,
    TurnCause.PAUSED,
    TurnCause.LASTING_FAULT,
    TurnCause.RETIRED_OLD_RUNNER,
    TurnCause.PASSED_OVER,
    TurnCause.HIDDEN_RIGHTS,
    *DAILY_LIMITS,
)
"""The causes that nothing on GitHub can remove."""
_CAUSES_OF_START = (TurnCause.QUEUED, TurnCause.SLOTS_PER_REPOSITORY)
_CAUSES_AFTER_FAULT = (TurnCause.BASE, TurnCause.BACKOFF, TurnCause.LASTING_FAULT)


def render_turn(turn: Turn, audience: Audience, language: Language) -> Markdown:
    """Render the cause of ``turn``, with its remedy if it needs a person. The text names the item."""
    if turn.refused_version is not None:
        return _render_refused_runner(turn.item, turn.refused_version, audience, language)
    work = audience.work
    reasons = work.explain_status(turn.item).reasons
    if turn.cause is TurnCause.HELD and turn.item == turn.pull and (plan_hold := work.find_plan_hold(turn.item)):
        reasons = (plan_hold,)  # The status of a person's pull request does not say why its repair waits.
    is_plan = any(reason.why in (ReasonKind.MASTER, ReasonKind.OPEN_PARTS) for reason in reasons)
    is_plan_held = turn.cause is TurnCause.HELD and is_plan and work.find_hold_for_parts(turn.item) is not None
    if is_plan_held:  # That it is a plan and has open parts stops no agent.
        reasons = tuple(reason for reason in reasons if STATUS_BY_REASON[reason.why] is WorkStatus.ON_HOLD)
    named_item = _find_item_for_command(turn, audience)
    is_dropped_work = turn.cause is TurnCause.DROPPED_WORK
    fault = find_last_set_up_fault(turn.item.repo, audience.state) if turn.cause in _CAUSES_AFTER_FAULT else None
    text = TEXTS[language].turn(
        cause=turn.cause.value,
        item=audience.render_item_link(turn.item) + audience.render_title(turn.item),
        name=str(audience.render_short_name(named_item)),
        repository=str(audience.state.repositories[turn.item.repo].snapshot.name),
        pull=audience.render_item_link(turn.pull) if turn.pull else "",
        unlinks=list_unlink_commands([turn.item], work, audience.render_short_name),
        profile=turn.profile,
        has_revert_failed=has_revert_failed(turn.item, audience.state),
        is_plan_dropped=[reason.why for reason in reasons] == [ReasonKind.PARENT_DROPPED],
        is_plan_held=is_plan_held,
        is_built_in=turn.profile in (COPY_PROFILE, REVERT_PROFILE),
        has_token=is_run_with_token(turn.profile, audience.state),
        request_wait=explain_request_wait(turn.item, turn.wait, audience, language) if turn.wait else "",
        job_wait=(turn.pull and explain_untaken_job(turn.pull, audience, language)) or "",
        is_at_pull=turn.item == turn.pull or is_persons_pull(turn.item, audience.state),
        is_all_dropped=turn.cause is TurnCause.NOT_CLOSED and _is_all_work_dropped(turn.item, audience),
        has_model_links=bool(list_model_links(turn.item, work)),
        is_draft=turn.pull is not None
        and is_persons_pull(turn.pull, audience.state)
        and audience.state.items[turn.pull].draft,
        label=audience.state.policy.agent_rules.runner_label or "",
        reasons=render_reasons(reasons, audience.render_item_link, language, audience.words),
        unmerged=Markdown(", ").join(map(audience.render_item_link, _list_unmerged_blockers(turn, audience))),
        draft=_find_proposed_split(turn.item, audience.state) if turn.cause is TurnCause.PROPOSAL else "",
        in_thread=audience.where is not None,
        can_drop=bool(is_dropped_work and turn.pull and can_drop_take_out(named_item, turn.pull, audience.state)),
        is_sandbox=audience.state.is_sandbox,
        **read_fault_names(fault, audience),
    )
    return leave_to_machine_owner(text, audience, language) if turn.cause in _CAUSES_FOR_MACHINE_OWNER else text


def _render_refused_runner(item: IssueId, version: str, audience: Audience, language: Language) -> Markdown:
    text = TEXTS[language].refused_runner(
        item=audience.render_item_link(item) + audience.render_title(item),
        version=version,
        bot_version=__version__,
        is_newer=is_newer(version, __version__),
    )
    return leave_to_machine_owner(text, audience, language)


def _find_proposed_split(plan: IssueId, state: State) -> str:
    """Return the id of the draft of issues that awaits approval in ``plan``."""
    drafts = list_open_drafts(plan, state, DraftPurpose.SPLIT)
    return next((draft for draft in drafts if OPEN_DRAFTS.of(state)[draft].body), "DRAFT")


def _list_unmerged_blockers(turn: Turn, audience: Audience) -> list[IssueId]:
    """List the open blockers of an issue that an agent may begin anyway, with one pull request per repository."""
    if turn.cause not in _CAUSES_OF_START or turn.pull:
        return []
    reasons = audience.work.explain_status(turn.item).reasons
    blockers = (
        item for reason in reasons if reason.why in (ReasonKind.WAITS, ReasonKind.ORDER) for item in reason.items
    )
    return [*dict.fromkeys(blockers)]


def _is_all_work_dropped(plan: IssueId, audience: Audience) -> bool:
    progress = compute_progress(plan, audience.work)
    return bool(progress.pieces) and not progress.has_work


def leave_to_machine_owner(text: Markdown, audience: Audience, language: Language) -> Markdown:
    """Return ``text``, whose remedy needs a terminal. The readers of a thread are told that this is not their step."""
    return TEXTS[language].for_machine_owner(text=text) if audience.where else text


def _find_item_for_command(turn: Turn, audience: Audience) -> IssueId:
    """Return the item that the remedy's command names: a plan, a dropped issue, or the turn's own."""
    if turn.cause is TurnCause.STOPPED:
        return find_stopped_plan(turn.item, audience.work) or turn.item
    if turn.cause is TurnCause.WORKFLOWS:
        return find_approval_subject(turn.item, audience.work)
    if turn.cause is TurnCause.DROPPED_WORK and turn.pull:
        dropped = list_dropped_issues(turn.pull, audience.state)
        return next(filter(audience.can_see_item, dropped), turn.item)
    return turn.item


def render_turn_with_mover(turn: Turn, audience: Audience, language: Language) -> Markdown:
    """Render ``turn`` after a few words that say whose it is."""
    text = render_turn(turn, audience, language)
    return TEXTS[language].with_mover(mover=turn.mover.value, text=text)


class TurnDescription(TypedDict):
    who: str
    cause: str
    words: str


def describe_turn(item: IssueId, finder: TurnFinder, audience: Audience, language: Language) -> TurnDescription | None:
    """Describe the turn at ``item`` for a place that shows its title and its status already.

    The result is None if agents were not asked to do the item, or it only waits for other work.
    """
    turn = finder.find_turn(item) if item in finder.asked_work else None
    if turn is None or turn.cause is TurnCause.BLOCKED:
        return None
    words = render_turn_with_mover(turn, replace(audience, words=lambda _: None), language)
    return TurnDescription(who=turn.mover.value, cause=turn.cause.value, words=str(words))
