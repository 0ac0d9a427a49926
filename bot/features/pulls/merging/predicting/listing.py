"""Lists what a request to merge would take, in order, and what it would leave out."""

from collections.abc import Collection, Sequence
from dataclasses import field

from bot.basics.record import Record, replace
from bot.basics.vocabulary import FOREVER, ChangeReach, Instant, IssueId, ItemState, RepoId
from bot.features.pulls.merging.comments.report import CommentReport, fetch_comment_report
from bot.features.pulls.merging.observed.dropped_work import fetch_drop_findings, fetch_dropped_issues
from bot.features.pulls.merging.observed.observed_findings import (
    ObservedFinding,
    add_removal_findings,
    list_comment_findings,
    list_missing_issues,
    list_pulls_with_unread_commands,
)
from bot.features.pulls.merging.observed.outdated_copies import fetch_copy_findings
from bot.features.pulls.merging.outside.reach import fetch_change_reach, list_pulls_to_compare
from bot.features.pulls.merging.remote.remote_repository import (
    MergeablePull,
    fetch_pull,
    find_remote_repository,
    is_any_obstacle_unmet,
)
from bot.features.pulls.merging.request.arguments import NamedRelease
from bot.features.pulls.merging.request.dependencies import map_dependents
from bot.features.pulls.merging.request.named_releases import apply_named_releases
from bot.features.pulls.merging.request.pin_choice import decide_pins
from bot.features.pulls.merging.request.prediction_data import LeftOut, OmissionReason
from bot.features.pulls.merging.request.selection import (
    MergeSelection,
    find_open_pulls,
    find_parts,
    leave_out_inferred_pulls,
    select_pulls,
    sort_for_merging,
)
from bot.features.pulls.merging.testing.testers import choose_merge_test, mark_late_tests
from bot.github.objects import to_actor
from bot.github.pulls import Send
from bot.github.shared_reads import SharedReads
from bot.orchestrator.say.audience import Audience
from bot.record.merge_tests import MergeTestRegistration
from bot.record.snapshots import Actor
from bot.state.base_branches import find_configured_base
from bot.state.feature_tables.branch_inspections import get_change_reach
from bot.state.feature_tables.merges import ALREADY_READY, RequestedPull
from bot.state.feature_tables.pull_tests import list_unmoved_pins
from bot.state.model import State


class MergeListing(Record):
    """The pull requests that a request to merge would take and leave out."""

    pulls: dict[IssueId, MergeablePull]
    """What GitHub shows of the pull requests to merge, in order."""
    left_out: tuple[LeftOut, ...]
    observed: tuple[ObservedFinding, ...] = ()
    is_merged: bool = False
    """Whether all the work is merged already."""
    dependents: dict[IssueId, set[IssueId]] = field(default_factory=dict)
    trusted: frozenset[IssueId] = frozenset()
    """Those of ``pulls`` that come from a branch of their own repository, and whose authors may write there."""
    updatable: frozenset[IssueId] = frozenset()
    """Those of ``trusted`` whose base may require them to be up to date."""
    comments: CommentReport | None = None
    unreadable: frozenset[RepoId] = frozenset()
    """The repositories that are left out since GitHub keeps failing for them."""
    reaches: dict[IssueId, ChangeReach] = field(default_factory=dict)
    """Whom each of ``pulls`` can reach at its listed head commit."""

    def build_requested_pulls(
        self,
        state: State,
        registrations: Sequence[MergeTestRegistration] = (),
        *,
        releases: Sequence[NamedRelease] = (),
        wait_for_pins: bool = False,
    ) -> tuple[RequestedPull, ...]:
        """Return the pull requests to merge, each fixed to its current head commit and base branch.

        Raises UserMistake if one of ``releases`` fits no pin.
        """
        requested_pulls = tuple(
            RequestedPull(
                pull,
                remote_pull.head_commit,
                remote_pull.base_name,
                ready_at=Instant(0) if remote_pull.draft else ALREADY_READY,
                is_for_side_branch=remote_pull.goes_into_side_branch(pull.repo, state),
                is_for_other_base=remote_pull.base_name == find_configured_base(state, pull.repo)
                and not remote_pull.is_for_default_branch,
                dependents=tuple(sorted(self.dependents.get(pull, ()))),
                pins=list_unmoved_pins(pull, remote_pull.head_commit, state),
                may_update=pull in self.updatable,
                reach=self.reaches.get(pull, ChangeReach.ALL_USERS),
                announced_test=choose_merge_test(
                    pull,
                    remote_pull.head_commit,
                    state,
                    is_trusted=pull in self.trusted,
                    own_registrations=registrations,
                ),
            )
            for pull, remote_pull in self.pulls.items()
        )
        requested_pulls = apply_named_releases(requested_pulls, releases, state)
        return decide_pins(mark_late_tests(requested_pulls, state), state, wait_for_pins=wait_for_pins)


