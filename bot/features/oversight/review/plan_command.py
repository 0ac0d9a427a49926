"""Defines the command ``/ecos plan``, which shows in which order interdependent open pull requests can merge."""

from collections.abc import Iterable, Sequence
from contextlib import suppress

from bot.basics.errors import Outage
from bot.basics.record import replace
from bot.basics.vocabulary import IssueId, ItemState, Permission
from bot.commands.arguments import ArgumentSlot
from bot.commands.canonical import format_item_argument
from bot.commands.command import Command
from bot.commands.command_spec import CommandGroup, CommandSpec
from bot.features.agents.runs.head_tests.asking import fetch_head_to_test
from bot.features.agents.runs.turns.live_facts import NO_LIVE_FACTS
from bot.features.oversight.review.builder import describe_review
from bot.features.oversight.review.pin_review import foresee_pins
from bot.features.oversight.review.plan_comment.opening import find_shown_outlook, join_blocks, render_stage
from bot.features.oversight.review.plan_comment.rendering import render_sections
from bot.features.pulls.checks.rendering import (
    MAX_NAMES_PER_SENTENCE,
    describe_dependency_state,
    find_head_commit,
)
from bot.features.pulls.checks.rendering import TEXTS as CHECK_TEXTS
from bot.features.pulls.merging.command_lookups import is_new_comment_by_person, make_shared_reads, make_thread_audience
from bot.features.pulls.merging.findings.in_thread import render_warnings
from bot.features.pulls.merging.findings.listing import (
    drop_repeated_omissions,
    foresee_scope,
    list_warnings,
)
from bot.features.pulls.merging.findings.repeated_failures import drop_repeated_failures, is_told_by_finding
from bot.features.pulls.merging.findings.warnings import is_shown_in_review
from bot.features.pulls.merging.pins.pin_test_install_texts import list_pin_repos
from bot.features.pulls.merging.predicting.listing import may_merge
from bot.features.pulls.merging.predicting.prediction import fetch_thorough_prediction, predict_from_state
from bot.features.pulls.merging.predicting.prediction_texts import (
    ExplainedSequence,
    describe_merge_condition,
    explain_sequence,
)
from bot.features.pulls.merging.replies import render_pins
from bot.features.pulls.merging.request.check_waivers import find_requested_item
from bot.features.pulls.merging.request.prediction_data import MergePrediction
from bot.features.pulls.merging.request.selection import MAX_UNPACED_PULLS, find_open_pulls
from bot.features.pulls.merging.testing.testers import preview_merge_test
from bot.features.pulls.merging.texts import describe_stage
from bot.findings.finding import Finding
from bot.orchestrator.inputs.command_answer import CommandAnswer, CommandHandler, Speaker, resolve_command_item
from bot.orchestrator.inputs.decision_needs import (
    DecisionNeeds,
    GatheredDetails,
    GatherRequest,
    GatherSources,
)
from bot.orchestrator.inputs.name_lookup import get_thread_grammar, look_up_mention
from bot.orchestrator.inputs.situation import Situation, TextRequest
from bot.orchestrator.say.audience import Audience
from bot.orchestrator.say.merge_sequence import MergeStep, is_pull
from bot.orchestrator.say.reverts import render_revert_notices
from bot.orchestrator.say.wording import truncate_list
from bot.record.detail import FeatureDetail
from bot.record.inbound import CommentWritten
from bot.record.kind import kind
from bot.record.message import Message, MistakeNoted
from bot.record.text import TextLookup
from bot.state.cycles import ItemPath
from bot.state.feature_tables.branches import is_on_side_branch
from bot.state.feature_tables.merge_tests import MERGE_TEST_REGISTRATIONS, list_finished_tests
from bot.state.feature_tables.merges import MergeCause, MergeStage, RequestedPull, find_merge_request
from bot.state.feature_tables.pushed_commits import list_commits_pushed_to_pull
from bot.state.views import get_issue_ref
from bot.text.mentions import ItemMention
from bot.text.templates import Markdown, MessageTemplates
from bot.work.merged_work import is_work_reverted

TEXTS = MessageTemplates(__file__)

SHORT_SHA_LENGTH = 7
"""The number of leading digits of a commit's hash that are shown."""


class Plan(Command):
    """The command ``/ecos plan``, which shows the merge order for an item."""

    target: ItemMention | None = None
    """The item whose merge order is shown, or ``None`` for the thread's item."""


