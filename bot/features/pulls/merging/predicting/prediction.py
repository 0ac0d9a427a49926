"""Has the judge say what a request to merge would do if somebody made it now. All views of a merge show this."""

from collections.abc import Collection, Iterable, Mapping, Sequence
from copy import replace
from functools import partial

from bot.basics.vocabulary import ChangeReach, Index, IssueId, RepoId
from bot.features.pulls.merging.checks.ci_results import fetch_ci_results
from bot.features.pulls.merging.checks.workflow_files import fetch_changed_workflows, fetch_workflows
from bot.features.pulls.merging.guards.check_guard import find_unawaited_checks
from bot.features.pulls.merging.guards.judge import judge_merge
from bot.features.pulls.merging.guards.outages import read_without_failing_repos
from bot.features.pulls.merging.guards.pull_facts import FactGroup, MergeFacts, PullFacts
from bot.features.pulls.merging.guards.stored_facts import collect_pull_facts, collect_stored_facts
from bot.features.pulls.merging.observed.dropped_work import list_dropped_issues
from bot.features.pulls.merging.outside.announcing import add_outside_dependents
from bot.features.pulls.merging.predicting.fact_reader import FactReader
from bot.features.pulls.merging.predicting.listing import MergeListing, fetch_merge_listing
from bot.features.pulls.merging.remote.merge_method import MethodOptions, fetch_method_options
from bot.features.pulls.merging.remote.remote_repository import find_remote_repository
from bot.features.pulls.merging.request.candidate import WAIT_FOR_GITHUB, Halt, MergeCandidate
from bot.features.pulls.merging.request.check_waivers import Waivers, waive_checks
from bot.features.pulls.merging.request.dependencies import list_just_finished_items, map_dependents
from bot.features.pulls.merging.request.pin_choice import decide_pins
from bot.features.pulls.merging.request.prediction_data import HaltedPull, LeftOut, MergePrediction, OmissionReason
from bot.features.pulls.merging.request.selection import (
    find_open_pulls,
    is_by_outsider,
    leave_out_inferred_pulls,
    select_pulls,
    sort_for_merging,
)
from bot.features.pulls.merging.testing.tested import judge_outcome
from bot.features.pulls.merging.testing.testers import mark_late_tests, preview_merge_test
from bot.github.shared_reads import SharedReads
from bot.orchestrator.inputs.command_answer import DASHBOARD_OPERATOR
from bot.orchestrator.say.audience import Audience
from bot.orchestrator.say.merge_sequence import MergeStep, compute_merge_sequence_around, is_pull
from bot.record.snapshots import Actor
from bot.state.base_branches import find_configured_base
from bot.state.feature_tables.branch_inspections import get_change_reach
from bot.state.feature_tables.branches import goes_into_side_branch
from bot.state.feature_tables.landings import LANDINGS
from bot.state.feature_tables.merge_tests import MergeTest, MergeTestOutcome, find_known_failure, list_tests_of_head
from bot.state.feature_tables.merges import MERGE_REQUESTS, MergeRequest, MethodSubstitute, RequestedPull
from bot.state.feature_tables.pull_tests import list_unmoved_pins
from bot.state.feature_tables.repairs import is_open_same_repo_pull
from bot.state.model import State
from bot.state.repo_settings import find_chosen_merge_method


def predict_from_state(
    item: IssueId, audience: Audience, waivers: Waivers | None = None, *, is_alone: bool = False
) -> MergePrediction:
    """Predict a merge of the plan or pull request ``item`` from what ecos has read. Pure.

    Unless a pull request ``is_alone``, those around it are judged too, which takes long in a chain of many.
    """
    state = audience.state
    pulls = sort_for_merging(find_open_pulls(item, audience), audience)
    outsiders = [pull for pull in pulls if pull != item and is_by_outsider(pull, state)]
    refused = {pull: LeftOut(pull, OmissionReason.OUTSIDER) for pull in outsiders}
    for pull in pulls:
        if dropped := list_dropped_issues(pull, state):
            refused.setdefault(pull, LeftOut(pull, OmissionReason.DROPPED_WORK, dropped=tuple(dropped)))
    side_pulls = {pull for pull in pulls if goes_into_side_branch(pull, state)}
    selection = select_pulls(pulls, audience, refused=refused, side_pulls=side_pulls)
    if selection.obstacles and (just_closed := list_just_finished_items(LANDINGS.of(state), audience)):
        selection = select_pulls(pulls, audience, refused=refused, side_pulls=side_pulls, just_closed=just_closed)
    dependents = map_dependents([pull for pull in pulls if pull not in outsiders], audience)
    requested_pulls = [foresee_requested_pull(pull, audience, dependents[pull]) for pull in selection.taken]
    merge = _imagine_request(item, requested_pulls, audience, waivers, is_alone=is_alone)
    left_out = (*selection.left_out, *leave_out_inferred_pulls(item, audience))
    return MergePrediction(selection.taken, left_out, _list_halted_pulls(merge, state))


