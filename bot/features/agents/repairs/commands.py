"""Defines the command ``/ecos repair``, which asks an agent to work on a pull request.

On an agent's pull request, it is for changes that no failed check and no review asks for. On a person's, nothing else
starts an agent.
"""

from collections.abc import Iterator
from itertools import count

from bot.basics.record import replace
from bot.basics.vocabulary import IssueId, Permission
from bot.commands.arguments import ArgumentParser, ArgumentSlot
from bot.commands.canonical import format_feedback_argument, format_reference
from bot.commands.canonical import format_item_argument as item_words
from bot.commands.command import Command, CommandText
from bot.commands.command_spec import CommandGroup, CommandSpec
from bot.features.agents.claims.of_repairs.facts import RepairNoted
from bot.features.agents.repairs.admission import (
    admit_request,
    build_feedback_reply,
    end_waits,
    list_request_read_keys,
)
from bot.features.agents.repairs.messages import (
    RepairRefused,
    ScriptRunsAgain,
    list_candidate_pulls,
)
from bot.features.agents.repairs.persons_pulls import (
    PushObstacle,
    PushRefused,
    find_request_obstacle,
    gather_sighting,
)
from bot.features.agents.repairs.plan_feedback import (
    FEEDBACK_KEY_PREFIX,
    PlanFeedbackRefused,
    PlanTakesFeedback,
    admit_plan_feedback,
)
from bot.features.agents.repairs.script_reruns import (
    RevertGivenToAgents,
    can_give_revert_to_agents,
    can_rerun_script,
    rerun_script,
)
from bot.orchestrator.inputs import name_lookup
from bot.orchestrator.inputs.command_answer import (
    CommandAnswer,
    CommandHandler,
    CommandSubject,
    Speaker,
    build_claim_holder,
    find_other_repository,
    get_speaker_right,
    resolve_command_item,
)
from bot.orchestrator.inputs.correction import compute_command_digest
from bot.orchestrator.inputs.decision_needs import DecisionNeeds, GatheredDetails, GatherRequest, GatherSources
from bot.orchestrator.inputs.situation import Situation
from bot.record.detail import FeatureDetail
from bot.record.inbound import DashboardCommandSubmitted, TerminalCommandSubmitted
from bot.record.kind import Fact, kind
from bot.record.link import Origin
from bot.record.message import LateCommandSkipped, MistakeKind, MistakeNoted
from bot.record.observed import LateCommandSkipReason
from bot.record.snapshots import Actor
from bot.record.text import Place, Span, make_salted_text
from bot.state.feature_tables.agents import find_agent_by_bot_login
from bot.state.feature_tables.attempts import AGENT_RUNS
from bot.state.feature_tables.claims import ClaimHolder
from bot.state.feature_tables.consent import RequestKind, RequestNoted, WorkRequest
from bot.state.feature_tables.plan_feedback import PlanFeedback, PlanFeedbackNoted, PlanFeedbackStage
from bot.state.feature_tables.repair_causes import find_issue_for_repair, takes_feedback
from bot.state.feature_tables.repairs import (
    RepairInstruction,
    RepairReason,
    RepairState,
    Request,
    get_repair_state,
    is_persons_pull,
)
from bot.state.feature_tables.run_requests import find_script
from bot.state.feature_tables.shared_runs import find_joined_pull
from bot.state.feature_tables.standing_back import is_standing_back
from bot.state.keys import make_item_key
from bot.state.model import State
from bot.text.mentions import ItemMention
from bot.work.graph import find_reachable
from bot.work.plan_feedback import takes_plan_feedback
from bot.work.repairs import takes_early_feedback
from bot.work.status import build_work_for_readers

MAX_PLAN_FEEDBACK_PER_PULL = 20
"""The number of earlier repair requests with instructions (wishes) that are kept for one pull request."""
ASKED_KEY_PREFIX = "asked:"
"""Begins the key of a request that this command has made."""


