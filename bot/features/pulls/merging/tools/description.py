"""Describes what a merge would take and leave out, as the terminal and the dashboard show it."""

from collections.abc import Collection, Sequence
from copy import replace

from bot.basics.vocabulary import IssueId, IssueRef, Language, RepoId
from bot.features.pulls.merging.findings.listing import (
    MergeScope,
    drop_repeated_omissions,
    find_rerun_by_hand,
    list_warnings,
)
from bot.features.pulls.merging.findings.repeated_failures import drop_repeated_failures
from bot.features.pulls.merging.findings.warnings import WordedWarning, word_warnings
from bot.features.pulls.merging.outside.announcing import add_outside_dependents, list_problem_keys
from bot.features.pulls.merging.pins.pin_test_install_texts import (
    PinReader,
    list_pin_side_effects,
    name_unshown_side_effects,
)
from bot.features.pulls.merging.pins.pin_texts import announce_pins
from bot.features.pulls.merging.predicting.listing import (
    MergeListing,
)
from bot.features.pulls.merging.progress.steps import list_merge_steps
from bot.features.pulls.merging.progress.summary import summarize_merge
from bot.features.pulls.merging.request.arguments import (
    UNREADABLE_STAGE,
    MergeList,
    MergeListRow,
    NamedRelease,
)
from bot.features.pulls.merging.request.check_waivers import waive_checks
from bot.features.pulls.merging.request.pin_choice import digest_side_effects, may_keep_pins
from bot.features.pulls.merging.request.prediction_data import MergePrediction
from bot.features.pulls.merging.request.repair_advice import has_repair_advice
from bot.features.pulls.merging.testing.tested_texts import announce_test, announce_update, find_merged_gap
from bot.features.pulls.merging.texts import (
    PLAN_COMMAND,
    TEXTS,
    announce_method,
    announce_unawaited_checks,
    combine_waits,
    lay_out_halt,
    lay_out_omission,
    lay_out_stage,
)
from bot.features.pulls.merging.workers.write import is_merge_under_way
from bot.findings.kinds import FindingKind
from bot.orchestrator.say.audience import Audience
from bot.orchestrator.say.merge_sequence import is_pull
from bot.orchestrator.say.reverts import render_revert_notices
from bot.record.merge_tests import MergeTestRegistration
from bot.state.feature_tables.job_waits import is_waiting_only_for_runner
from bot.state.feature_tables.landings import LANDINGS, has_unread_landing, is_held_by_library_branch
from bot.state.feature_tables.merges import MERGE_REQUESTS, MergeRequest, MergeStage, RequestedPull, drop_outdated_stop
from bot.state.model import State
from bot.state.views import get_issue_ref
from bot.text.advice import fit_on_one_line, get_advice, get_fact
from bot.text.markdown.strip import strip_markdown
from bot.text.templates import Markdown
from bot.work.merged_work import is_work_reverted


def describe_merge(
    item: IssueId,
    listing: MergeListing,
    audience: Audience,
    language: Language,
    *,
    prediction: MergePrediction | None = None,
    command: str = PLAN_COMMAND,
    releases: Sequence[NamedRelease] = (),
    waived: Sequence[IssueId] = (),
    despite_checks: bool = False,
    registrations: Sequence[MergeTestRegistration] = (),
    wait_for_pins: bool = False,
    readable: Collection[RepoId] | None = None,
) -> MergeList:
    """Describe ``listing``, and the last request for ``item``, for the terminal or the dashboard.

    ``command`` is what this reader can run to see the dependencies. ``readable`` is that of ``PinReader``.
    """
    state = audience.state
    request = MERGE_REQUESTS.of(state).get(item)
    reader = PinReader(audience, language, readable)
    requested = _describe_request(request, reader, command) if request else ()
    is_landing = request is not None and not request.is_reported and has_unread_landing(item, state)
    is_running = bool(request and request.waiting_pulls) or is_merge_under_way(item, state) or is_landing
    pulls = listing.build_requested_pulls(state, registrations, releases=releases, wait_for_pins=wait_for_pins)
    pulls = add_outside_dependents(pulls, state, audience.can_name_repo, registrations)
    if prediction:
        pulls = prediction.add_announcements(pulls)
    scope = MergeScope(
        waive_checks(pulls, listing.pulls if despite_checks else waived), listing.observed, listing.comments
    )
    findings = drop_repeated_omissions(list_warnings(scope, audience), listing.left_out, audience)
    findings = drop_repeated_failures(findings, prediction.halted if prediction else (), audience)
    warnings = word_warnings(findings, audience, language, readable)
    to_merge = [
        _describe_pull_to_merge(pull, item, prediction, reader, despite_checks=despite_checks)
        for pull in waive_checks(pulls, waived)
    ]
    return MergeList(
        item=str(get_issue_ref(state, item)),
        is_on=state.policy.merge,
        is_laptop=bool(state.app and state.app.as_user),
        pulls=tuple(to_merge),
        left_out=_describe_left_out(item, listing, prediction, reader, command),
        request=requested,
        is_running=is_running,
        warnings=tuple(_make_warning_row(warning, audience) for warning in warnings),
        is_merged=listing.is_merged,
        is_reverted=is_work_reverted(item, audience.work),
        reverts=tuple(map(strip_markdown, render_revert_notices(item, audience, language))),
        listed_at=audience.now or 0,
        summary=None if is_running else summarize_merge(item, audience, reader),
        waits_for_runner=request is not None and is_waiting_only_for_runner(request, state),
    )