async def fetch_prediction(
    item: IssueId,
    listing: MergeListing,
    audience: Audience,
    reads: SharedReads,
    *,
    requester: Actor | None = None,
    waivers: Waivers | None = None,
    is_thorough: bool = False,
    is_shown: bool = True,
) -> MergePrediction:
    """Predict the merge of ``listing`` from what GitHub shows now. Raises Outage.

    The ``waivers`` are by default those of the request that is under way. If it ``is_thorough``, which takes many
    more requests, it also names a usual check that has not come, and asks about those around a pull request.
    Only if its list ``is_shown`` does it read which checks the merge would not wait for, and its methods.
    """
    merge = _imagine_request(item, listing.build_requested_pulls(audience.state), audience, waivers)
    merge = replace(merge, request=replace(merge.request, by=requester or DASHBOARD_OPERATOR))
    methods = await _read_from_github(merge, listing, audience, reads, is_thorough=is_thorough, is_shown=is_shown)
    unsure = [pull for pull in listing.pulls if merge.pulls[pull].shown.mergeable is None]
    halts = _list_halted_pulls(merge, audience.state, unsure)
    unawaited = {pull: find_unawaited_checks(merge.pulls[pull], merge) for pull in listing.pulls}
    other_methods = {pull: _find_substitute(merge.pulls[pull], options) for pull, options in methods.items()}
    return MergePrediction(
        tuple(listing.pulls),
        listing.left_out,
        halts,
        asked_github=True,
        reaches=tuple(listing.reaches.items()),
        unawaited=tuple((pull, checks) for pull, checks in unawaited.items() if checks),
        other_methods=tuple((pull, other) for pull in listing.pulls if (other := other_methods.get(pull))),
    )


async def _read_from_github(
    merge: MergeFacts,
    listing: MergeListing,
    audience: Audience,
    reads: SharedReads,
    *,
    is_thorough: bool,
    is_shown: bool,
) -> dict[IssueId, MethodOptions]:
    """Fill in the facts of ``merge``, and return the methods of the pull requests that may need another one."""
    reader = FactReader(merge, audience, reads)
    conflicting = {pull for pull, facts in merge.pulls.items() if facts.shown.mergeable is False}
    methods: dict[IssueId, MethodOptions] = {}

    async def read_facts(pull: IssueId) -> None:
        for group in (FactGroup.PULL, FactGroup.DROPPED_WORK, FactGroup.LANDINGS):
            await reader.read(pull, group)
        facts = merge.pulls[pull]
        # One that is not listed would get a request of its own, for the head and base that it has now.
        merge.pulls[pull] = replace(
            facts, requested=replace(facts.requested, head=facts.shown.head, base=facts.shown.base)
        )
        if is_thorough or pull in listing.pulls:
            await reader.read(pull, FactGroup.RIGHTS)
            await reader.read(pull, FactGroup.REMOVED_COMMITS)
            await reader.read(pull, FactGroup.MUTUAL_CONFLICTS)
        remote = find_remote_repository(pull.repo, audience.state, reads)
        if is_shown and remote and pull in listing.pulls and _may_need_substitute(pull.repo, audience.state):
            methods[pull] = await fetch_method_options(pull, listing.pulls[pull], remote, audience.state)
        with_history = is_thorough or (
            is_shown and (merge.request.without_ci or await _may_lack_a_run(pull, listing, audience, reads))
        )
        if with_history or facts.shown.mergeable_state != "clean" or facts.checks.report.failed:
            await reader.read(pull, FactGroup.CHECKS, with_history=with_history)

    own_pulls = {*listing.pulls, *(row.pull for row in listing.left_out)}
    readable = (pull for pull in merge.pulls if pull.repo not in listing.unreadable)
    pulls = [pull for pull in readable if is_thorough or pull in own_pulls]
    if pulls and pulls[0] in listing.pulls:  # Readers side by side would each ask for the App's rights.
        await reader.read(pulls[0], FactGroup.RIGHTS)
    await reads.read_ahead([partial(read_facts, pull) for pull in pulls])
    for pull in pulls:  # A read ahead hides an outage.
        await read_facts(pull)
        await reader.ask_again_if_unsure(pull)
        facts = merge.pulls[pull]
        if facts.shown.mergeable is None and pull in conflicting:  # GitHub is looking for conflicts anew.
            merge.pulls[pull] = replace(facts, shown=replace(facts.shown, mergeable=False))
    return methods