class Repair(Command):
    """The command ``/ecos repair``, which asks an agent to work on a pull request."""

    target: ItemMention | None = None
    wish: CommandText | None = None
    """The instructions for the agent in the command's own line, if any."""


@kind("wish-typed")
class PlanFeedbackTyped(FeatureDetail):
    """The instructions for a repair that were typed in ``ecos repair ITEM TEXT`` or on the dashboard.

    They are stored as a text of their own, since no comment contains them.
    """

    words: Span


def _parse_repair_arguments(filling: ArgumentParser) -> Repair:
    """Parse the arguments of ``/ecos repair`` into the item and the instructions.

    Only the first word can name the item. A reference further on is part of the instructions.
    """
    filling.parse_optional_target()
    return Repair(filling.filled.target, filling.consume_rest_of_line())


COMMAND_SPEC = CommandSpec(
    value=Repair,
    group=CommandGroup.WORK,
    permission=Permission.TRIAGE,
    acting=True,
    slots=(ArgumentSlot.TARGET,),
    build=lambda _: Repair(),
    read=_parse_repair_arguments,
    open_remark=lambda command: (command.target, command.wish),
    words=lambda command: (*item_words(command.target), *format_feedback_argument(command.wish)),
    usage="/ecos repair [<item>] [<words>]",
    examples=("/ecos repair", "/ecos repair acme/api#30", "/ecos repair acme/api#30 round half to even"),
)


def _choose_pull(item: IssueId, state: State) -> IssueId | None:
    """Return the pull request that a request for ``item`` is about. Among several of people, it guesses none."""
    candidates = list_candidate_pulls(item, state)
    if of_agents := [pull for pull in candidates if takes_feedback(pull, state)]:
        return of_agents[0]
    of_people = [pull for pull in candidates if is_persons_pull(pull, state)]
    return of_people[0] if len(of_people) == 1 else None


def _handle_repair(command: Repair, speaker: Speaker, situation: Situation) -> CommandAnswer:
    """Check who asks, and choose what the command means for its item: a repair, feedback or a script's rerun."""
    state = situation.known
    item = resolve_command_item(command.target, ArgumentSlot.TARGET, command, speaker, situation)
    if isinstance(item, MistakeNoted):
        return CommandAnswer(item)
    right = get_speaker_right(item.repo, speaker, situation)
    if not right.is_at_least(Permission.TRIAGE):
        return CommandAnswer(MistakeNoted(MistakeKind.NOT_PERMITTED_THERE, None, "repair", "triage"))
    by_agent = find_agent_by_bot_login(speaker.provenance.login, state) is not None
    if PlanTakesFeedback(item) in situation.observed.details and not by_agent:
        return _handle_feedback_for_plan(command, item, speaker, situation)
    pull = _choose_pull(item, state)
    revert = find_issue_for_repair(pull, state) if pull else item
    if revert and can_give_revert_to_agents(revert, state) and not by_agent:
        return _give_revert_to_agents(command, revert, speaker, situation)
    if pull is None:
        if can_rerun_script(item, state) and not by_agent:
            rerun = rerun_script(item, speaker.provenance.login, state, situation.now)
            return CommandAnswer(_announce_script(item, speaker, state), (rerun,))
        if takes_early_feedback(item, state) and not by_agent:
            return _handle_early_feedback(command, item, speaker, situation)
        return CommandAnswer(RepairRefused(item))
    if is_persons_pull(pull, state):
        is_edit = any(text.incoming.edited for text in situation.heard if text.incoming.origin == speaker.origin)
        if obstacle := find_request_obstacle(pull, right, situation, by_agent=by_agent, is_edit=is_edit):
            return _refuse_push(pull, obstacle, state)
        if speaker.was_answered:  # It may have had its one repair before a restore.
            return CommandAnswer(None)
    return _record_request(command, item, pull, speaker, situation, by_agent=by_agent)


