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
from bot.basics.vocabulary import Instant, IssueId, Language, RepoId
from bot.features.pulls.merging.comments.report import fetch_comment_report
from bot.features.pulls.merging.guards.check_summary import fetch_check_summary
from bot.features.pulls.merging.guards.outages import read_without_failing_repos
from bot.features.pulls.merging.observed.outdated_copies import fetch_copy_findings
from bot.features.pulls.merging.outside.announcing import add_outside_dependents
from bot.features.pulls.merging.predicting.listing import (
    MergeListing,
    add_observed_findings,
    fetch_merge_listing,
    may_merge,
)
from bot.features.pulls.merging.predicting.prediction import fetch_prediction, fetch_thorough_prediction
from bot.features.pulls.merging.predicting.reading_ahead import read_ahead_for_listing
from bot.features.pulls.merging.request.arguments import (
    MERGING_OFF_MESSAGE,
    CheckSummary,
    JudgeChecks,
    JudgedChecks,
    ListMerge,
    MergeList,
    RequestMerge,
    ShownPull,
)
from bot.features.pulls.merging.request.check_waivers import Waivers, list_stray_waivers, waive_checks
from bot.features.pulls.merging.request.facts import MergeCalled
from bot.features.pulls.merging.request.list_size import fits_into_one_entry
from bot.features.pulls.merging.request.pin_choice import digest_side_effects
from bot.features.pulls.merging.request.prediction_data import MergePrediction
from bot.features.pulls.merging.request.selection import find_open_pulls
from bot.features.pulls.merging.rules import list_cancellations
from bot.features.pulls.merging.texts import (
    TEXTS,
)
from bot.features.pulls.merging.tools.description import describe_merge, list_gap_keys
from bot.features.pulls.merging.tools.pacing import choose_sender
from bot.features.pulls.merging.tools.stored_listing import list_merge_from_state
from bot.github.pulls import Send
from bot.github.shared_reads import SharedReads
from bot.orchestrator.inputs.command_answer import DASHBOARD_OPERATOR
from bot.orchestrator.say.audience import Audience
from bot.record.merge_tests import MergeTestRegistration, RepositoryPattern
from bot.record.plain import to_plain
from bot.record.snapshots import Actor
from bot.state.feature_tables.merges import MergeRequest, RequestedPull
from bot.state.feature_tables.standing_back import is_standing_back
from bot.state.model import State
from bot.state.views import get_issue_ref
from bot.text.templates import Markdown

STANDS_BACK_MESSAGE = "This installation stands back for another one. Merge there, or run `ecos takeover`."
NO_RIGHT_MESSAGE = "To merge, you need write access in the repository of each pull request."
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
    pulls = add_outside_dependents(asked, state, audience.can_name_repo, arguments.offers)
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
    return shown.gap is None or list_gap_keys(requested, audience) <= {*shown.gap.split()}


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
