"""Words the stages and halts of a merge for every view.

A ``lay_out_…`` function returns the facts in one line, and then each piece of advice in a labelled line. The functions
at the end return the same as one paragraph.
"""

from collections.abc import Callable, Iterable, Sequence

from bot.basics.record import Record, replace
from bot.basics.vocabulary import IssueId, Language, PinStage
from bot.features.pulls.merging.conflicts.texts import explain_mutual_conflict
from bot.features.pulls.merging.observed.dropped_work import build_drop_note, can_drop_take_out
from bot.features.pulls.merging.outside.texts import explain_dependent_stop
from bot.features.pulls.merging.pins.pin_texts import lay_out_pin_stage
from bot.features.pulls.merging.request.check_waivers import find_requested_item, format_command_without_ci
from bot.features.pulls.merging.request.ended_stops import can_recheck
from bot.features.pulls.merging.request.prediction_data import HaltedPull, LeftOut, OmissionReason
from bot.features.pulls.merging.request.repair_advice import (
    is_in_repair,
    may_ask_agent,
    will_runner_repair,
)
from bot.features.pulls.merging.request.selection import list_pulls_in_cycle
from bot.features.pulls.merging.request.texts import render_merge_command
from bot.features.pulls.merging.testing.job_wait_texts import explain_untaken_job
from bot.features.pulls.merging.testing.tested_texts import (
    describe_failures,
    describe_gap,
    explain_doubts,
    explain_merged_gap,
)
from bot.orchestrator.say.audience import Audience
from bot.orchestrator.say.merge_sequence import compute_merge_sequence
from bot.state.check_judge import UnstartedChecks
from bot.state.feature_tables.drops import DropStage, list_pending_drops
from bot.state.feature_tables.landings import LANDINGS, BranchHealth
from bot.state.feature_tables.merge_tests import list_finished_tests
from bot.state.feature_tables.merges import (
    MERGE_REQUESTS,
    MergeCause,
    MergeNote,
    MergeStage,
    RequestedPull,
    find_merge_request,
)
from bot.state.feature_tables.pull_tests import find_commit_result, find_pin_obstacle, find_pin_stage
from bot.state.feature_tables.repair_causes import find_issue_for_repair
from bot.state.feature_tables.repairs import is_agent_pull
from bot.state.views import get_issue_ref
from bot.system.terminal import shell_quote
from bot.text.advice import fit_on_one_line, get_advice, get_fact
from bot.text.templates import Markdown, MessageTemplates
from bot.work.repairs import is_by_script

TEXTS = MessageTemplates(__file__)
PLAN_COMMAND = "/ecos plan"


class _RepairValues(Record):
    """What a macro can say of who fixes a pull request."""

    is_promised: bool
    """Whether a runner repairs it unasked."""
    is_by_script: bool
    command: str
    """The command that asks an agent for the repair, or empty if that would not help."""
    other_way: Markdown
    """What to say if there is no such command. It is empty, or a sentence after a blank."""


class _NoteValues(Record):
    """What the macro of a ``MergeNote`` can show."""

    pull: str
    """The pull request, as it is written in a command."""
    names: tuple[str, ...]
    links: Markdown
    """The note's items, as they are written in a sentence."""
    refs: tuple[str, ...]
    """The note's items that the reader may see, as they are written in a command."""
    commit: str
    running_checks: tuple[str, ...]
    unstarted: UnstartedChecks | None
    """The checks that never started. They are not among the ``names``."""
    waiver: str
    """The command that merges the pull request without CI."""
    how_to_merge_alone: Markdown
    """How to merge it without the note's items. It is empty if ecos would not notice that they can merge too."""
    how_to_merge_all: Markdown
    is_by_agent: bool
    repair: _RepairValues
    failures: Markdown
    """The sentence that names what fails in the test, or nothing."""
    is_foreseen: bool
    is_comment: bool


