"""The table of recent merges into default branches, and of what they did there.

``features/pulls/merging`` writes it.
"""

from enum import StrEnum

from msgspec import field

from bot.basics.record import Record
from bot.basics.vocabulary import Index, Instant, IssueId, ItemState
from bot.record.snapshots import Actor
from bot.state.check_judge import UnstartedChecks
from bot.state.feature_tables.merges import MERGE_REQUESTS, is_awaiting_merge
from bot.state.feature_tables.pull_tests import list_unmerged_libraries
from bot.state.feature_tables.shared_runs import has_state, list_needed_pulls
from bot.state.model import State
from bot.state.tables import FeatureTable


class BranchHealth(StrEnum):
    """How a default branch is after a merge."""

    UNREAD = "unread"
    PENDING = "pending"
    """A check runs, or is still expected."""
    RED = "red"
    """A check fails that did not fail before the merge."""
    UNTESTED = "untested"
    """The merge landed on another commit than ecos had judged, and no check vouches for the result."""
    FINE = "fine"


class BranchObservation(Record):
    """What GitHub shows of a default branch after a merge."""

    health: BranchHealth = BranchHealth.UNREAD
    branch: str = ""
    commit: str = ""
    """The commit that the merge left on the branch."""
    landed_on: str = ""
    """The newest commit of the branch before the merge."""
    checks: tuple[str, ...] = ()
    """The names of the checks that are pending, or have turned red. On a fine branch, those that have ended."""
    unstarted: UnstartedChecks | None = None
    """Those of the red ``checks`` that never started."""


class Landing(Record):
    """The merge of one pull request into a default branch."""

    at: Instant
    entry: Index
    observation: BranchObservation = field(name="findings")
    judged_base: str = ""
    """The commit into which ecos meant to merge. It is empty after a merge by hand."""
    plan: IssueId | None = None
    """The plan whose request had this pull request together with ``others``."""
    others: tuple[IssueId, ...] = ()
    without_ci: bool = False
    """Whether its request did without CI, so that a check which does not start is no news."""

    @property
    def was_overtaken(self) -> bool:
        """Whether somebody pushed to the branch between ecos's last read and its merge."""
        return bool(self.judged_base) and self.observation.landed_on not in ("", self.judged_base)

    @property
    def is_harmful(self) -> bool:
        """Whether the branch is red, or was overtaken and has not passed since."""
        health = self.observation.health
        return health is BranchHealth.RED or (self.was_overtaken and health is not BranchHealth.FINE)


class OwnMerge(Record):
    """A merge that ecos has made, with the commit that it left on the base."""

    commit: str
    asked_by: Actor


OWN_MERGES = FeatureTable("own-merges", IssueId, OwnMerge)
"""The merge of each pull request that ecos has merged. It outlasts the request."""
LANDINGS = FeatureTable("landings", IssueId, Landing, whole=True)
"""The landing of each pull request that was merged during a request, or that an open one was built on."""


def is_merged_on_request(pull: IssueId, state: State) -> bool:
    """Return whether a person has asked ecos for the merge of ``pull``, which is merged."""
    # The webhook of a merge can come before GitHub's answer to it.
    return pull in OWN_MERGES.of(state) or is_awaiting_merge(pull, state)


def get_branch_health(merged: IssueId, state: State) -> BranchHealth:
    landing = LANDINGS.of(state).get(merged)
    return landing.observation.health if landing else BranchHealth.UNREAD


def list_built_on(pull: IssueId, state: State) -> set[IssueId]:
    """List the pull requests whose code a runner used for the work of ``pull``."""
    unmerged_libraries = list_unmerged_libraries(pull, state.head_commits.get(pull, ""), state)
    stood_in = {needed for stand_in in unmerged_libraries for needed in stand_in.pulls}
    return stood_in.union(list_needed_pulls(pull, state))


def is_held_by_library_branch(pull: IssueId, state: State) -> bool:
    """Return whether a re-run or a new pin of ``pull`` must wait for the default branch of what it was built on.

    The checks there may be what publishes the library.
    """
    is_unsettled = any(
        has_state(needed, ItemState.MERGED, state)
        and get_branch_health(needed, state) not in (BranchHealth.FINE, BranchHealth.UNTESTED)
        for needed in list_built_on(pull, state)
    )
    return is_unsettled and not any(
        requested.pull == pull and request.waives_ci(requested)
        for request in MERGE_REQUESTS.of(state).values()
        for requested in request.waiting_pulls
    )


def has_unread_landing(item: IssueId, state: State, since: Instant = Instant(0)) -> bool:
    """Return whether ecos has yet to read where a merge of the request for ``item`` has landed after ``since``."""
    request = MERGE_REQUESTS.of(state).get(item)
    return request is not None and any(
        (landing := LANDINGS.of(state).get(requested.pull))
        and landing.at > since
        and get_branch_health(requested.pull, state) is BranchHealth.UNREAD
        for requested in request.pulls
    )
