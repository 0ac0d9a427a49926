"""Lists what a merge would take, and records or cancels a person's request to merge.

The terminal and the dashboard share this module. Its coroutines raise Outage.
"""

import asyncio
from collections.abc import Collection, Iterator, Sequence
from contextlib import suppress
from copy import replace
from functools import partial

from bot.api.caller import Caller
from bot.api.calls import Calls
from bot.basics.errors import Outage, UserMistake
from bot.basics.vocabulary import Instant, IssueId, IssueRef, Language, RepoId
from bot.features.pulls.merging.comments.report import fetch_comment_report
from bot.features.pulls.merging.findings.listing import (
    MergeScope,
    drop_repeated_omissions,
    find_rerun_by_hand,
    list_warnings,
)
from bot.features.pulls.merging.findings.repeated_failures import drop_repeated_failures
from bot.features.pulls.merging.findings.warnings import WordedWarning, word_warnings
from bot.features.pulls.merging.guards.check_summary import fetch_check_summary
from bot.features.pulls.merging.guards.outages import read_without_failing_repos
from bot.features.pulls.merging.observed.outdated_copies import fetch_copy_findings
from bot.features.pulls.merging.outside.announcing import add_outside_users, list_problem_keys
from bot.features.pulls.merging.pins.pin_texts import announce_pins
from bot.features.pulls.merging.pins.rehearsal_texts import (
    PinReader,
    list_pin_side_effects,
    name_unshown_side_effects,
)
from bot.features.pulls.merging.predicting.listing import (
    MergeListing,
    add_observed_findings,
    fetch_merge_listing,
    may_merge,
)
from bot.features.pulls.merging.predicting.prediction import fetch_prediction, fetch_thorough_prediction
from bot.features.pulls.merging.predicting.reading_ahead import read_ahead_for_listing
from bot.features.pulls.merging.progress.steps import list_merge_steps
from bot.features.pulls.merging.progress.summary import summarize_merge
from bot.features.pulls.merging.request.arguments import (
    MERGING_OFF_MESSAGE,
    UNREADABLE_STAGE,
    CheckSummary,
    JudgeChecks,
    JudgedChecks,
    ListMerge,
    MergeList,
    MergeListRow,
    NamedRelease,
    RequestMerge,
    ShownPull,
)
from bot.features.pulls.merging.request.check_waivers import Waivers, list_stray_waivers, waive_checks
from bot.features.pulls.merging.request.facts import MergeCalled
from bot.features.pulls.merging.request.list_size import fits_into_one_entry
from bot.features.pulls.merging.request.pin_choice import digest_side_effects, may_keep_pins
from bot.features.pulls.merging.request.prediction_data import MergePrediction
from bot.features.pulls.merging.request.selection import find_open_pulls
from bot.features.pulls.merging.rules import list_cancellations
from bot.features.pulls.merging.testing.tested_texts import announce_test, announce_update, find_merged_gap
from bot.features.pulls.merging.texts import (
    PLAN_COMMAND,
    TEXTS,
    announce_method,
    announce_unawaited_checks,
    describe_stage,
    explain_halt,
    explain_omission,
)
from bot.features.pulls.merging.tools.pacing import choose_sender
from bot.features.pulls.merging.tools.stored_listing import list_merge_from_state
from bot.features.pulls.merging.workers.write import is_merge_under_way
from bot.findings.kinds import FindingKind
from bot.github.pulls import Send
from bot.github.shared_reads import SharedReads
from bot.orchestrator.inputs.command_answer import DASHBOARD_OPERATOR
from bot.orchestrator.say.audience import Audience
from bot.orchestrator.say.merge_sequence import is_pull
from bot.orchestrator.say.reverts import render_revert_notices
from bot.record.merge_tests import MergeTestRegistration, RepositoryPattern
from bot.record.plain import to_plain
from bot.record.snapshots import Actor
from bot.state.feature_tables.job_waits import is_waiting_only_for_runner
from bot.state.feature_tables.landings import LANDINGS, has_unread_landing, is_held_by_library_branch
from bot.state.feature_tables.merges import MERGE_REQUESTS, MergeRequest, MergeStage, RequestedPull, drop_outdated_stop
from bot.state.feature_tables.standing_back import is_standing_back
from bot.state.model import State
from bot.state.views import get_issue_ref
from bot.text.markdown.strip import strip_markdown
from bot.text.templates import Markdown
from bot.work.merged_work import is_work_reverted