def lay_out_stage(
    requested: RequestedPull, audience: Audience, language: Language, command: str = PLAN_COMMAND
) -> Markdown:
    """Describe the stage of a pull request, as the rest of a sentence that begins with its name.

    ``command`` is what this reader can run to see the dependencies.
    """
    if harm := lay_out_harm(requested.pull, audience, language):
        return harm
    if requested.is_fixed:
        return _describe_stop_after_fix(requested.pull, audience, language)
    if requested.stage is MergeStage.WAITING and (wait := _explain_missing_runner(requested, audience, language)):
        return wait
    if requested.note:
        reason = lay_out_note(requested.note, requested.pull, audience, language)
        if (
            requested.note.cause is MergeCause.TEST_DUE
            and requested.note.test
            and requested.announced_test.file_checker
        ):
            reason = TEXTS[language].file_check_due()
        has_expired = requested.stage is MergeStage.EXPIRED
        return TEXTS[language].expired(reason=reason) if has_expired else reason
    if gap := explain_merged_gap(requested, audience, language):
        return gap
    has_failing_pin = find_pin_stage(requested.pull, requested.head, audience.state) is PinStage.FAILS
    is_stopped_by_pin = requested.stage is MergeStage.DEPENDENCY and has_failing_pin
    if (requested.stage is MergeStage.WAITING or is_stopped_by_pin) and (
        words := lay_out_pin_stage(requested.pull, requested.head, audience, language)
    ):
        return words
    result = find_commit_result(requested.pull, requested.head, audience.state)
    if requested.stage is MergeStage.MERGED and result and result.moved_pins:
        return TEXTS[language].merged_with_pins(commit=requested.head[:7])
    repair = _describe_repair(requested.pull, audience, language)
    return TEXTS[language].stage(stage=requested.stage.value, command=command, repair=repair)


def _describe_repair(pull: IssueId, audience: Audience, language: Language) -> _RepairValues:
    state = audience.state
    name = get_issue_ref(state, pull)
    command = f"/ecos repair {name}" if audience.where else f"ecos repair '{name}'"
    is_offered = may_ask_agent(pull, state) and not is_in_repair(pull, state)
    other_way = None if is_offered else _explain_missing_offer(pull, audience, language)
    return _RepairValues(
        is_promised=will_runner_repair(pull, audience.work),
        is_by_script=is_by_script(pull, state),
        command=command if is_offered else "",
        other_way=Markdown(" ") + other_way if other_way else Markdown(""),
    )


def _explain_missing_offer(pull: IssueId, audience: Audience, language: Language) -> Markdown | None:
    """Return the sentence that says why no repair of ``pull`` is offered, unless that goes without saying."""
    state = audience.state
    say = TEXTS[language]
    if is_in_repair(pull, state):
        return say.repair_asked()
    if not is_agent_pull(pull, state):
        return None
    issue = find_issue_for_repair(pull, state)
    if issue is None:
        return say.repair_without_issue()
    if not audience.can_see_item(issue):
        return None
    return say.repair_held(name=str(get_issue_ref(state, issue)), is_comment=audience.where is not None)


def announce_unawaited_checks(requested: RequestedPull, language: Language) -> Markdown:
    """Return the sentences that name each check which the merge of ``requested`` does without, if there is any."""
    if requested.unawaited is None:
        return Markdown("")
    lacks_test = requested.announced_test.untested is not None
    return Markdown(TEXTS[language].unawaited_checks(checks=requested.unawaited, lacks_test=lacks_test).strip())


def announce_method(requested: RequestedPull, language: Language) -> Markdown:
    """Return the sentence that says how ``requested`` is merged, if that is not with the policy's method."""
    other = requested.other_method
    if other is None:
        return Markdown("")
    if other.obstacle:
        return TEXTS[language].not_rebased(obstacle=other.obstacle.value, used=other.used.value)
    return TEXTS[language].other_method(chosen=other.chosen.value, used=other.used.value, joins_bases=other.joins_bases)