def _describe_left_out(
    item: IssueId, listing: MergeListing, prediction: MergePrediction | None, reader: PinReader, command: str
) -> tuple[MergeListRow, ...]:
    audience = reader.audience
    language = reader.language
    conflicts = (
        {halted.pull: halted for halted in prediction.halted if halted.stage is MergeStage.CONFLICT}
        if prediction
        else {}
    )
    left_out = []
    for row in listing.left_out:
        note = lay_out_omission(row, audience, language, command)
        if conflict := conflicts.get(row.pull):
            note = combine_waits(note, lay_out_halt(conflict, item, audience, language), language)
        stage = UNREADABLE_STAGE if row.unreadable else ""
        left_out.append(_make_row(RequestedPull(row.pull, "", ""), audience, stage, note))
    return tuple(left_out)


def _describe_pull_to_merge(
    requested: RequestedPull,
    item: IssueId,
    prediction: MergePrediction | None,
    reader: PinReader,
    *,
    despite_checks: bool,
) -> MergeListRow:
    """Announce what a merge of ``item`` would do with one pull request."""
    audience = reader.audience
    language = reader.language
    halts = {halted.pull: halted for halted in (prediction.halted if prediction else ()) if halted.is_notable}
    note = lay_out_halt(halts[requested.pull], item, audience, language) if requested.pull in halts else None
    test = ""
    if not requested.despite_checks:
        test = str(announce_test(requested.pull, requested.head, requested.announced_test, audience, language))
    return replace(
        _make_row(requested, audience, note=note),
        tests_users=any(user.tester for user in requested.outside_users),
        checks_files=bool(requested.announced_test.file_checker),
        will_stop=prediction is not None and prediction.will_stop(requested.pull),
        is_tested_again=prediction is not None and prediction.will_test_again(requested.pull),
        pins=str(announce_pins(requested, reader, despite_checks=despite_checks)),
        pin_findings=list_pin_side_effects(requested, reader),
        may_keep_pins=may_keep_pins(requested, audience.state),
        unawaited_checks=str(announce_unawaited_checks(requested, language)),
        method=str(announce_method(requested, language)),
        trial=digest_side_effects(requested, audience.state),
        branch_update=str(announce_update(requested, language)),
        test=test,
    )


def _describe_request(request: MergeRequest, reader: PinReader, command: str) -> tuple[MergeListRow, ...]:
    audience = reader.audience
    language = reader.language
    state = audience.state
    rows = []
    for requested in request.pulls:
        if not audience.can_see_item(requested.pull):
            continue
        current = drop_outdated_stop(requested, request, state)
        stage = _explain_stage(current, audience, language, command)
        facts = (get_fact(stage), name_unshown_side_effects(current, reader))
        note = Markdown(" ").join(filter(None, facts)) + get_advice(stage)
        row = replace(
            _make_row(requested, audience, requested.stage.value, note),
            has_repair_advice=not current.is_fixed and has_repair_advice(current.stage, current.note),
            short_note=_shorten_note(current, state, language),
            steps=list_merge_steps(current, request, audience, language),
        )
        rows.append(row)
    return tuple(rows)


def _shorten_note(requested: RequestedPull, state: State, language: Language) -> str:
    """Return the bare words of a merge whose test has had just the gap that its list announced, or else nothing."""
    gap = find_merged_gap(requested, state)
    announced = requested.announced_test.gap
    is_harmful = requested.pull in LANDINGS.of(state) and LANDINGS.of(state)[requested.pull].is_harmful
    if gap is None or announced is None or is_harmful or set(gap.keys) != set(announced.keys):
        return ""
    return str(TEXTS[language].stage(stage=MergeStage.MERGED.value))


def list_gap_keys(requested: RequestedPull, audience: Audience) -> set[str]:
    """Return a key for each thing that the merge of ``requested`` leaves unchecked, or goes ahead despite."""
    own_keys = requested.announced_test.gap.keys if requested.announced_test.gap else ()
    # A list from before ecos had read the changed files has announced the tests of these users.
    spared_keys = ("followers-spared",) if requested.spares_followers else ()
    return list_problem_keys(requested.outside_users, audience.can_name_repo).union(
        own_keys, spared_keys, requested.announced_test.doubts
    )


def _make_row(
    requested: RequestedPull, audience: Audience, stage: str = "", note: Markdown | None = None
) -> MergeListRow:
    repository = audience.state.repositories[requested.pull.repo].snapshot.name
    ref = IssueRef(repository, requested.pull.number)
    title = audience.get_title_text(requested.pull) or ""
    section = "pull" if is_pull(requested.pull, audience) else "issues"
    url = f"{audience.pages}/{ref.repo}/{section}/{ref.number}"
    return MergeListRow(
        item=str(ref),
        title=title,
        url=url,
        head=requested.head,
        base=requested.base,
        stage=stage,
        note=str(fit_on_one_line(note)) if note else "",
        note_lines=tuple(str(note).split("\n")) if note else (),
        tester=requested.announced_test.profile,
        gap=" ".join(sorted(list_gap_keys(requested, audience))),
        despite_checks=requested.despite_checks,
    )


def _make_warning_row(warning: WordedWarning, audience: Audience) -> MergeListRow:
    row = _make_row(RequestedPull(warning.item, "", ""), audience, note=warning.lines)
    quotes = (detail.quote for detail in warning.details if warning.anchor)
    return replace(row, kind=warning.kind.value, details=warning.details, quote=next(quotes, ""))


def _explain_stage(requested: RequestedPull, audience: Audience, language: Language, command: str) -> Markdown:
    """Describe the stage of a pull request, or ask the reader to rerun its CI if only a person can do that."""
    state = audience.state
    if requested.stage is MergeStage.WAITING and not is_held_by_library_branch(requested.pull, state):
        rerun = find_rerun_by_hand(requested.pull, state)
        if rerun and rerun.kind is FindingKind.RERUN_DUE:
            return word_warnings([rerun], audience, language)[0].lines
    return lay_out_stage(requested, audience, language, command)