@kind("plan-shown")
class PlanShown(Message):
    """The reply that shows the merge order for ``item``."""

    item: IssueId
    prediction: MergePrediction | None = None
    """What GitHub showed when the command was given. Without it, the reply says what ecos has read."""

    def render(self, audience: Audience) -> str:
        """Render the merge order. A thread also gets the stage and the evidence, which the terminal prints itself."""
        if audience.where is None or self.item not in audience.state.items:
            return _render_merge_sequence(self, audience)
        sections: Iterable[str] = ()
        has_review = _has_verdicts_to_show(self.item, audience)
        if has_review:
            review = describe_review(self.item, audience, audience.language, NO_LIVE_FACTS, self.prediction)
            sections = render_sections(review, audience)
        stage = render_stage(self.item, audience)
        reverts = render_revert_notices(self.item, audience, audience.language)
        return join_blocks((stage, *reverts, *sections, _render_merge_sequence(self, audience, has_review=has_review)))


@kind("merge-foreseen")
class MergeForeseen(FeatureDetail):
    """What a merge of ``item`` would do, as read from GitHub for ``/ecos plan``."""

    item: IssueId
    prediction: MergePrediction


PLAN_COMMAND_SPEC = CommandSpec(
    value=Plan,
    group=CommandGroup.CHECKS,
    permission=Permission.READ,
    acting=False,
    slots=(ArgumentSlot.TARGET,),
    build=lambda filled: Plan(filled.target),
    words=lambda command: format_item_argument(command.target),
    usage="/ecos plan [<item>]",
    examples=("/ecos plan", "/ecos plan acme/api#29"),
)


def _handle_plan(command: Plan, speaker: Speaker, situation: Situation) -> CommandAnswer:
    target = resolve_command_item(command.target, ArgumentSlot.TARGET, command, speaker, situation)
    if isinstance(target, MistakeNoted):
        return CommandAnswer(target)
    foreseen = situation.observed.details.get(MergeForeseen)
    shown = PlanShown(target, foreseen.prediction if foreseen and foreseen.item == target else None)
    is_pull_request = target in situation.known.items and situation.known.items[target].is_open_pull
    if is_pull_request and speaker.provenance.right.is_at_least(Permission.TRIAGE):
        return CommandAnswer(shown, (speaker.give_consent(target, is_for_tests=True),))
    return CommandAnswer(shown)


async def _gather_prediction(asked: GatherRequest, asking: GatherSources) -> GatheredDetails:
    """Ask GitHub for the first ``/ecos plan`` of a comment: what its writer's merge would do, and what to test."""
    written = asked.inbound
    state = asked.state
    command = next((command for command, _ in asked.commands if isinstance(command, Plan)), None)
    if not (command and isinstance(written, CommentWritten) and written.item.id in state.items):
        return (), ()

    item = written.item.id
    audience = make_thread_audience(item, asked)
    if command.target and (named := look_up_mention(command.target, audience.where, state)):
        item = named[1]
    reads = make_shared_reads(asked, asking)
    details: list[FeatureDetail] = []
    if item not in state.items or not audience.can_see_item(item):
        return (), ()
    with suppress(Outage):
        if await _may_request_test(written, item, asked, asking):
            get_text = await _read_proofs(item, asked, asking)
            if seen := await fetch_head_to_test(item, state, get_text, reads):
                details.append(replace(seen, by=written.comment.author))
        is_small = len(find_open_pulls(item, audience)) <= MAX_UNPACED_PULLS
        if state.policy.merge and is_small and await may_merge(written.comment.author, [written.item.id], state, reads):
            details.append(MergeForeseen(item, await fetch_thorough_prediction(item, audience, reads)))
    return tuple(details), ()


async def _may_request_test(
    written: CommentWritten, item: IssueId, asked: GatherRequest, asking: GatherSources
) -> bool:
    """Return whether a person with write access has just asked about a pull request that a runner might test."""
    state = asked.state
    if not (state.items[item].is_open_pull and MERGE_TEST_REGISTRATIONS.of(state)):
        return False
    if not await is_new_comment_by_person(written, asked, asking):
        return False
    return await may_merge(written.comment.author, [item], state, make_shared_reads(asked, asking))


async def _read_proofs(pull: IssueId, asked: GatherRequest, asking: GatherSources) -> TextLookup:
    state = asked.state
    proofs = [test.proof for test in list_finished_tests(pull, state)]
    proofs += (pushed.proof for _, pushed in list_commits_pushed_to_pull(pull, state))
    request = TextRequest(tuple(filter(None, proofs)), (), get_thread_grammar(state, asked.app, None))
    return (await asking.read_texts(request)).contents.get


PLAN_COMMAND_HANDLER = CommandHandler(Plan, _handle_plan)
PLAN_NEEDS = DecisionNeeds(lambda inbound, state: (), ask=_gather_prediction)


def _has_verdicts_to_show(item: IssueId, audience: Audience) -> bool:
    """Return whether a runner has made or tested any of the work on ``item``, or that is itself a pull request."""
    state = audience.state
    return any(
        pull == item
        or any(test.proof for test in list_finished_tests(pull, state))
        or any(audience.can_see_item(issue) for issue, _ in list_commits_pushed_to_pull(pull, state))
        for pull in find_open_pulls(item, audience)
    )