def _describe_stop_after_fix(pull: IssueId, audience: Audience, language: Language) -> Markdown:
    """Say that ``pull`` can be merged, and how to ask again for all that its request had."""
    state = audience.state
    merge = find_merge_request(pull, state)
    others = [other.pull for other in merge[0].pulls if audience.can_see_item(other.pull)] if merge else []
    current = filter(None, (find_merge_request(other, state) for other in others))
    return TEXTS[language].stop_fixed(
        has_new_commits=any(other.stage is MergeStage.NEW_COMMIT for _, other in current),
        how=_say_how_to_ask(find_requested_item(pull, audience), audience, language),
    )


def _explain_missing_runner(requested: RequestedPull, audience: Audience, language: Language) -> Markdown | None:
    """Say why no runner takes the job on a pull request, after what has held up its last try."""
    wait = explain_untaken_job(requested.pull, audience, language)
    if wait is None:
        return None
    first = None
    if requested.note and requested.note.cause is MergeCause.TEST_FAULT:
        first = lay_out_note(requested.note, requested.pull, audience, language)
    elif find_pin_obstacle(requested.pull, requested.head, audience.state):
        first = lay_out_pin_stage(requested.pull, requested.head, audience, language)
    return combine_waits(first, wait, language) if first else wait


def combine_waits(first: Markdown, second: Markdown, language: Language) -> Markdown:
    """Say the facts of both waits, and then the advice of both."""
    return TEXTS[language].two_waits(first=get_fact(first), second=second) + get_advice(first)


def lay_out_harm(pull: IssueId, audience: Audience, language: Language) -> Markdown | None:
    """Say that the merge of ``pull`` has turned its base branch red, or was overtaken by a push, if it has."""
    landing = LANDINGS.of(audience.state).get(pull)
    if landing is None:
        return None
    observation = landing.observation
    red = observation.checks if observation.health is BranchHealth.RED else ()
    if not (red or landing.was_overtaken):
        return None
    unstarted = observation.unstarted
    return TEXTS[language].merged_with_harm(
        branch=observation.branch,
        commit=observation.commit[:7],
        landed_on=observation.landed_on[:7],
        judged=landing.judged_base[:7] if landing.was_overtaken else "",
        failed=[name for name in red if not (unstarted and name in unstarted.names)],
        unstarted=unstarted,
        name=str(audience.render_short_name(pull)),
        in_thread=audience.where is not None,
    )


def _format_pull_url(pull: IssueId, audience: Audience) -> Markdown:
    repository = audience.state.repositories[pull.repo].snapshot.name
    return Markdown(f"{audience.pages}/{repository}/pull/{pull.number}")