STANDS_BACK_MESSAGE = "This installation stands back for another one. Merge there, or run `ecos takeover`."
NO_RIGHT_MESSAGE = "To merge, you need write rights in the repository of each pull request."
NOTHING_TO_MERGE_MESSAGE = "No open pull request here can be merged."
JudgedListing = tuple[MergeListing, MergePrediction]


class ListOutdated(UserMistake):
    """Raised when the pull requests ``changed`` are no longer as they were shown to the person."""

    def __init__(self, changed: list[str]) -> None:
        self._names = Markdown(", ".join(changed))
        super().__init__(self.explain(Language.ENGLISH))

    def explain(self, language: Language) -> str:
        return str(TEXTS[language].changed_since(names=self._names))


async def list_merge_for_terminal(caller: Caller, arguments: ListMerge) -> MergeList:
    item = caller.resolve_item(arguments.item)
    audience = make_audience(caller)
    waived = [*map(caller.resolve_item, arguments.despite_checks_of)]
    listing = MergeListing({}, ())
    prediction = None
    waivers = Waivers(arguments.despite_checks, waived, arguments.without_ci)
    may_be_stored = arguments.may_be_stored and audience.state.policy.merge
    stored = list_merge_from_state(item, audience, waivers) if may_be_stored else None
    if stored:
        listing, prediction = stored
    elif not arguments.only_request:
        send = choose_sender(item, audience, caller.ports)
        listing, prediction = await fetch_judged_listing(item, audience, send, waivers)
    _refuse_stray_waivers(waived, listing, audience)
    merge_list = describe_merge(
        item,
        listing,
        audience,
        Language.ENGLISH,
        prediction=prediction,
        command=f"ecos plan '{get_issue_ref(audience.state, item)}'",
        releases=arguments.releases,
        waived=waived,
        despite_checks=arguments.despite_checks,
        registrations=arguments.offers,
        wait_for_pins=arguments.wait_for_pins,
    )
    return replace(merge_list, is_stored=stored is not None)


async def judge_checks_for_terminal(caller: Caller, arguments: JudgeChecks) -> JudgedChecks:
    """Judge the checks of pull requests, and the merge of a plan, for ``ecos plan``. Raises UserMistake."""
    audience = make_audience(caller)
    item = caller.resolve_item(arguments.item) if arguments.item else None
    reads = _start_shared_reads(choose_sender(item, audience, caller.ports) if item else caller.ports.github.send)
    pulls = [*map(caller.resolve_item, arguments.pulls)]
    summaries: dict[IssueId, CheckSummary | None] = {}

    async def fetch_summary(pull: IssueId) -> None:
        summaries[pull] = await fetch_check_summary(pull, audience, reads)

    await reads.read_ahead([partial(fetch_summary, pull) for pull in pulls])
    prediction = None
    comments = None
    if item:
        with suppress(Outage):
            prediction = await fetch_thorough_prediction(item, audience, reads)
        with suppress(Outage):
            comments = await fetch_comment_report(item, audience, reads)
    findings = tuple(map(to_plain, await fetch_copy_findings(pulls, audience, reads)))
    return JudgedChecks(tuple(map(summaries.get, pulls)), to_plain(prediction), to_plain(comments), findings)