def _record_request(
    command: Repair, item: IssueId, pull: IssueId, speaker: Speaker, situation: Situation, *, by_agent: bool
) -> CommandAnswer:
    """Record a request to repair ``pull``, which the command has named as ``item``."""
    state = situation.known
    origin = speaker.origin
    is_read_in_thread = origin is not None and origin.item == item == pull
    feedback = _find_plan_feedback(command, speaker, situation, is_read_in_thread=is_read_in_thread)
    repair = get_repair_state(pull, state)
    named_issue = item if find_joined_pull(item, state) == pull else None
    request = Request(
        _choose_request_key(repair, situation.cause),
        situation.now,
        written=speaker.at,
        wish=feedback,
        by_agent=by_agent,
        issue=named_issue,
        login=speaker.provenance.login,
        by=speaker.person,
        text=speaker.text if is_read_in_thread else None,
        thread=origin.item if origin else None,
        comment=origin.comment if origin else None,
        address_digest=digest_address(command.target, origin) if origin else "",
        allows_push=is_persons_pull(pull, state),
    )
    with_plan_feedback = [
        earlier for earlier in repair.requests if earlier.wish and not earlier.key.startswith(FEEDBACK_KEY_PREFIX)
    ][-MAX_PLAN_FEEDBACK_PER_PULL:]
    with_comments = [earlier for earlier in repair.requests if earlier.text][-MAX_PLAN_FEEDBACK_PER_PULL:]
    kept_requests = (
        earlier
        for earlier in repair.requests
        if earlier.flaw is not RepairReason.ASKED
        or earlier.key.startswith(FEEDBACK_KEY_PREFIX)
        or earlier in with_comments
        or (earlier in with_plan_feedback if earlier.wish else earlier.issue != named_issue)
    )
    repair = replace(repair, requests=(*kept_requests, request), refused_head="")
    if by_agent:
        return CommandAnswer(None, (RepairNoted(pull, repair),))
    readers = speaker.repository.id if speaker.repository else None
    answer = admit_request(pull, repair, situation, login=speaker.provenance.login, readers=readers)
    issue = named_issue or find_issue_for_repair(pull, state)
    return replace(answer, message=answer.message or _announce_script(issue, speaker, state))


def _handle_repair_with_consent(command: Repair, speaker: Speaker, situation: Situation) -> CommandAnswer:
    """Record a request to repair. With it, a person also allows the text and the commits that its agent gets."""
    answer = _handle_repair(command, speaker, situation)
    state = situation.known
    item = resolve_command_item(command.target, ArgumentSlot.TARGET, command, speaker, situation)
    is_refused = answer.failed or (answer.message is not None and answer.message.failed)
    if isinstance(item, MistakeNoted) or is_refused or find_agent_by_bot_login(speaker.provenance.login, state):
        return answer
    pull = _choose_pull(item, state)
    facts: list[Fact] = [speaker.give_consent(pull or item)]
    if pull is None:  # Only a pull request keeps who has asked for its repair.
        facts.append(RequestNoted(item, WorkRequest(RequestKind.FEEDBACK, speaker.person, speaker.at, item)))
    return replace(answer, facts=(*answer.facts, *facts))


def _give_revert_to_agents(command: Repair, issue: IssueId, speaker: Speaker, situation: Situation) -> CommandAnswer:
    """Take the revert ``issue`` from its script, and then handle the request as one for an agent's issue."""
    login = speaker.provenance.login
    given = RevertGivenToAgents(issue, Actor(speaker.provenance.by, login))
    later = situation.with_facts_applied((given,))
    if _choose_pull(issue, later.known) or _find_plan_feedback(command, speaker, later, is_read_in_thread=False):
        answer = _handle_repair(command, speaker, later)
    else:
        readers = speaker.repository.id if speaker.repository else None
        answer = end_waits(issue, None, later, login=login, readers=readers)
    return replace(answer, facts=(given, *answer.facts)) if answer.facts else answer