def lay_out_note(
    note: MergeNote, pull: IssueId, audience: Audience, language: Language, item: IssueId | None = None
) -> Markdown:
    """Explain why ``pull`` waits or has stopped, with the macro ``note_CAUSE``. It tells nothing of hidden items.

    ``item`` is what the reader would ask to merge, if the note is not that of a request.
    """
    say = TEXTS[language]
    if note.github_only:
        return _explain_merge_on_github(note, pull, audience, language, item)
    if note.awaits_github:
        return say.awaits_github()
    if note.users:
        return explain_dependent_stop(note.users, pull, audience, language) or say.hidden_reason()
    if note.has_doubts:
        return explain_doubts(pull, note.commit, audience, language)
    visible = [*filter(audience.can_see_item, note.items)]
    tells_of_items = note.names or note.commit or note.missed_base or note.cause is MergeCause.PINS_FAILED
    if len(visible) < len(note.items) and tells_of_items:
        return say.hidden_reason()
    requests = filter(None, (find_merge_request(other, audience.state) for other in visible))
    is_current = item is not None or all(can_recheck(other) for _, other in requests)
    values = _NoteValues(
        pull=str(get_issue_ref(audience.state, pull)),
        names=note.started_names,
        unstarted=note.unstarted,
        links=Markdown(", ").join(map(audience.render_item_link, visible)) or say.hidden_item(),
        refs=tuple(str(get_issue_ref(audience.state, named)) for named in visible),
        commit=note.commit[:7],
        running_checks=note.running_checks,
        waiver=format_command_without_ci(pull, audience, item),
        how_to_merge_alone=_say_how_to_ask(pull, audience, language) if is_current else Markdown(""),
        how_to_merge_all=_say_how_to_ask(item or find_requested_item(pull, audience), audience, language),
        is_by_agent=is_agent_pull(pull, audience.state),
        repair=_describe_repair(_find_pull_to_fix(note, pull), audience, language),
        failures=describe_failures(note.failures, audience, language),
        is_foreseen=item is not None,
        is_comment=audience.where is not None,
    )
    if note.missed_base:
        return say.missed_base(note=values, branch=note.missed_base)
    if note.cause in (MergeCause.REMOVED_COMMIT, MergeCause.REMOVED_COMMIT_AND_MERGES):
        base, *commits = note.names
        has_merges = note.cause is MergeCause.REMOVED_COMMIT_AND_MERGES
        return say.removed_commits(
            base=base, onto=shell_quote(f"origin/{base}"), commits=commits, has_merges=has_merges
        )
    if note.cause is MergeCause.DROPPED_WORK and visible and not can_drop_take_out(visible[0], pull, audience.state):
        return say.dropped_work_mixed(note=values)
    if note.cause is MergeCause.TEST_CONFLICT and note.items:
        return explain_mutual_conflict(note, pull, audience, language)
    if note.cause is MergeCause.TEST_CONFLICT:
        tests = list_finished_tests(pull, audience.state)
        if tests and tests[-1].is_script_outdated:
            return say.script_outdated(repair=values.repair)
    if note.gap:
        outcome = note.gap.outcome.value if note.gap.outcome else ""
        return say.gap_unannounced(note=values, gap=describe_gap(note.gap, audience, language), outcome=outcome)
    pin_stage = find_pin_stage(pull, audience.state.head_commits.get(pull, ""), audience.state)
    if note.cause is MergeCause.CHECKS_TO_RERUN and pin_stage is PinStage.UNMERGED and not note.unstarted:
        return say.checks_await_pin(note=values)
    explain: Callable[..., Markdown] = getattr(say, f"note_{note.cause.name.lower()}")
    return explain(note=values)


def _explain_merge_on_github(
    note: MergeNote, pull: IssueId, audience: Audience, language: Language, item: IssueId | None
) -> Markdown:
    """Say that a person must merge ``pull`` on GitHub, after the wait of ``note`` if that is one."""
    say = TEXTS[language]
    if note.cause is MergeCause.GITHUB_REFUSED:
        return say.merge_on_github(reason=str(note.github_only), address=_format_pull_url(pull, audience))
    wait = say.awaits_pins()
    if note.items or note.cause is not MergeCause.TURN:
        wait = lay_out_note(replace(note, github_only=None), pull, audience, language, item)
    return say.merge_on_github_later(reason=str(note.github_only), wait=get_fact(wait)) + get_advice(wait)


def _find_pull_to_fix(note: MergeNote, pull: IssueId) -> IssueId:
    """Return the pull request that has failed. A library is held back if its dependent fails with the new pins."""
    return note.items[0] if note.cause is MergeCause.PINS_FAILED and note.items else pull


def _say_how_to_ask(item: IssueId, audience: Audience, language: Language) -> Markdown:
    """Say how this reader asks for the merge of ``item`` again: in its thread, or on the terminal."""
    request = MERGE_REQUESTS.of(audience.state).get(item)
    options = " --without-ci" if request and request.without_ci else ""
    return render_merge_command(item, audience, language, options)


def lay_out_omission(row: LeftOut, audience: Audience, language: Language, command: str) -> Markdown:
    """Explain why a pull request is left out. ``command`` is what this reader can run to see its dependencies."""
    if row.unreadable:
        is_named = row.unreadable != row.pull and audience.can_see_item(row.unreadable)
        return TEXTS[language].unreadable(dependent=audience.render_item_link(row.unreadable) if is_named else "")
    if row.inferred_issue and audience.can_see_item(row.inferred_issue):
        return _explain_inference(row.pull, row.inferred_issue, audience, language)
    if _is_revert_due(row, audience):
        wait = explain_untaken_job(row.pull, audience, language)
        return wait or TEXTS[language].omission(why="dropping", names="", command="")
    if row.why is OmissionReason.DROPPED_WORK:
        return lay_out_note(build_drop_note(row.dropped), row.pull, audience, language)
    if cycle := list_cycle_of_omission(row, audience):
        return explain_cycle(cycle, audience, language)
    names = Markdown(", ").join(map(audience.render_item_link, filter(audience.can_see_item, row.waits_for)))
    return TEXTS[language].omission(why=row.why.value, names=names, command=command)


