"""The table of the limits of each agent profile, with its running agents and what it has used today.

``features/agents/runs`` writes the table.
"""

from bot.basics.record import Record, replace
from bot.basics.vocabulary import DAY, Index, Instant, IssueId, RepoId
from bot.record.clients import AgentAttemptEnding
from bot.state.feature_tables.bookings import AttemptBooking, JobBooking, LimitSettings, Usage
from bot.state.model import State
from bot.state.tables import FeatureTable

PROFILES_PLACEHOLDER_ITEM = IssueId(RepoId(0), 1)
"""The made-up item that all rows of :data:`PROFILE_ACCOUNTS` belong to. Only decisions about agent runs read
its key.
"""


class ProfilePause(Record):
    """A pause during which a profile starts no attempts.

    After a fault, the profile is tried again at ``until``, and this record stays until the profile has
    worked.
    """

    cause: AgentAttemptEnding | None = None
    """One of ``PROFILE_FAULTS``, or ``None`` if a person asked for the pause."""
    until: Instant | None = None
    faults: int = 0
    """How many faults came in a row."""
    only: IssueId | None = None
    """The only issue that has shown the fault so far. That issue may just be hard, so other issues can still start."""

    def is_in_force(self, now: Instant) -> bool:
        return self.until is None or now < self.until


class RunnerBackoff(Record):
    """A period in which a runner starts no attempts, because its machine had faults."""

    runner: str
    repo: RepoId | None
    """The repository in which the runner starts nothing, or None for all repositories."""
    cause: AgentAttemptEnding
    faults: int
    """How many faults the runner's machine had in a row."""
    until: Instant
    """When the runner tries again."""
    since: Instant = Instant(0)
    """For a failure of the base branch, when the first of the consecutive failures was seen."""
    lacks_bubblewrap: bool = False
    """Whether the cause is that bubblewrap does not start."""

    def is_in_force(self, now: Instant) -> bool:
        """Return whether the runner must still hold back at ``now``.

        A backoff for a failing base branch does not expire, since that base would waste an agent. At
        ``until`` the runner tests the base without an agent instead, and reports the result.
        """
        return self.cause is AgentAttemptEnding.BASE_FAILED or now < self.until


class ProfileAccount(Record):
    """The limits of one agent profile, and what the profile has used."""

    declared: LimitSettings = ()
    """The limits that the profile's file declared at the last start."""
    chosen: LimitSettings = ()
    """The limits that a person has set."""
    pause: ProfilePause | None = None
    day: int = 0
    """The day (UTC) that ``today`` refers to."""
    today: Usage = Usage()
    """The usage of the attempts that ended on ``day``.

    It is stored apart from the issues, so that deleting an issue resets nothing.
    """
    running: tuple[AttemptBooking, ...] = ()
    backoffs: tuple[RunnerBackoff, ...] = ()
    opened: int = 0
    """How many pull requests the profile has ever opened."""
    jobs: tuple[JobBooking, ...] = ()


def _update_account_after_transfer(account: ProfileAccount, item: IssueId, new_item: IssueId) -> ProfileAccount:
    """Return ``account`` with its bookings for the transferred ``item`` pointing to ``new_item``."""
    if all(booking.item != item for booking in account.running):
        return account
    running = (replace(booking, item=new_item) if booking.item == item else booking for booking in account.running)
    return replace(account, running=tuple(running))


PROFILE_ACCOUNTS = FeatureTable(
    "accounts", str, ProfileAccount, item=lambda *_: PROFILES_PLACEHOLDER_ITEM, moved=_update_account_after_transfer
)
"""The account of each profile, keyed by the profile's name, which is an agent's name."""


def get_profile_account(profile: str, state: State) -> ProfileAccount:
    """Return the account of ``profile``, or an empty one if it has none yet."""
    return PROFILE_ACCOUNTS.of(state).get(profile, ProfileAccount())


def find_booking(profile: str, token: Index, state: State) -> AttemptBooking | None:
    """Return the booking of the running attempt of ``profile`` with the claim ``token``, or None if there is none."""
    running = get_profile_account(profile, state).running
    return next((booking for booking in running if booking.token == token), None)


def list_job_bookings(state: State) -> list[JobBooking]:
    return [booking for _, account in sorted(PROFILE_ACCOUNTS.of(state).items()) for booking in account.jobs]


def find_job_booking(lease: str, state: State) -> JobBooking | None:
    return next((booking for booking in list_job_bookings(state) if booking.use.name == lease), None)


def get_usage_today(account: ProfileAccount, now: Instant) -> Usage:
    """Return the usage of the attempts of ``account`` that ended today (UTC).

    Setting the clock back does not reset the usage.
    """
    return account.today if account.day >= now // DAY else Usage()


def add_usage_today(account: ProfileAccount, use: Usage, now: Instant) -> ProfileAccount:
    return replace(account, day=max(account.day, now // DAY), today=get_usage_today(account, now) + use)


def charge_profile(branch: State, profile: str, use: Usage, index: Index, now: Instant) -> None:
    """Add ``use`` to what ``profile`` has used today. Every charge of an agent goes through here."""
    PROFILE_ACCOUNTS.put(branch, profile, add_usage_today(get_profile_account(profile, branch), use, now), index)


def store_attempt_booking(branch: State, profile: str, booking: AttemptBooking, index: Index) -> None:
    """Replace the booking of an attempt of ``profile``, if that attempt still runs."""
    account = get_profile_account(profile, branch)
    running = tuple(booking if other.token == booking.token else other for other in account.running)
    PROFILE_ACCOUNTS.put(branch, profile, replace(account, running=running), index)


def store_job_booking(branch: State, job: JobBooking, index: Index) -> None:
    remove_job_booking(branch, job, index)
    account = get_profile_account(job.use.profile, branch)
    PROFILE_ACCOUNTS.put(branch, job.use.profile, replace(account, jobs=(*account.jobs, job)), index)


def remove_job_booking(branch: State, job: JobBooking, index: Index) -> None:
    account = get_profile_account(job.use.profile, branch)
    others = tuple(other for other in account.jobs if other.use.name != job.use.name)
    PROFILE_ACCOUNTS.put(branch, job.use.profile, replace(account, jobs=others), index)
