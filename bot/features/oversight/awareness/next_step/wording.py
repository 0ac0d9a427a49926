"""Words a next step for the terminal, the dashboard and GitHub. Pure."""

from collections.abc import Callable, Sequence
from functools import partial

from bot.basics.record import Record
from bot.basics.vocabulary import IssueId, Language
from bot.features.agents.runs.head_tests.result import judge_head
from bot.features.agents.runs.turn import Mover, Turn, TurnCause
from bot.features.agents.runs.turns.texts import render_turn_with_mover
from bot.features.oversight.awareness.next_step.step import NextStep, StepKind, find_step_page
from bot.features.oversight.awareness.ranking import MAX_NAMED_ITEMS
from bot.features.pulls.merging.request.prediction_data import HaltedPull, OmissionReason
from bot.features.pulls.merging.request.selection import (
    leave_out_inferred_pulls,
    list_open_implementations,
    list_pulls_in_cycle,
    list_unmet_dependencies,
)
from bot.features.pulls.merging.texts import (
    PLAN_COMMAND,
    describe_harm,
    describe_stage,
    explain_cycle,
    explain_halt,
    explain_omission,
    lay_out_omission,
)
from bot.orchestrator.say.audience import Audience
from bot.orchestrator.say.merge_sequence import compute_merge_sequence, is_pull
from bot.state.feature_tables.attempts import AGENT_RUNS
from bot.state.feature_tables.branches import goes_into_side_branch
from bot.state.feature_tables.merges import MergeCause, MergeStage, find_merge_request
from bot.state.imports import is_filled_by_scan
from bot.state.views import get_issue_ref
from bot.text.markdown.strip import strip_markdown
from bot.text.templates import Markdown, MessageTemplates
from bot.work.reasons import ReasonKind
from bot.work.stops import find_stopped_plan
from bot.work.texts import render_reason

TEXTS = MessageTemplates(__file__)

FormatCommand = Callable[[Sequence[str]], str]
"""Joins the words after ``ecos`` into a command that the reader can type."""


class StepDescription(Record, kw_only=True):
    """A next step as JSON and the dashboard's pages have it."""

    kind: StepKind
    who: Mover | None
    item: str
    """The item to act on, or to wait for."""
    url: str
    """The address of ``item`` on GitHub."""
    cause: TurnCause | None
    can_merge: bool
    words: str
    """What to do, or who moves, and below that the labelled commands. ``bot.text.advice`` takes them apart."""
    reason: str
    """What stops the merge. A view that shows the pull requests says that already."""
    button: str
    """The words on the button that leads to ``path``. Both are empty if there is nothing to press."""
    path: str


def describe_step(
    step: NextStep, audience: Audience, language: Language, format_command: FormatCommand | None = None
) -> StepDescription:
    path = find_step_page(step, audience)
    button = TEXTS[language].button(
        kind=step.kind.value,
        is_plan=not is_pull(step.scope, audience),
        is_harm=step.is_harm,
        has_workflows=step.cause is TurnCause.WORKFLOWS,
        is_merging=step.merge.requested is not None,
        awaits_other_work=step.mover is Mover.OTHER_WORK,
    )
    return StepDescription(
        kind=step.kind,
        who=step.mover,
        item=str(get_issue_ref(audience.state, step.item)),
        url=audience.format_item_url(step.item),
        cause=step.cause,
        can_merge=step.can_merge,
        words=strip_markdown(render_step(step, audience, language, format_command), keeps_backticks=True),
        reason=strip_markdown(render_step_reason(step, audience, language), keeps_backticks=True),
        button=str(button) if path else "",
        path=path,
    )