def _render_merge_sequence(message: PlanShown, audience: Audience, *, has_review: bool = False) -> str:
    """Render the merge order with its warnings. Below a review, these leave out what its verdicts have said."""
    say = TEXTS[audience.language]
    prediction = message.prediction or predict_from_state(message.item, audience)
    explained = explain_sequence(message.item, prediction, audience, audience.language)
    sequence = explained.sequence
    name = audience.render_item_link(message.item)
    merged = _announce_merged(explained.merged, audience) or describe_pull_ending(message.item, audience)
    if not (sequence.free or sequence.stopped):
        is_reverted = is_work_reverted(message.item, audience.work)
        return str(merged or (say.plan_reverted(name=name) if is_reverted else say.plan_empty(name=name)))
    requested = _list_requested_pulls(sequence.free, audience)
    waits = {
        requested_pull.pull: describe_stage(requested_pull, audience, audience.language)
        for requested_pull in requested
        if requested_pull.note is None or requested_pull.note.cause is not MergeCause.TURN  # The order shows that one.
    }
    shortened = shorten_failing_stops(message.item, prediction, audience)
    explained = replace(explained, remarks=explained.remarks | shortened | waits)
    free_lines = [
        f"{position}. {_render_merge_step(step, explained, audience, free=True)}"
        for position, step in enumerate(sequence.free, 1)
    ]
    other_lines = {step.item: f"- {_render_merge_step(step, explained, audience)}" for step in sequence.stopped}
    stopped_lines = [line for pull, line in other_lines.items() if pull not in explained.needing_own_request]
    left_out_lines = [line for pull, line in other_lines.items() if pull in explained.needing_own_request]
    # The terminal prints the warnings with the rest of the review.
    warnings = _list_warnings(message.item, prediction, audience) if audience.where else []
    if has_review:
        warnings = [warning for warning in warnings if not is_shown_in_review(warning, message.item, audience)]
    condition = describe_merge_condition({step.item for step in sequence.free}, prediction, audience.language)
    may_know_less = audience.state.policy.merge and free_lines and not prediction.asked_github
    parts = (
        merged,
        say.plan_head(name=name, condition=condition) if free_lines else "",
        "\n".join(truncate_list(free_lines, audience)),
        _announce_tests(sequence.free, audience) if audience.state.policy.merge else "",
        say.plan_stops(name=name, any=bool(free_lines)) if stopped_lines else "",
        "\n".join(truncate_list(stopped_lines, audience)),
        say.plan_leaves_out(name=name) if left_out_lines else "",
        "\n".join(truncate_list(left_out_lines, audience)),
        "\n".join(truncate_list(_list_pin_rows(prediction.listed, audience), audience)) if audience.where else "",
        render_warnings(warnings, audience, review_of=message.item).strip(),
        *(CHECK_TEXTS[audience.language].circle(names=_render_cycle_path(path, audience)) for path in sequence.circles),
        *(render_partly_merged_cycle(path, audience) for path in sequence.halves),
        say.plan_unasked() if may_know_less else "",
        _render_foot(_list_requested_pulls((*sequence.free, *sequence.stopped), audience), audience),
    )
    return "\n\n".join(str(part) for part in parts if part)


def shorten_failing_stops(item: IssueId, prediction: MergePrediction, audience: Audience) -> dict[IssueId, Markdown]:
    """Word the stops for failing tests that a terminal names in a verdict anyway, together with their repair."""
    failing = [stop for stop in prediction.halted if stop.note and stop.note.failures]
    if audience.where is not None or not failing:
        return {}
    findings = list_warnings(foresee_scope(item, prediction, audience), audience)
    return {
        stop.pull: TEXTS[audience.language].plan_failing(name=str(get_issue_ref(audience.state, stop.pull)))
        for stop in failing
        if is_told_by_finding(stop, findings, audience)
    }


def _list_warnings(item: IssueId, prediction: MergePrediction, audience: Audience) -> list[Finding]:
    """List the warnings of a merge of ``item``, with the unanswered comments that the plan's comment shows."""
    outlook = find_shown_outlook(item, audience)
    scope = foresee_scope(item, prediction, audience, outlook.comment_findings if outlook else ())
    warnings = drop_repeated_omissions(list_warnings(scope, audience), prediction.left_out, audience)
    return drop_repeated_failures(warnings, prediction.halted, audience)


def _list_pin_rows(listed: Sequence[IssueId], audience: Audience) -> list[str]:
    visible = [*filter(audience.can_see_item, listed)]
    with_pins = (pull for pull in visible if list_pin_repos(pull, audience.state))
    pins = {pull: render_pins(foresee_pins(pull, visible, audience), audience) for pull in with_pins}
    return [f"* {audience.render_item_link(pull)} · {words}" for pull, words in pins.items() if words]