def _may_need_substitute(repo: RepoId, state: State) -> bool:
    return bool(find_chosen_merge_method(state, repo) or find_configured_base(state, repo))


def _find_substitute(facts: PullFacts, options: MethodOptions) -> MethodSubstitute | None:
    shown = facts.shown
    if shown.mergeable is False:  # Then it is not rebaseable either, and the list names the conflict.
        return options.find_substitute(rebaseable=True)
    may_get_commit = facts.requested.pins or facts.requested.may_update
    return options.find_substitute(None if shown.rebaseable and may_get_commit else shown.rebaseable)


async def _may_lack_a_run(pull: IssueId, listing: MergeListing, audience: Audience, reads: SharedReads) -> bool:
    """Return whether the listed ``pull`` changes a workflow, or has one and no check at all. Raises Outage."""
    remote = find_remote_repository(pull.repo, audience.state, reads)
    if remote is None or pull not in listing.pulls:
        return False
    if await fetch_changed_workflows(listing.pulls[pull], remote):
        return True
    head = listing.pulls[pull].head_commit
    return bool(await fetch_workflows(head, remote)) and not (await fetch_ci_results(head, remote)).checks


async def fetch_thorough_prediction(item: IssueId, audience: Audience, reads: SharedReads) -> MergePrediction:
    """List and predict a merge of ``item`` for ``ecos plan``. Raises Outage."""

    async def read(unreadable: Collection[RepoId]) -> MergePrediction:
        listing = await fetch_merge_listing(item, audience, reads, unreadable=unreadable)
        return await fetch_prediction(item, listing, audience, reads, is_thorough=True)

    return await read_without_failing_repos(item, audience, reads, read)


def _imagine_request(
    item: IssueId,
    requested_pulls: Sequence[RequestedPull],
    audience: Audience,
    waivers: Waivers | None,
    *,
    is_alone: bool = False,
) -> MergeFacts:
    """Return the stored facts of a new request. For a pull request, it also has those around it."""
    state = audience.state
    waivers = waivers or _find_waivers_in_force(item, state)
    around = compute_merge_sequence_around(item, audience).free if is_pull(item, audience) and not is_alone else ()
    pulls = {step.item: foresee_requested_pull(step.item, audience) for step in around}
    pulls.update((requested.pull, requested) for requested in requested_pulls)
    request = MergeRequest(
        by=DASHBOARD_OPERATOR,
        at=max(audience.now or state.recorded_at, state.recorded_at),
        pulls=waive_checks(decide_pins(pulls.values(), state), waivers.named),
        despite_checks=waivers.of_all,
        without_ci=waivers.without_ci,
        entry=Index(state.applied_index + 1),
    )
    if around:
        return _collect_facts_one_by_one(request, {step.item: step for step in around}, audience)
    return replace(collect_stored_facts(request, audience, request.at), is_on=True)


def _find_waivers_in_force(item: IssueId, state: State) -> Waivers:
    requests = MERGE_REQUESTS.of(state)
    request = requests.get(item)
    if request is None or not request.waiting_pulls:
        # The request for a plan also covers its pull requests, and the other way round.
        waived = [
            requested.pull
            for other in requests.values()
            for requested in other.waiting_pulls
            if other.skips_tests(requested)
        ]
        return Waivers(named=waived)
    named = [requested.pull for requested in request.pulls if requested.despite_checks]
    return Waivers(request.despite_checks, named, request.without_ci)


def _collect_facts_one_by_one(
    request: MergeRequest, steps: Mapping[IssueId, MergeStep], audience: Audience
) -> MergeFacts:
    """Collect the facts of pull requests that each get a request of their own, and so hold back no dependency."""
    pulls: dict[IssueId, PullFacts] = {}
    for requested in request.pulls:
        facts = collect_pull_facts(
            MergeCandidate(replace(request, pulls=(requested,)), requested, audience, request.at)
        )
        needed = steps[requested.pull].first if requested.pull in steps else ()
        closers = (closer for item in needed for closer in audience.work.get_neighbours(item).closed_by)
        ahead = tuple(pull for pull in sorted({*needed, *closers}) if pull in pulls)
        pulls[requested.pull] = replace(facts, awaited=ahead, needs=ahead, has_unmet_obstacle=False) if ahead else facts
    return MergeFacts(request=request, pulls=pulls, now=request.at)