async def fetch_merge_listing(
    item: IssueId,
    audience: Audience,
    send: Send,
    written_at: Instant = FOREVER,
    *,
    unreadable: Collection[RepoId] = (),
    compares_files: bool = True,
) -> MergeListing:
    """Fetch what a merge of the pull request or plan ``item`` would take and leave out. Raises Outage.

    Pull requests that joined the plan at or after ``written_at`` are left out. Unless it ``compares_files``, those
    whose head commit ecos has not read count as reaching all users.
    """
    state = audience.state
    open_pulls = find_open_pulls(item, audience)
    old_enough = find_open_pulls(item, audience, written_at)
    shown: dict[IssueId, MergeablePull] = {}
    ordered = sort_for_merging(open_pulls, audience)
    refused = _leave_out_unreadable(ordered, unreadable, audience)
    just_merged = []
    trusted = set()
    of_outsiders = set()
    for pull in ordered:
        if pull in refused:
            continue
        remote_pull = await fetch_pull(pull, state, send)
        if remote_pull is not None and remote_pull.merged_at:
            just_merged.append(pull)
        if remote_pull is None or remote_pull.state != "open":
            continue
        shown[pull] = remote_pull
        is_by_writer = await may_merge(to_actor(remote_pull.user), [pull], state, send)
        if is_by_writer and remote_pull.is_from_own_repository:
            trusted.add(pull)
        if pull != item and not is_by_writer:
            of_outsiders.add(pull)
        if pull not in old_enough:
            refused[pull] = LeftOut(pull, OmissionReason.JOINED_LATER)
        elif pull in of_outsiders:
            refused[pull] = LeftOut(pull, OmissionReason.OUTSIDER)
        elif dropped := await fetch_dropped_issues(pull, remote_pull.head_commit, state, send):
            refused[pull] = LeftOut(pull, OmissionReason.DROPPED_WORK, dropped=tuple(dropped))
    side_pulls = {pull for pull in shown if shown[pull].goes_into_side_branch(pull.repo, state)}
    listed = [pull for pull in ordered if pull in shown or pull in refused]
    selection = select_pulls(listed, audience, refused=refused, side_pulls=side_pulls)
    if just_closed := await _find_just_closed(selection, unreadable, audience, send):
        selection = select_pulls(listed, audience, refused=refused, side_pulls=side_pulls, just_closed=just_closed)
    pulls = {pull: shown[pull] for pull in selection.taken}
    left_out = (*selection.left_out, *leave_out_inferred_pulls(item, audience))
    missing, is_merged = judge_completion(item, selection.taken, left_out, audience, just_merged)
    updatable = [pull for pull in pulls if pull in trusted and await _may_need_update(pull, pulls[pull], state, send)]
    reaches = {pull: get_change_reach(pull, pulls[pull].head_commit, state) for pull in pulls}
    if compares_files:
        for pull in list_pulls_to_compare(pulls, audience):
            reaches[pull] = await fetch_change_reach(pull, pulls[pull], state, send)
    return MergeListing(
        pulls=pulls,
        left_out=left_out,
        observed=tuple(missing),
        is_merged=is_merged,
        dependents=map_dependents([pull for pull in shown if pull not in of_outsiders], audience),
        trusted=frozenset(trusted),
        updatable=frozenset(updatable),
        unreadable=frozenset(unreadable),
        reaches=reaches,
    )


