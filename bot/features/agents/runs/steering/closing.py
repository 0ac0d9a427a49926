"""Carries out ``/ecos close``, which closes only what the terminal and the dashboard offer to close."""

from bot.basics.vocabulary import IssueId, Permission
from bot.commands.arguments import ArgumentSlot
from bot.features.agents.claims.holds.confirmation import CloseUnchanged
from bot.features.agents.runs.steering.commands import CloseCommand, list_targets_of_person
from bot.features.agents.runs.steering.refusals import RefusalReason, SteeringRefused
from bot.features.pulls.merging.progress.summary import summarize_merge
from bot.features.pulls.merging.request.plan_closing import CloseMergedPlan
from bot.orchestrator.inputs.command_answer import (
    CommandAnswer,
    CommandHandler,
    CommandSubject,
    Speaker,
    find_other_repository,
    get_speaker_right,
    resolve_command_item,
)
from bot.orchestrator.inputs.decision_needs import DecisionNeeds, GatheredDetails, GatherRequest, GatherSources
from bot.orchestrator.inputs.situation import Situation
from bot.orchestrator.say.audience import Audience
from bot.record.detail import FeatureDetail
from bot.record.kind import kind
from bot.record.message import MistakeKind, MistakeNoted
from bot.record.observed import LateCommandSkipReason
from bot.state.feature_tables.holds import find_unconfirmed_no_change
from bot.work.status import is_open_issue_in_served_repo


@kind("closing-checked")
class ClosingChecked(FeatureDetail):
    """Whether the ``item`` of a person's new ``/ecos close`` is a merged plan. Finding that takes the whole state."""

    item: IssueId
    refusal: RefusalReason | None


def _find_refusal(plan: IssueId, asked: GatherRequest) -> RefusalReason | None:
    state = asked.state
    if plan not in state.items:
        return RefusalReason.NOT_MERGED
    readers = Audience(state, lambda _: None, "", state.repositories[plan.repo].snapshot, asked.now)
    summary = summarize_merge(plan, readers)
    if summary is None or not summary.can_close:
        return RefusalReason.NOT_MERGED
    return RefusalReason.OPEN_WORK if summary.still_open else None


async def _gather_closings(asked: GatherRequest, asking: GatherSources) -> GatheredDetails:
    items = await list_targets_of_person(CloseCommand, asked, asking)
    return tuple(ClosingChecked(item, _find_refusal(item, asked)) for item in items), ()


def _handle_close(command: CloseCommand, speaker: Speaker, situation: Situation) -> CommandAnswer:
    item = resolve_command_item(command.target, ArgumentSlot.TARGET, command, speaker, situation)
    if isinstance(item, MistakeNoted):
        return CommandAnswer(item)
    if not get_speaker_right(item.repo, speaker, situation).is_at_least(Permission.WRITE):
        return CommandAnswer(MistakeNoted(MistakeKind.NOT_PERMITTED_THERE, None, "close", "write"))
    if not is_open_issue_in_served_repo(item, situation.known):
        return CommandAnswer(SteeringRefused(item, RefusalReason.NO_OPEN_ISSUE))
    checks = situation.observed.details.get_all(ClosingChecked)
    checked = next((checked for checked in checks if checked.item == item), None)
    if checked is None:
        return CommandAnswer(SteeringRefused(item, RefusalReason.NO_NEW_COMMENT))
    question = find_unconfirmed_no_change(item, situation.known)
    if question and not speaker.is_late_and_written_before(question.at):
        return CommandAnswer(None, actions=(CloseUnchanged(item, question.text),))
    if checked.refusal:
        return CommandAnswer(SteeringRefused(item, checked.refusal))
    return CommandAnswer(None, actions=(CloseMergedPlan(item),))


COMMAND_HANDLER = CommandHandler(
    CloseCommand,
    _handle_close,
    elsewhere=lambda command, *place: find_other_repository(command.target, *place),
    subject=lambda command: CommandSubject((command.target,), (LateCommandSkipReason.REOPENED,)),
)
NEEDS = DecisionNeeds(lambda *_: (), ask=_gather_closings)