def _list_requested_pulls(steps: Sequence[MergeStep], audience: Audience) -> list[RequestedPull]:
    """List the pull requests of ``steps`` that a request is waiting to merge."""
    merges = (find_merge_request(step.item, audience.state) for step in steps)
    return [requested for _, requested in filter(None, merges) if requested.stage is MergeStage.WAITING]


def _render_foot(requested: Sequence[RequestedPull], audience: Audience) -> str:
    """Name the requests to merge that stand, or else tell a reader on the terminal how to make one."""
    say = TEXTS[audience.language]
    sentences = (
        say.plan_requested(
            link=audience.render_item_link(item),
            name=str(get_issue_ref(audience.state, item)),
            is_comment=audience.where is not None,
        )
        for item in dict.fromkeys(find_requested_item(requested_pull.pull, audience) for requested_pull in requested)
    )
    return "\n\n".join(sentences) or (say.plan_foot() if audience.where is None else "")


def describe_pull_ending(item: IssueId, audience: Audience) -> str:
    """Say that the pull request ``item`` is merged or closed. An open one, and an issue, get an empty text."""
    if not (is_pull(item, audience) and audience.can_see_item(item)):
        return ""
    item_state = audience.state.items[item].state
    if item_state is ItemState.OPEN:
        return ""
    return TEXTS[audience.language].plan_ended(
        name=audience.render_item_link(item),
        is_merged=item_state is ItemState.MERGED,
        is_reverted=is_work_reverted(item, audience.work),
        is_on_side_branch=is_on_side_branch(item, audience.state),
    )


def _announce_merged(steps: Sequence[MergeStep], audience: Audience) -> str:
    names = Markdown(", ").join(audience.render_item_link(step.item) for step in steps[:MAX_NAMES_PER_SENTENCE])
    more = len(steps[MAX_NAMES_PER_SENTENCE:])
    return TEXTS[audience.language].plan_merged(names=names, more=more) if steps else ""


def _announce_tests(steps: Sequence[MergeStep], audience: Audience) -> str:
    """Name the pull requests whose merge may still stop at ecos's own test."""
    state = audience.state
    pulls = (step.item for step in steps)
    tested = [pull for pull in pulls if preview_merge_test(pull, find_head_commit(pull, state), state).profile]
    names = Markdown(", ").join(map(audience.render_item_link, tested[:MAX_NAMES_PER_SENTENCE]))
    more = len(tested[MAX_NAMES_PER_SENTENCE:])
    return TEXTS[audience.language].plan_tests(names=names, more=more) if tested else ""


def _render_merge_step(step: MergeStep, explained: ExplainedSequence, audience: Audience, *, free: bool = False) -> str:
    """Render one pull request of the merge order, with its head commit and what it waits for."""
    say = TEXTS[audience.language]
    waits = (
        say.plan_wait(
            name=audience.render_item_link(dependency.item),
            pull=is_pull(dependency.item, audience),
            state=describe_dependency_state(dependency, audience),
            free=free,
        )
        for dependency in step.waits[:MAX_NAMES_PER_SENTENCE]
    )
    return str(
        say.plan_row(
            name=audience.render_item_link(step.item),
            title=audience.render_title(step.item),
            commit=find_head_commit(step.item, audience.state)[:SHORT_SHA_LENGTH],
            waits=Markdown(", ").join(waits),
            more=max(0, len(step.waits) - MAX_NAMES_PER_SENTENCE),
            unread=CHECK_TEXTS[audience.language].misread(count=step.unread) if step.unread else "",
            note=explained.remarks.get(step.item, ""),
        )
    )


def _render_cycle_path(path: ItemPath, audience: Audience) -> Markdown:
    ellipsis_suffix = [Markdown("…")] if len(path) > MAX_NAMES_PER_SENTENCE else []
    return Markdown(" → ").join([*map(audience.render_item_link, path[:MAX_NAMES_PER_SENTENCE]), *ellipsis_suffix])


def render_partly_merged_cycle(path: ItemPath, audience: Audience) -> Markdown:
    """Render the items of a partly merged cycle that are still open, in merge order.

    That is the reverse of ``path``, on which each item needs the next one.
    """
    open_members = [member for member in reversed(path) if audience.is_open(member)]
    names = Markdown(", ").join(map(audience.render_item_link, open_members[:MAX_NAMES_PER_SENTENCE]))
    return TEXTS[audience.language].plan_half(
        names=_render_cycle_path(path, audience), left=names, more=max(0, len(open_members) - MAX_NAMES_PER_SENTENCE)
    )