def _refuse_push(pull: IssueId, obstacle: PushObstacle, state: State) -> CommandAnswer:
    """Refuse the repair of a person's ``pull``. An obstacle that only GitHub knows of is noted, to end the advice."""
    refusal = PushRefused(pull, obstacle)
    if obstacle not in (PushObstacle.OUTSIDER, PushObstacle.DEFAULT_BRANCH, PushObstacle.PROTECTED_BRANCH):
        return CommandAnswer(refusal)
    repair = replace(get_repair_state(pull, state), refused_head=state.head_commits.get(pull, ""))
    return CommandAnswer(refusal, (RepairNoted(pull, repair),))


def _announce_script(issue: IssueId | None, speaker: Speaker, state: State) -> ScriptRunsAgain | None:
    """Return the reply that a script does ``issue``. In a thread, a reaction confirms the command instead."""
    return ScriptRunsAgain() if issue and speaker.origin is None and find_script(issue, state) else None


def _choose_request_key(repair: RepairState, cause: str) -> str:
    """Return a key that no request of ``repair`` has, since one comment can make several."""
    taken = {request.key for request in repair.requests}
    keys = (f"{ASKED_KEY_PREFIX}{cause}:{position}" for position in count())
    return next(key for key in keys if key not in taken)


def digest_address(target: ItemMention | None, origin: Origin) -> str:
    """Return the name by which feedback for ``target`` is found again once its comment is edited."""
    return compute_command_digest(origin, format_reference(target) if target else "")


def _handle_feedback_for_plan(command: Repair, plan: IssueId, speaker: Speaker, situation: Situation) -> CommandAnswer:
    instruction = _find_plan_feedback(command, speaker, situation, is_read_in_thread=False)
    if instruction is None:
        return CommandAnswer(PlanFeedbackRefused(lacks_words=True))
    if speaker.was_answered:  # The planner got it before a restore.
        return CommandAnswer(None)
    if speaker.origin and is_standing_back(situation.known):  # It would be planned twice.
        return CommandAnswer(LateCommandSkipped(LateCommandSkipReason.STOOD_BACK, "repair"))
    answer = admit_plan_feedback(plan, _build_plan_feedback(instruction, speaker, situation), situation.known)
    is_on_plan = speaker.origin is not None and speaker.origin.item == plan
    return replace(answer, message=None) if answer.facts and is_on_plan else answer


def _build_plan_feedback(instruction: RepairInstruction, speaker: Speaker, situation: Situation) -> PlanFeedback:
    return PlanFeedback(
        key=f"{situation.cause}:{speaker.origin.comment if speaker.origin else 0}:{instruction.words.start}",
        by=Actor(speaker.provenance.by, speaker.provenance.login),
        words=instruction.words,
        at=situation.now,
        written=speaker.at,
    )


def _handle_early_feedback(command: Repair, issue: IssueId, speaker: Speaker, situation: Situation) -> CommandAnswer:
    """Keep feedback on ``issue`` as feedback: its next agent reads it, and it becomes a repair if it comes too late."""
    instruction = _find_plan_feedback(command, speaker, situation, is_read_in_thread=False)
    if instruction is None:
        return CommandAnswer(RepairRefused(issue))
    if speaker.was_answered:  # It was kept before a restore.
        return CommandAnswer(None)
    readers = speaker.repository.id if speaker.repository else None
    reply = build_feedback_reply(issue, situation.known)
    answer = end_waits(issue, reply, situation, login=speaker.provenance.login, readers=readers)
    run = AGENT_RUNS.of(situation.known).get(issue)
    is_typed = situation.observed.details.get(PlanFeedbackTyped) is not None
    if not is_typed and speaker.origin and speaker.origin.item == issue and not (run and run.pull):
        return answer  # The agent reads it in the thread, with any later edit.
    feedback = _build_plan_feedback(instruction, speaker, situation)
    feedback = replace(feedback, stage=PlanFeedbackStage.ANSWERED, recipients=(issue,), pending=(issue,))
    return replace(answer, facts=(PlanFeedbackNoted(issue, feedback.key, feedback), *answer.facts))


