"""How long a replica tolerates failures, and how much it does at once."""

from bot.crews import settings
from bot.frozen import dataclass, field
from bot.github.writes.task import WriteTimeouts
from bot.record.draft import Spent
from bot.vocabulary import DAY, Duration

MOST_DOUBLINGS = 20
"""Limits the exponent; the longest pause is reached long before."""


@dataclass(frozen=True, slots=True)
class Limits:
    """``first_retry`` doubles up to ``longest_retry``. A cause that cannot be gathered for ``outage`` is parked, as is
    one whose decision was superseded ``superseded`` times. ``gathering``: causes gathered for at once. ``acting``:
    actions of one kind in one installation that run at once; GitHub asks for few. ``roll_up_gap``: between two edits of
    one roll-up, so that a burst of events costs a few. ``suspended``: after how long a suspended installation is
    checked again, as is a list that GitHub did not show. ``reconcile``: how often GitHub's deliveries are listed,
    without those younger than ``grace``, which may still arrive; ``overlap``: how far each look goes back before the
    end of the last one, since GitHub may list a delivery late. ``renamed``: until a reply is written again where
    GitHub found nothing; the names of repositories are looked up meanwhile. ``thumbs``: how often a proposal is checked
    for reactions. ``redraft``: how long after a change of its facts a section is drafted again, so that a burst leads
    to one draft. ``expiry``: how long a proposal waits for an answer. ``run``, ``day``: how much one draft, and all
    drafts of a day (UTC), may use models.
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
    expiry: Duration = Duration(14 * DAY)
    run: Spent = settings.RUN
    day: Spent = settings.DAY
    gathering: int = 64
    acting: int = 4
    timeouts: WriteTimeouts = field(default_factory=WriteTimeouts)

    def pause(self, failures: int) -> Duration:
        """How long to wait before the next try after ``failures`` in a row."""
        doubled = self.first_retry << min(failures, MOST_DOUBLINGS)
        return Duration(min(doubled, self.longest_retry))