def render_step(
    step: NextStep,
    audience: Audience,
    language: Language,
    format_command: FormatCommand | None = None,
    *,
    names_review: bool = False,
) -> Markdown:
    """Render what to do next, or who moves, and then its commands. A step that is none has no words.

    A view that neither is the review nor leads to it sets ``names_review``, and gets that command before the merge's.
    """
    render_command = partial(_render_command, audience=audience, language=language, format_command=format_command)
    doubt = step.doubt
    requested = step.merge.requested
    # Feedback for a plan needs words, and so does a doubt that names no fault.
    needs_words = step.kind is StepKind.MERGE or (doubt is not None and doubt.issue is None)
    repaired = doubt.act_on[0] if doubt else step.item
    return TEXTS[language].step(
        kind=step.kind.value,
        item=audience.render_item_link(step.item),
        turn=render_alike_turns(step.turns, audience, language) if step.turns else "",
        is_elsewhere=step.is_elsewhere,
        doubt=doubt.kind.value if doubt else "",
        has_conflict=step.halt is not None and step.halt.stage is MergeStage.CONFLICT,
        is_harm=step.is_harm,
        obstacle=_explain_wait(step, audience, language) or "",
        is_for_side_branch=goes_into_side_branch(step.scope, audience.state),
        can_merge=step.can_merge and doubt is not None,
        review=render_command("plan", step.scope) if names_review else "",
        merge=render_command("merge", step.scope) if _can_reader_merge(step, audience) else "",
        cancel=render_command("merge", requested, "--cancel") if requested else "",
        repair=render_command("repair", repaired, *(("TEXT",) if needs_words else ())),
        close=render_command("close", step.scope) if audience.where else "",
    )


def _render_command(
    verb: str, item: IssueId, *rest: str, audience: Audience, language: Language, format_command: FormatCommand | None
) -> Markdown:
    """Render the command ``verb`` for ``item``, as its reader types it."""
    texts = TEXTS[language]
    name = str(audience.render_short_name(item))
    if audience.where is None:
        typed = format_command((verb, name, *rest)) if format_command else " ".join(("ecos", verb, f"'{name}'", *rest))
        return texts.command(typed=typed, thread="")
    if verb == "merge":  # That comment names no item: it counts for its own thread.
        return texts.command(typed=" ".join(("/ecos", verb, *rest)), thread=audience.render_item_link(item))
    return texts.command(typed=" ".join(("/ecos", verb, name, *rest)), thread="")


def _can_reader_merge(step: NextStep, audience: Audience) -> bool:
    """Return whether the reader's command to merge leads on.

    In a terminal, it says how to turn merging on. Whoever runs an App without agents was asked that at its set-up.
    """
    state = audience.state
    if state.policy.merge:
        return True
    has_declined = state.app is not None and not state.app.as_user and not AGENT_RUNS.of(state)
    return not (audience.where or is_filled_by_scan(state) or (has_declined and step.kind is StepKind.MERGE))


def render_alike_turns(turns: Sequence[Turn], audience: Audience, language: Language) -> Markdown:
    """Render the first of ``turns``, and count the others with its cause."""
    first, *others = dict.fromkeys(_move_stop_to_plan(turn, audience) for turn in turns)
    more = sum(turn.cause is first.cause for turn in others)
    return TEXTS[language].alike(text=render_turn_with_mover(first, audience, language), more=more)


def _move_stop_to_plan(turn: Turn, audience: Audience) -> Turn:
    """Return the turn at the plan if ``turn`` is a stop within a stopped plan, which must be released first."""
    if turn.cause is not TurnCause.STOPPED:
        return turn
    return Turn(find_stopped_plan(turn.item, audience.work) or turn.item, turn.cause)


def render_step_reason(step: NextStep, audience: Audience, language: Language) -> Markdown:
    """Render the sentence that says what stops or delays the merge at ``step.item``, if the step is about that."""
    if step.kind is StepKind.MERGE:
        return _name_inferred_pulls(step.scope, audience, language)
    words = explain_obstacle(step, audience, language)
    return TEXTS[language].reason(item=audience.render_item_link(step.item), words=words) if words else Markdown()


def explain_step_elsewhere(step: NextStep, audience: Audience, language: Language) -> Markdown:
    """Say what the item that was asked about waits for, if ``step`` is therefore at another pull request."""
    pulls = [*step.merge.pulls] if step.is_elsewhere else []
    needs = {need for pull in pulls for need in list_unmet_dependencies(pull, pulls, audience)}
    awaited = sorted(filter(audience.can_see_item, needs))
    if not awaited:
        return Markdown()
    implemented = [issue for issue in awaited if step.scope in list_open_implementations(issue, audience)]
    return TEXTS[language].step_elsewhere(
        names=Markdown(", ").join(map(audience.render_item_link, implemented or awaited)),
        implementation=audience.render_item_link(step.scope) if implemented else "",
    )


