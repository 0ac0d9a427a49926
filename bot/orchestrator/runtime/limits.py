"""How long a replica tolerates failures, and how much it does at once."""

from bot.crews import settings
from bot.frozen import dataclass, field
from bot.github.writes.task import WriteTimeouts
from bot.record.draft import PROPOSAL_EXPIRY, ModelUsage
from bot.vocabulary import DAY, HOUR, Duration

MOST_DOUBLINGS = 20
"""Limits the exponent; the longest pause is reached long before."""


@dataclass(frozen=True, slots=True)
class Polling:
    """How often the issues of an ``active`` and of a ``quiet`` repository are listed, and their other lists.

    ``repositories``: how often those are listed; ``retry``: at least, while GitHub does not answer. ``relations``,
    ``deletions``: how often they are looked for. ``overlap``: how late a list may show a change. ``per_minute``: the
    requests while nothing changes, besides 12 for CI. ``wait``: how long a change is left to its webhook; 0 if none
    come.
    """

    active: Duration = Duration(10_000)
    quiet: Duration = Duration(100_000)
    active_others: Duration = Duration(2 * 60_000)
    quiet_others: Duration = Duration(30 * 60_000)
    repositories: Duration = Duration(60_000)
    retry: Duration = Duration(20_000)
    relations: Duration = HOUR
    deletions: Duration = DAY
    overlap: Duration = Duration(5 * 60_000)
    per_minute: int = 258
    wait: Duration = Duration(0)

    @property
    def beside_webhooks(self) -> bool:
        return self.wait > 0


SLOW_POLLING = Polling(
    active=HOUR,
    quiet=HOUR,
    active_others=DAY,
    quiet_others=DAY,
    repositories=HOUR,
    retry=Duration(5 * 60_000),
    relations=DAY,
    wait=Duration(15 * 60_000),
)
"""Beside webhooks, for those that GitHub never sent."""


@dataclass(frozen=True, slots=True)
class Limits:
    """``first_retry`` doubles up to ``longest_retry``. A cause is parked once gathering has failed for ``outage``, or
    its decision was superseded ``superseded`` times. ``gathering``: concurrent causes. ``acting``: concurrent actions
    of one kind in one installation; GitHub asks for few. ``roll_up_gap``: the minimum time between two edits of a
    roll-up. ``suspended``: the retry interval for a suspended installation, and for a list that GitHub refused.
    ``reconcile``: how often GitHub's deliveries are listed, without those younger than ``grace``, which may still
    arrive. ``overlap``: how far each listing overlaps the previous one, since GitHub may list a delivery late.
    ``renamed``: the retry delay of a reply after a 404; the names of repositories are looked up meanwhile. ``thumbs``:
    how often a proposal is polled for reactions. ``redraft``: the delay between a change of its facts and a new draft
    of a section, so that a burst leads to one draft. ``expiry``: how long a proposal waits for an answer. ``run``,
    ``day``: the model budget of one draft, and of all drafts of a day (UTC). ``asleep``: after so long without a look
    at the clock, the machine has slept; only where something looks more often. ``finds_plan_files``: whether the
    files of repositories are listed, which only a dashboard shows.
    """

    first_retry: Duration = Duration(1_000)
    longest_retry: Duration = Duration(5 * 60_000)
    outage: Duration = Duration(24 * 3_600_000)
    suspended: Duration = Duration(3_600_000)
    reconcile: Duration = Duration(5 * 60_000)
    grace: Duration = Duration(30_000)
    overlap: Duration = Duration(30 * 60_000)
    renamed: Duration = Duration(10_000)
    superseded: int = 10
    roll_up_gap: Duration = Duration(30_000)
    thumbs: Duration = Duration(60_000)
    redraft: Duration = Duration(60_000)
    expiry: Duration = PROPOSAL_EXPIRY
    run: ModelUsage = settings.RUN
    split_run: ModelUsage | None = None
    day: ModelUsage = settings.DAY
    model_reads_code: bool = False
    gathering: int = 64
    acting: int = 4
    polling: Polling | None = None
    asleep: Duration | None = None
    finds_plan_files: bool = False
    timeouts: WriteTimeouts = field(default_factory=WriteTimeouts)

    @property
    def has_webhooks(self) -> bool:
        return self.polling is None or self.polling.beside_webhooks

    def pause(self, failures: int) -> Duration:
        """How long to wait before the next try after ``failures`` in a row."""
        doubled = self.first_retry << min(failures, MOST_DOUBLINGS)
        return Duration(min(doubled, self.longest_retry))