def _find_plan_feedback(
    command: Repair, speaker: Speaker, situation: Situation, *, is_read_in_thread: bool
) -> RepairInstruction | None:
    """Return the instructions given with the command, or ``None`` if there are none to store.

    Those that are written on the pull request, and for all of it, are not stored: its agents read them there anyway.
    """
    if typed := situation.observed.details.get(PlanFeedbackTyped):
        return RepairInstruction(ClaimHolder(login=speaker.provenance.login), typed.words)
    in_own_line = Span(speaker.text, command.wish.start, command.wish.end) if command.wish else None
    words = speaker.remark or in_own_line
    if words is None or speaker.origin is None or is_read_in_thread:
        return None
    return RepairInstruction(build_claim_holder(speaker, situation.known), words)


async def _gather_details(request: GatherRequest, fetcher: GatherSources) -> GatheredDetails:
    """Store typed instructions, find the plans among the items to repair, and look at people's pull requests."""
    details, texts = _store_typed_plan_feedback(request)
    state = request.state
    items = {
        _find_target_item(command, thread, state) for command, thread in request.commands if isinstance(command, Repair)
    }
    plans = (item for item in sorted(filter(None, items)) if takes_plan_feedback(item, state))
    pulls = {_choose_pull(item, state) for item in items if item}
    of_people = sorted(pull for pull in pulls if pull and is_persons_pull(pull, state))
    sightings = [await gather_sighting(pull, request, fetcher) for pull in of_people]
    return (*details, *map(PlanTakesFeedback, plans), *sightings), texts


def _store_typed_plan_feedback(request: GatherRequest) -> GatheredDetails:
    """Store the instructions for a repair that were typed on the terminal or on the dashboard.

    The stored text is erased together with the item that it is about.
    """
    if isinstance(request.inbound, DashboardCommandSubmitted) and request.inbound.remark:
        return (PlanFeedbackTyped(request.inbound.remark),), ()
    if not isinstance(request.inbound, TerminalCommandSubmitted):
        return (), ()
    for command, _ in request.commands:
        if not isinstance(command, Repair) or command.wish is None:
            continue
        if item := _find_target_item(command, None, request.state):
            text = make_salted_text(command.wish.words, request.salt(), Place(item.repo, item.number))
            return (PlanFeedbackTyped(Span(text.id, 0, len(text.content))),), (text,)
    return (), ()


def _find_target_item(command: Repair, thread: IssueId | None, state: State) -> IssueId | None:
    """Return the item that the command is about. ``thread`` is ``None`` on the terminal."""
    if command.target is None:
        return thread
    repository = state.repositories.get(thread.repo) if thread else None
    resolved = name_lookup.look_up_mention(command.target, repository.snapshot if repository else None, state)
    return resolved[1] if resolved else None


def _list_read_keys(command: Repair, thread: IssueId | None, state: State) -> Iterator[str]:
    item = _find_target_item(command, thread, state)
    if not item:
        return
    yield from map(make_item_key, find_reachable(item, build_work_for_readers(state, None).find_containing_items))
    for pull in list_candidate_pulls(item, state):
        yield from list_request_read_keys(item, pull, state)


COMMAND_HANDLER = CommandHandler(
    Repair,
    _handle_repair_with_consent,
    _list_read_keys,
    lambda command, *place: find_other_repository(command.target, *place),
    in_sequence=True,
    subject=lambda command: CommandSubject(
        (command.target,), (LateCommandSkipReason.CLOSED, LateCommandSkipReason.PUSHED)
    ),
)
NEEDS = DecisionNeeds(lambda *_: (), ask=_gather_details)