def list_cycle_of_omission(row: LeftOut, audience: Audience) -> Sequence[IssueId]:
    """List the other pull requests of the cycle, if one is why ``row`` is left out."""
    if row.why is not OmissionReason.WAITS:
        return ()
    return list_pulls_in_cycle(row.pull, compute_merge_sequence([row.pull], audience), audience)


def find_issue_to_drop(row: LeftOut, audience: Audience) -> IssueId | None:
    """Return the issue for which the explanation of ``row`` advises ``ecos drop``, if it does."""
    issue = next(filter(audience.can_see_item, row.dropped), None)
    is_advised = issue and not _is_revert_due(row, audience) and can_drop_take_out(issue, row.pull, audience.state)
    return issue if is_advised else None


def _explain_inference(pull: IssueId, issue: IssueId, audience: Audience, language: Language) -> Markdown:
    """Say that only its title or branch ties ``pull`` to ``issue``, and which words would state the link."""
    is_plan = issue in audience.work.masters or audience.work.find_parts(issue)
    reference = f"#{issue.number}" if issue.repo == pull.repo else get_issue_ref(audience.state, issue)
    link = f"Part of {reference}" if is_plan else f"Closes {reference}"
    return TEXTS[language].only_inferred(issue=audience.render_item_link(issue), link=link)


def _is_revert_due(row: LeftOut, audience: Audience) -> bool:
    """Return whether a runner is about to take out all dropped work, so that no further command is needed."""
    drops = list_pending_drops(row.pull, audience.state)
    return bool(row.dropped) and all(issue in drops and drops[issue].stage is DropStage.DUE for issue in row.dropped)


def explain_cycle(others: Iterable[IssueId], audience: Audience, language: Language) -> Markdown:
    """Say that a pull request is in a cycle with ``others``, and how to break it."""
    names = Markdown(", ").join(map(audience.render_item_link, others))
    return TEXTS[language].omission(why="cycle", names=names, command="")


def lay_out_halt(halted: HaltedPull, item: IssueId, audience: Audience, language: Language) -> Markdown:
    """Say where a new request for ``item`` would stop at a pull request, or what it would wait for."""
    if halted.note:
        return lay_out_note(halted.note, halted.pull, audience, language, item)
    head = audience.state.head_commits.get(halted.pull, "")
    if halted.stage is MergeStage.WAITING:
        pins = lay_out_pin_stage(halted.pull, head, audience, language, is_foreseen=True)
        return pins or TEXTS[language].awaits_github()
    command = PLAN_COMMAND if audience.where else f"ecos plan '{get_issue_ref(audience.state, halted.pull)}'"
    return lay_out_stage(RequestedPull(halted.pull, head, "", halted.stage), audience, language, command)


def describe_stage(
    requested: RequestedPull, audience: Audience, language: Language, command: str = PLAN_COMMAND
) -> Markdown:
    return fit_on_one_line(lay_out_stage(requested, audience, language, command))


def describe_harm(pull: IssueId, audience: Audience, language: Language) -> Markdown | None:
    lines = lay_out_harm(pull, audience, language)
    return fit_on_one_line(lines) if lines else None


def explain_omission(row: LeftOut, audience: Audience, language: Language, command: str) -> Markdown:
    return fit_on_one_line(lay_out_omission(row, audience, language, command))


def explain_halt(halted: HaltedPull, item: IssueId, audience: Audience, language: Language) -> Markdown:
    return fit_on_one_line(lay_out_halt(halted, item, audience, language))
