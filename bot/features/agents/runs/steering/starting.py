"""Carries out ``/ecos run``, which records the same requests as the dashboard's button Run.

A request stands in for the label that runners need. It approves no outsider's text, and names no profile.
The command also allows what other people have asked for at the item, which may be a pull request.
"""

from bot.basics.record import replace
from bot.basics.vocabulary import IssueId, Permission, RepoId
from bot.commands.arguments import ArgumentSlot
from bot.features.agents.runs.bookings.limits import is_base_failing
from bot.features.agents.runs.requests import RunRequested
from bot.features.agents.runs.steering.commands import RunCommand, list_targets_of_person
from bot.features.agents.runs.steering.refusals import RefusalReason, RunChoiceRefused, SteeringRefused
from bot.features.agents.split.rights import fetch_write_rights
from bot.features.agents.split.run_choice import RunOptions, choose_run, read_run_options
from bot.features.agents.split_drafts.texts import SplitMistake
from bot.features.plans.drafts.table import list_open_drafts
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
from bot.record.detail import FeatureDetail
from bot.record.draft import DraftPurpose
from bot.record.kind import kind
from bot.record.message import MistakeKind, MistakeNoted
from bot.record.observed import LateCommandSkipReason
from bot.record.snapshots import Actor
from bot.state.feature_tables.claims import find_closing_items
from bot.state.feature_tables.consent import find_request_wait
from bot.state.feature_tables.run_requests import RUN_REQUESTS, RunRequest
from bot.state.keys import make_item_key
from bot.state.model import State
from bot.work.manual_steps import is_manual_step
from bot.work.reasons import WorkStatus
from bot.work.runnable import is_plan, list_issues_to_request, list_issues_to_run
from bot.work.status import WorkModel, build_work_for_readers, can_work_go_on
from bot.work.stops import find_stopped_plan, has_own_stop


@kind("start-listed")
class StartListed(FeatureDetail):
    """What a person's new ``/ecos run`` for ``item`` would start. Finding that takes the whole state."""

    item: IssueId
    issues: tuple[IssueId, ...] = ()
    """The issues to request."""
    refusal: SteeringRefused | None = None
    run_options: RunOptions | None = None
    """None unless ``item`` is a plan."""
    writable: tuple[RepoId, ...] = ()
    """The repositories of a plan's issues in which the person may write."""
    despite_base: bool = False
    """Whether the base branch of a single issue fails, so that the issue may be its fix."""
    parts: tuple[IssueId, ...] = ()
    """The open issues of a plan. The person allows work on them too."""
    has_waiting_request: bool = False
    """Whether another person's request waits at ``item`` or at its work, so that allowing it is reason enough."""


def list_start(item: IssueId, state: State) -> StartListed:
    """Return what a start of ``item`` does, as far as the readers of its repository can see its issues."""
    work = build_work_for_readers(state, item.repo)
    if item not in state.items:  # The comment has overtaken the webhook of its issue.
        return StartListed(item, (item,))
    if refusal := _find_refusal(item, work):
        return StartListed(item, refusal=refusal)
    if is_plan(item, work):
        return StartListed(item, tuple(list_issues_to_request(item, work)), run_options=read_run_options(item, state))
    return StartListed(item, (item,), despite_base=is_base_failing(item.repo, state))


def _find_refusal(item: IssueId, work: WorkModel) -> SteeringRefused | None:
    """Return why no runner would take ``item`` or its issues, or why none should yet."""
    state = work.state
    if stopped := item if has_own_stop(item, state) else find_stopped_plan(item, work):
        return SteeringRefused(stopped, RefusalReason.STOPPED)
    if is_plan(item, work) and (work.find_hold_for_parts(item) or work.find_plan_hold(item)):
        return SteeringRefused(item, RefusalReason.TAKEN)
    if is_plan(item, work) and list_issues_to_run(item, work):
        return None
    if any(list_open_drafts(item, state, DraftPurpose.SPLIT)):
        return SteeringRefused(item, RefusalReason.PROPOSAL)
    if is_plan(item, work):
        return SteeringRefused(item, RefusalReason.UNSPLIT)
    if is_manual_step(item, state):
        return SteeringRefused(item, RefusalReason.MANUAL_STEP)
    is_free = work.get_status(item) in (WorkStatus.READY, WorkStatus.BLOCKED)
    return None if is_free else SteeringRefused(item, RefusalReason.TAKEN)