async def request_merge_for_terminal(calls: Calls, caller: Caller, arguments: RequestMerge) -> bool:
    """Request or cancel a merge for the operator, and return whether anything was requested or cancelled.

    Raises UserMistake.
    """
    item = caller.resolve_item(arguments.item)
    audience = make_audience(caller)
    if arguments.cancel:
        return await cancel_merge(calls, item, audience)
    waived = [*map(caller.resolve_item, arguments.despite_checks_of)]
    await request_merge(calls, DASHBOARD_OPERATOR, item, audience, arguments, waived=waived)
    return True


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
    pulls = add_outside_users(pulls, state, audience.can_name_repo, registrations)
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
        note = explain_omission(row, audience, language, command)
        if conflict := conflicts.get(row.pull):
            note = TEXTS[language].two_waits(first=note, second=explain_halt(conflict, item, audience, language))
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
    note = explain_halt(halts[requested.pull], item, audience, language) if requested.pull in halts else ""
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
        note = _explain_stage(current, audience, language, command)
        row = replace(
            _make_row(requested, audience, requested.stage.value),
            note=f"{note} {name_unshown_side_effects(current, reader)}".rstrip(),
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


async def request_merge(
    calls: Calls,
    requester: Actor,
    item: IssueId,
    audience: Audience,
    arguments: RequestMerge,
    *,
    waived: Sequence[IssueId] = (),
) -> None:
    """Record a request to merge exactly the pull requests that the person was shown. Raises UserMistake."""
    state = calls.replica.state
    requested_at = calls.ports.now()
    send = choose_sender(item, audience, calls.ports)
    if not state.policy.merge:
        raise UserMistake(MERGING_OFF_MESSAGE)
    if is_standing_back(state):
        raise UserMistake(STANDS_BACK_MESSAGE)
    reads = _start_shared_reads(send)
    await read_ahead_for_listing(sorted(find_open_pulls(item, audience)), audience, reads, with_findings=False)
    listing = await read_without_failing_repos(
        item, audience, reads, lambda unreadable: fetch_merge_listing(item, audience, reads, unreadable=unreadable)
    )
    failing = {str(get_issue_ref(state, row.unreadable)) for row in listing.left_out if row.unreadable}
    if names := ", ".join(shown.item for shown in arguments.pulls if shown.item in failing):
        raise Outage(f"GitHub has begun to fail for {names}. Ask again to merge the others")
    registrations = (*_list_promised_tests(arguments.pulls), *arguments.offers)
    listed = listing.build_requested_pulls(
        state, registrations, releases=arguments.releases, wait_for_pins=arguments.wait_for_pins
    )
    # A pull request that has come since the list is not merged, so its repository stays outside.
    asked = [requested for requested in listed if _identify_pull(requested, state) in arguments.pulls]
    pulls = add_outside_users(asked, state, audience.can_name_repo, arguments.offers)
    current = {_identify_pull(requested, state): requested for requested in pulls}
    if changed := [shown.item for shown in arguments.pulls if not _is_as_shown(current.get(shown), shown, audience)]:
        raise ListOutdated(changed)
    if not pulls:
        raise UserMistake(NOTHING_TO_MERGE_MESSAGE)
    if not await may_merge(requester, [requested.pull for requested in pulls], state, send):
        raise UserMistake(NO_RIGHT_MESSAGE)
    _refuse_stray_waivers(waived, listing, audience)
    pulls = waive_checks(pulls, waived)
    listed_at = Instant(max(0, min(arguments.listed_at, requested_at)))
    request = MergeRequest(
        requester, requested_at, pulls, arguments.despite_checks, listed_at=listed_at, without_ci=arguments.without_ci
    )
    call = MergeCalled(item, request)
    if not fits_into_one_entry(call):
        raise UserMistake(str(TEXTS[Language.ENGLISH].list_too_long(is_comment=False)))
    await calls.submit_and_await_decision(call)


def _identify_pull(requested: RequestedPull, state: State) -> ShownPull:
    return ShownPull(str(get_issue_ref(state, requested.pull)), requested.head, requested.base)


def _is_as_shown(requested: RequestedPull | None, shown: ShownPull, audience: Audience) -> bool:
    """Return whether the pull request is still listed, and no test has found anything that its row did not name."""
    if requested is None:
        return False
    if shown.trial is not None and digest_side_effects(requested, audience.state) not in ("", shown.trial):
        return False
    return shown.gap is None or _list_gap_keys(requested, audience) <= {*shown.gap.split()}


def _list_gap_keys(requested: RequestedPull, audience: Audience) -> set[str]:
    """Return a key for each thing that the merge of ``requested`` leaves unchecked, or goes ahead despite."""
    own_keys = requested.announced_test.gap.keys if requested.announced_test.gap else ()
    # A list from before ecos had read the changed files has announced the tests of these users.
    spared_keys = ("followers-spared",) if requested.spares_followers else ()
    return list_problem_keys(requested.outside_users, audience.can_name_repo).union(
        own_keys, spared_keys, requested.announced_test.doubts
    )


def _list_promised_tests(pulls: Sequence[ShownPull]) -> Iterator[MergeTestRegistration]:
    """Yield the tests that the list has announced. They hold even if their runner has stopped since."""
    for shown in pulls:
        if shown.tester:
            repository = shown.item.partition("#")[0].casefold()
            yield MergeTestRegistration(shown.tester, (RepositoryPattern(repository, has_tests=True),))


async def cancel_merge(calls: Calls, item: IssueId, audience: Audience) -> bool:
    """Cancel the waiting merges of ``item``, and return whether there were any."""
    pulls = tuple(sorted(find_open_pulls(item, audience)))
    if not list_cancellations(item, pulls, calls.replica.state):
        return False
    await calls.submit_and_await_decision(MergeCalled(item, None, pulls))
    return True


def _refuse_stray_waivers(waived: Sequence[IssueId], listing: MergeListing, audience: Audience) -> None:
    """Raise UserMistake if ``--despite-checks-of`` names something that the merge does not take."""
    state = audience.state
    if stray := list_stray_waivers(waived, listing.pulls, state):
        listed = ", ".join(str(get_issue_ref(state, pull)) for pull in listing.pulls)
        raise UserMistake(
            f"--despite-checks-of names {get_issue_ref(state, stray[0])}, "
            f"which is not among the pull requests to merge: {listed or 'there are none'}"
        )


async def fetch_judged_listing(
    item: IssueId, audience: Audience, send: Send, waivers: Waivers | None = None, *, requester: Actor | None = None
) -> JudgedListing:
    """Fetch what a merge of ``item`` would take, with its warnings, and what would come of it."""
    reads = _start_shared_reads(send)
    await read_ahead_for_listing(sorted(find_open_pulls(item, audience)), audience, reads)

    async def read(unreadable: Collection[RepoId]) -> JudgedListing:
        listing = await fetch_merge_listing(item, audience, reads, unreadable=unreadable)
        listing = await add_observed_findings(item, listing, audience, reads)
        return listing, await fetch_prediction(item, listing, audience, reads, requester=requester, waivers=waivers)

    return await read_without_failing_repos(item, audience, reads, read)


def _start_shared_reads(send: Send) -> SharedReads:
    return SharedReads(send, lambda coroutines: asyncio.gather(*coroutines))


def make_audience(caller: Caller) -> Audience:
    ports = caller.ports
    return Audience(caller.state, ports.history.get_text, ports.pages, None, ports.now())


def _make_row(requested: RequestedPull, audience: Audience, stage: str = "", note: str = "") -> MergeListRow:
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
        note=str(note),
        tester=requested.announced_test.profile,
        gap=" ".join(sorted(_list_gap_keys(requested, audience))),
        despite_checks=requested.despite_checks,
    )


def _make_warning_row(warning: WordedWarning, audience: Audience) -> MergeListRow:
    row = _make_row(RequestedPull(warning.item, "", ""), audience, note=warning.words)
    quotes = (remark.quote for remark in warning.details if warning.anchor)
    return replace(row, kind=warning.kind.value, details=warning.details, quote=next(quotes, ""))


def _explain_stage(requested: RequestedPull, audience: Audience, language: Language, command: str) -> str:
    """Describe the stage of a pull request, or ask the reader to rerun its CI if only a person can do that."""
    state = audience.state
    if requested.stage is MergeStage.WAITING and not is_held_by_library_branch(requested.pull, state):
        rerun = find_rerun_by_hand(requested.pull, state)
        if rerun and rerun.kind is FindingKind.RERUN_DUE:
            return word_warnings([rerun], audience, language)[0].words
    return str(describe_stage(requested, audience, language, command))
