"""Defines a replica's timeouts, retry delays, polling intervals and limits on concurrency."""

from msgspec import field

from bot.basics.backoff import compute_backoff
from bot.basics.record import Record
from bot.basics.vocabulary import DAY, HOUR, Duration
from bot.crews import settings
from bot.github.writes.task import WriteTimeouts
from bot.record.draft import DRAFT_EXPIRY, ModelUsage


class PollingSettings(Record):
    """Says how often ecos polls GitHub for each kind of change."""

    active: Duration = Duration(10_000)
    """How often the issues of an active repository are listed."""
    quiet: Duration = Duration(100_000)
    """How often the issues of a quiet repository are listed."""
    active_others: Duration = Duration(2 * 60_000)
    """How often the other lists of an active repository are read."""
    quiet_others: Duration = Duration(30 * 60_000)
    """How often the other lists of a quiet repository are read."""
    repositories: Duration = Duration(60_000)
    """How often the repositories themselves are listed."""
    retry: Duration = Duration(20_000)
    """The longest interval between two listings of the repositories while GitHub does not answer."""
    relations: Duration = HOUR
    """How often ecos looks for changed relations."""
    deletions: Duration = DAY
    """How often ecos looks for deletions."""
    overlap: Duration = Duration(5 * 60_000)
    """How late a list of GitHub may show a change."""
    per_minute: int = 258
    """The number of requests a minute while nothing changes, besides 12 for CI."""
    wait: Duration = Duration(0)
    """How long a change is left to its webhook. It is 0 if no webhooks come."""

    @property
    def is_beside_webhooks(self) -> bool:
        """Whether webhooks come too, so that polling only finds what they miss."""
        return self.wait > 0


SLOW_POLLING = PollingSettings(
    active=HOUR,
    quiet=HOUR,
    active_others=DAY,
    quiet_others=DAY,
    repositories=HOUR,
    retry=Duration(5 * 60_000),
    relations=DAY,
    wait=Duration(15 * 60_000),
)
"""The settings for polling in addition to webhooks, which finds the webhooks that GitHub never sent."""


class ReplicaLimits(Record):
    """The timeouts, intervals, budgets and limits on concurrency of one replica."""

    first_retry: Duration = Duration(1_000)
    """The delay before the first retry. It doubles with each failure, up to ``longest_retry``."""
    longest_retry: Duration = Duration(5 * 60_000)
    outage: Duration = Duration(24 * 3_600_000)
    """A cause is parked once gathering for it has failed for this long."""
    suspended: Duration = Duration(3_600_000)
    """The retry interval for a suspended installation, and for a list that GitHub refused."""
    reconcile: Duration = Duration(5 * 60_000)
    """How often GitHub's webhook deliveries are listed."""
    grace: Duration = Duration(30_000)
    """Deliveries that are younger than this are left out of the listing, since they may still arrive."""
    overlap: Duration = Duration(30 * 60_000)
    """How far each listing of deliveries overlaps the previous one, since GitHub may list a delivery late."""
    renamed: Duration = Duration(10_000)
    """The retry delay of a reply after a 404. The names of the repositories are looked up meanwhile."""
    superseded: int = 10
    """A cause is parked once its decision was superseded this many times."""
    roll_up_gap: Duration = Duration(30_000)
    """The minimum time between two edits of a roll-up."""
    thumbs: Duration = Duration(60_000)
    """How often a draft is polled for reactions."""
    redraft: Duration = Duration(60_000)
    """The delay between a change of a section's facts and its new draft, so that a burst leads to one draft."""
    expiry: Duration = DRAFT_EXPIRY
    """How long a draft waits for an answer."""
    run: ModelUsage = settings.DEFAULT_RUN_BUDGET
    """The model budget of one draft."""
    split_run: ModelUsage | None = None
    day: ModelUsage = settings.DEFAULT_DAY_BUDGET
    """The model budget of all drafts of one day (UTC)."""
    model_reads_code: bool = False
    gathering: int = 64
    """The number of causes that are gathered concurrently."""
    acting: int = 4
    """The number of concurrent actions of one kind in one installation. GitHub asks for few."""
    polling: PollingSettings | None = None
    asleep: Duration | None = None
    """If the clock was not read for this long, the machine has slept.

    It is set only where something reads the clock more often.
    """
    finds_plan_files: bool = False
    """Whether the files of repositories are listed, and their manifests read."""
    timeouts: WriteTimeouts = field(default_factory=WriteTimeouts)

    @property
    def has_webhooks(self) -> bool:
        return self.polling is None or self.polling.is_beside_webhooks

    def compute_backoff(self, failures: int) -> Duration:
        """Return how long to wait before the next try, after ``failures`` failures in a row."""
        return Duration(compute_backoff(self.first_retry, failures, self.longest_retry))