def _add_work_to_allow(start: StartListed, state: State) -> StartListed:
    item = start.item
    if item not in state.items:
        return start
    parts = tuple(
        issue for issue in list_issues_to_run(item, build_work_for_readers(state, item.repo)) if issue != item
    )
    pulls = (pull for issue in (item, *parts) for pull in find_closing_items(issue, state))
    is_waiting = any(find_request_wait(other, state) for other in (item, *parts, *pulls))
    return replace(start, parts=parts, has_waiting_request=is_waiting)


async def _gather_starts(asked: GatherRequest, asking: GatherSources) -> GatheredDetails:
    """List what each ``/ecos run`` of a comment would start, with its writer's rights. Raises Outage."""
    starts = []
    for item in await list_targets_of_person(RunCommand, asked, asking):
        start = _add_work_to_allow(list_start(item, asked.state), asked.state)
        if start.run_options:
            writable = (await fetch_write_rights([*start.run_options.repos], asked, asking)).writable
            start = replace(start, writable=writable)
        asked.wanted.update(map(make_item_key, start.issues))
        starts.append(start)
    return tuple(starts), ()


def _handle_run(command: RunCommand, speaker: Speaker, situation: Situation) -> CommandAnswer:
    item = resolve_command_item(command.target, ArgumentSlot.TARGET, command, speaker, situation)
    if isinstance(item, MistakeNoted):
        return CommandAnswer(item)
    if not get_speaker_right(item.repo, speaker, situation).is_at_least(Permission.WRITE):
        return CommandAnswer(MistakeNoted(MistakeKind.NOT_PERMITTED_THERE, None, "run", "write"))
    starts = situation.observed.details.get_all(StartListed)
    start = next((start for start in starts if start.item == item), None)
    if not can_work_go_on(item, situation.known):
        answer = CommandAnswer(SteeringRefused(item, RefusalReason.NO_OPEN_ISSUE))
    elif start is None:
        answer = CommandAnswer(SteeringRefused(item, RefusalReason.NO_NEW_COMMENT))
    else:
        answer = decide_start(start, speaker.person, situation.known, together=command.together)
    if start is None:
        return answer
    consents = tuple(speaker.give_consent(allowed) for allowed in (item, *start.parts))
    is_only_consent = start.has_waiting_request and command.together is None and answer.message is not None
    return CommandAnswer(None, consents) if is_only_consent else replace(answer, facts=(*answer.facts, *consents))


def decide_start(start: StartListed, person: Actor, state: State, *, together: bool | None) -> CommandAnswer:
    """Request all issues of ``start`` and record how a plan runs, or refuse and do neither."""
    if start.refusal:
        return CommandAnswer(start.refusal)
    request = RunRequest(person, despite_base=start.despite_base)
    earlier = RUN_REQUESTS.of(state)
    # Where the operator has named a profile, that stays.
    issues = [issue for issue in start.issues if not (issue in earlier and earlier[issue].profile)]
    requests = tuple(RunRequested(issue, request) for issue in issues)
    if start.run_options is None:
        if together is not None:
            return CommandAnswer(SteeringRefused(start.item, RefusalReason.NO_PLAN))
        return CommandAnswer(None, requests)
    if any(issue.repo not in start.writable for issue in issues):
        return CommandAnswer(SteeringRefused(start.item, RefusalReason.NO_RIGHT))
    choice = choose_run(start.item, start.run_options, state, together=together, by=person, writable=start.writable)
    if isinstance(choice, SplitMistake):
        return CommandAnswer(RunChoiceRefused(choice))
    return CommandAnswer(None, (choice, *requests) if choice else requests)


def _describe_subject(command: RunCommand) -> CommandSubject:
    """Say that a late ``/ecos run`` does nothing if its item has changed, or a later one has chosen the opposite."""
    return CommandSubject(
        (command.target,),
        (LateCommandSkipReason.CLOSED, LateCommandSkipReason.EDITED),
        matter="" if command.together is None else "together",
        undoes=command.together is False,
    )


COMMAND_HANDLER = CommandHandler(
    RunCommand,
    _handle_run,
    elsewhere=lambda command, *place: find_other_repository(command.target, *place),
    subject=_describe_subject,
)
NEEDS = DecisionNeeds(lambda *_: (), ask=_gather_starts)