def foresee_requested_pull(pull: IssueId, audience: Audience, dependents: Collection[IssueId] = ()) -> RequestedPull:
    """Return ``pull`` as a request would have it, from what ecos has read."""
    head = audience.state.head_commits.get(pull, "")
    may_update = is_open_same_repo_pull(pull, audience.state)
    pins = list_unmoved_pins(pull, head, audience.state)
    return RequestedPull(pull, head, "", pins=pins, may_update=may_update, dependents=tuple(sorted(dependents)))


def foresee_requested_pulls(
    listed: Sequence[IssueId], audience: Audience, reaches: Iterable[tuple[IssueId, ChangeReach]] = ()
) -> tuple[RequestedPull, ...]:
    """Return ``listed`` with the tests, pins and users that a bare request would announce, from what ecos has read.

    The ``reaches`` of a prediction are newer than the stored ones.
    """
    state = audience.state
    predicted = dict(reaches)
    dependents = map_dependents(listed, audience)
    stored = (foresee_requested_pull(pull, audience, dependents[pull]) for pull in listed)
    # Only GitHub knows whether a branch must be up to date.
    pulls = tuple(
        replace(
            requested,
            may_update=False,
            reach=predicted.get(requested.pull) or get_change_reach(requested.pull, requested.head, state),
            is_for_side_branch=goes_into_side_branch(requested.pull, state),
            announced_test=preview_merge_test(requested.pull, requested.head, state),
        )
        for requested in stored
    )
    return add_outside_dependents(decide_pins(mark_late_tests(pulls, state), state), state, audience.can_name_repo)


def _list_halted_pulls(merge: MergeFacts, state: State, unsure: Collection[IssueId] = ()) -> tuple[HaltedPull, ...]:
    """List the judge's halts, and a wait for those in which GitHub has yet to look for conflicts."""
    halts = _judge_with_known_failures(merge, state)
    halts = {pull: halt or (WAIT_FOR_GITHUB if pull in unsure else None) for pull, halt in halts.items()}
    return tuple(HaltedPull(pull, halt.stage, halt.note) for pull, halt in halts.items() if halt)


def _judge_with_known_failures(merge: MergeFacts, state: State) -> dict[IssueId, Halt | None]:
    """Judge ``merge`` as if each failed test failed again, and mark the stops that a pass would end or change."""
    failures: dict[IssueId, Halt | None] = {}
    lasting_failures: dict[IssueId, Halt | None] = {}
    for requested in merge.request.waiting_pulls:
        failure = find_known_failure(requested.pull, requested.head, state, requested.base_digest)
        conflict = _find_tested_conflict(requested, state)
        if not (failure or conflict) or merge.request.skips_tests(requested):
            continue
        # Only a pull request that GitHub has listed has a base and a plan.
        announced_test = (
            requested.announced_test if requested.base else preview_merge_test(requested.pull, requested.head, state)
        )
        # Without a new test, only GitHub's word on a conflict counts.
        if known := (conflict or failure) if announced_test.profile else failure:
            failures[requested.pull] = judge_outcome(known)
        if failure and (
            not announced_test.profile or merge.pulls[requested.pull].github_only
        ):  # No request tests it again.
            lasting_failures[requested.pull] = failures[requested.pull]
    halts = _judge_with_tests(merge, failures)
    after_passes = halts if failures == lasting_failures else _judge_with_tests(merge, lasting_failures)
    for pull, halt in halts.items():
        if halt and halt.note and not halt.is_wait and halt != after_passes[pull]:
            halts[pull] = replace(halt, note=replace(halt.note, is_tested_again=True))
    return halts


def _find_tested_conflict(requested: RequestedPull, state: State) -> MergeTest | None:
    """Return the last test of a pull request if it has met a conflict between just its head and its base."""
    test = next(iter(list_tests_of_head(requested.pull, requested.head, state, requested.base_digest)), None)
    if test is None or test.outcome is not MergeTestOutcome.CONFLICT or test.is_script_outdated:
        return None
    own_files, *siblings = test.files
    has_other_work = len(own_files.commits) > 2 or any(len(files.commits) > 1 for files in siblings)
    return None if has_other_work else test


def _judge_with_tests(merge: MergeFacts, stops: Mapping[IssueId, Halt | None]) -> dict[IssueId, Halt | None]:
    tested = {pull: replace(merge.pulls[pull], test=stop) for pull, stop in stops.items()}
    return judge_merge(replace(merge, pulls=merge.pulls | tested))
