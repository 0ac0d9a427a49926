"""The table of the pushes that runners have begun, and for which they have reported no pull request yet.

``features/agents/runs`` writes the table.
"""

from msgspec import field

from bot.basics.record import Record
from bot.basics.vocabulary import Index, IssueId
from bot.state.feature_tables.pushed_commits import PushedCommit
from bot.state.feature_tables.shared_runs import SharedRunMember
from bot.state.tables import FeatureTable


class PendingPush(Record):
    """All that ecos needs to record an attempt's success, if the work reaches a pull request without a report."""

    profile: str
    runner: str
    token: Index
    """The token of the attempt."""
    pushed: PushedCommit | None = field(name="delivery", default=None)
    """What the runner has announced, with the issue in place of the pull request. Older entries lack it."""
    member: SharedRunMember | None = None
    """The issue's place in its shared run, which it loses when its attempt fails."""
    repaired_pull: IssueId | None = None
    """The pull request that the push repairs."""
    repaired_causes: tuple[str, ...] = ()
    """The keys of the causes with which that repair began."""


PENDING_PUSHES = FeatureTable("pending-pushes", IssueId, PendingPush)
"""The last push that was begun for each issue. It stays until the work has its pull request, or the issue ends."""