def _name_inferred_pulls(plan: IssueId, audience: Audience, language: Language) -> Markdown:
    """Say which pull requests look like the work of ``plan``, although its merge does not take them."""
    left_out = leave_out_inferred_pulls(plan, audience)
    if not left_out:
        return Markdown()
    texts = TEXTS[language]
    words = explain_omission(left_out[0], audience, language, "")
    first = texts.reason(item=audience.render_item_link(left_out[0].pull), words=words)
    return texts.alike(text=first, more=len(left_out) - 1)


def explain_obstacle(step: NextStep, audience: Audience, language: Language) -> Markdown | None:
    """Say what stops the merge at ``step.item``, as the rest of a sentence that begins with its name."""
    if step.is_harm:
        return describe_harm(step.item, audience, language)
    if step.halt is None or _is_halt_the_step(step):
        return None
    if step.kind is StepKind.REPAIR:
        return _name_flaw(step.halt, audience, language)
    return _explain_halt(step.halt, step.scope, audience, language)


def _is_halt_the_step(step: NextStep) -> bool:
    """Return whether no new request follows ``step``: one is under way, or the person must merge on GitHub."""
    note = step.halt.note if step.halt else None
    return step.kind is StepKind.FIX and bool(step.merge.requested or (note and note.github_only))


def _explain_wait(step: NextStep, audience: Audience, language: Language) -> Markdown | None:
    """Say what ``step.item`` waits for, if only a person can end that. These words are the step: they say how."""
    if step.omission is None:
        halt = step.halt if _is_halt_the_step(step) else None
        return _explain_halt(halt, step.scope, audience, language) if halt else None
    if cycle := list_pulls_in_cycle(step.item, compute_merge_sequence([step.item], audience), audience):
        return explain_cycle(cycle, audience, language)
    omission = step.omission
    if omission.why is OmissionReason.WAITS and not (omission.unreadable or omission.inferred_issue):
        return _name_awaited_items(omission.waits_for, audience, language)
    return lay_out_omission(omission, audience, language, _format_plan_command(step.item, audience))


def _name_awaited_items(awaited: Sequence[IssueId], audience: Audience, language: Language) -> Markdown:
    """Say what a pull request waits for. Nobody has asked for a merge, so these words speak of none."""
    texts = TEXTS[language]
    visible = [*filter(audience.can_see_item, awaited)]
    if not visible:
        return texts.waits_for_unknown()
    names = Markdown(", ").join(map(audience.render_item_link, visible))
    for issue in filter(audience.is_open, visible):
        for reason in audience.work.explain_status(issue).reasons:
            if reason.why is ReasonKind.IMPLEMENTATION_MERGED:
                words = render_reason(reason, audience.render_item_link, language)
                return texts.waits_for_closing(names=names, issue=audience.render_item_link(issue), reason=words)
    return texts.waits_for(names=names, several=len(visible) > 1)


def _explain_halt(halt: HaltedPull, scope: IssueId, audience: Audience, language: Language) -> Markdown:
    _, requested = find_merge_request(halt.pull, audience.state) or (None, None)
    if requested and halt.is_stage_of(requested):
        return describe_stage(requested, audience, language, _format_plan_command(halt.pull, audience))
    return explain_halt(halt, scope, audience, language)


def _format_plan_command(pull: IssueId, audience: Audience) -> str:
    return PLAN_COMMAND if audience.where else f"ecos plan '{get_issue_ref(audience.state, pull)}'"


def _name_flaw(stop: HaltedPull, audience: Audience, language: Language) -> Markdown:
    """Name what a repair would fix. The words of the halt itself have further advice, which the step replaces."""
    texts = TEXTS[language]
    if stop.note is None or stop.stage is MergeStage.CONFLICT:
        return texts.has_conflict()
    if stop.note.cause is MergeCause.CHECKS_FAILED:
        return texts.has_failed_check(name=stop.note.started_names[0])
    state = audience.state
    result = judge_head(stop.pull, state.head_commits.get(stop.pull, ""), state, audience.words)
    names = result.names[:MAX_NAMED_ITEMS] if audience.may_read_code(stop.pull.repo) else ()
    return texts.fails_tests(names=names, has_more=result.count > len(names))