def _leave_out_unreadable(
    pulls: Sequence[IssueId], unreadable: Collection[RepoId], audience: Audience
) -> dict[IssueId, LeftOut]:
    """Leave out the pull requests in ``unreadable``, and those that they need, whose merge may break them."""
    if not unreadable:
        return {}
    left_out = {}
    for pull, dependents in map_dependents(pulls, audience).items():
        if failing := [other for other in (pull, *sorted(dependents)) if other.repo in unreadable]:
            left_out[pull] = LeftOut(pull, OmissionReason.WAITS, unreadable=failing[0])
    return left_out


async def add_observed_findings(
    item: IssueId, listing: MergeListing, audience: Audience, send: SharedReads, written_at: Instant = FOREVER
) -> MergeListing:
    """Return ``listing`` with the findings that only GitHub can tell. Raises Outage."""
    state = audience.state
    pulls = listing.pulls
    comments = await fetch_comment_report(item, audience, send, listing.unreadable)
    observed = (
        *list_comment_findings(comments),
        *await list_pulls_with_unread_commands(pulls, state, send, written_at),
        *await fetch_drop_findings(pulls, state, send),
        *await fetch_copy_findings(pulls, audience, send),
        *listing.observed,
    )
    return replace(listing, comments=comments, observed=await add_removal_findings(observed, pulls, state, send))


def judge_completion(
    item: IssueId,
    taken: Sequence[IssueId],
    left_out: Sequence[LeftOut],
    audience: Audience,
    just_merged: Collection[IssueId] = (),
) -> tuple[list[ObservedFinding], bool]:
    """Return a finding for each issue of ``item`` that ``taken`` lack, and whether all work is merged already."""
    parts = find_parts(item, audience, FOREVER)
    unreadable = (row.pull for row in left_out if row.unreadable)
    missing = list_missing_issues(parts - {item}, [*taken, *just_merged, *unreadable], audience)
    has_merges = any(audience.get_item_state(part) is ItemState.MERGED for part in parts)
    return missing, bool(has_merges or just_merged) and not (taken or left_out or missing)


async def _may_need_update(pull: IssueId, remote_pull: MergeablePull, state: State, send: Send) -> bool:
    """Return whether ecos may update ``pull``, and its base forbids it to be behind, or may do so. Raises Outage."""
    if remote_pull.comes_from_base_or_default(pull.repo, state):
        return False
    if remote_pull.mergeable_state == "behind":
        return True
    remote = find_remote_repository(pull.repo, state, send)
    return remote is not None and await remote.is_protected(remote_pull.base_name)


async def may_merge(person: Actor, pulls: Collection[IssueId], state: State, send: Send) -> bool:
    """Ask GitHub whether ``person`` may write in the repository of each of ``pulls``. Raises Outage."""
    for repo in sorted({pull.repo for pull in pulls}):
        remote = find_remote_repository(repo, state, send)
        if remote is None or not await remote.may_write(person):
            return False
    return True


async def _find_just_closed(
    selection: MergeSelection, unreadable: Collection[RepoId], audience: Audience, send: Send
) -> set[IssueId]:
    """Find the obstacles of ``selection`` that were closed since ecos last read them. Raises Outage."""
    return {
        obstacle
        for obstacle in sorted(selection.obstacles)
        if obstacle.repo not in unreadable and not await is_any_obstacle_unmet([obstacle], audience.state, send)
    }
