"""Tracks the webhooks that GitHub sent and that did not arrive, until they do.

GitHub can redeliver them for some days. Once one is lost for good, all changes since then are imported again.
"""

from bot.record.payload import DeliveryMissed, Reconciled
from bot.state.model import State
from bot.vocabulary import DAY, HOUR, Duration, Index, InstallationId, Instant, RepoId

GITHUB = "github.com"

KEPT = Duration(3 * DAY)
"""How long github.com can send a delivery again; older ones never arrive."""
KEPT_BY_SERVERS = Duration(7 * DAY)
"""The same for a GitHub Enterprise Server."""
LATE = HOUR
"""How long after a change GitHub may send its webhook."""


def kept(state: State) -> Duration:
    """How long the GitHub of this log can send a delivery again."""
    host = state.app.host if state.app is not None else GITHUB
    hosted = host == GITHUB or host.endswith(".ghe.com")
    return KEPT if hosted else KEPT_BY_SERVERS


def begin(branch: State) -> None:
    """What GitHub sent before the log began does not count as missed."""
    branch.reconciled = branch.reconciled or branch.recorded_at


def miss(branch: State, cause: str, missed: DeliveryMissed) -> None:
    branch.missed = branch.missed.set(cause, missed)


def come(branch: State, cause: str) -> None:
    """Note that a delivery arrived, even again: a late one may be noted as missed after it arrived."""
    if cause in branch.missed:
        branch.missed = branch.missed.delete(cause)


def lost(state: State, now: Instant) -> Instant | None:
    """The time since which webhooks are missing that GitHub cannot redeliver; ``None`` if there are none.

    A webhook that never gets through counts a day later, so that many of them lead to one import a day.
    """
    oldest = now - kept(state)
    checked = state.reconciled or now
    late = [missed.at for missed in state.missed.values() if missed.at < oldest]
    if checked >= oldest and min(late, default=oldest) >= oldest - DAY:
        return None
    return Instant(min((checked, *late)) - LATE)


def reconcile(branch: State, reconciled: Reconciled, key: str, index: Index) -> None:
    """All deliveries before ``upto`` arrived or are noted as missed. Drop those that GitHub cannot send again."""
    if reconciled.ignored:
        come(branch, key)
    upto = reconciled.upto
    branch.reconciled = max(branch.reconciled, upto)
    if reconciled.lost is None:
        return
    oldest = upto - kept(branch)
    for cause in [cause for cause, missed in branch.missed.items() if missed.at < oldest]:
        branch.missed = branch.missed.delete(cause)
    read_again(branch, reconciled.lost, index)


def read_again(
    branch: State, since: Instant, index: Index, installation: InstallationId | None = None
) -> None:
    """Import what changed ``since`` then, in the repositories of one installation or of all.

    An import that has not read everything yet begins again.
    """
    for repo, known in branch.repositories.items():
        if installation in (None, known.installation):
            read_again_in(branch, repo, since, index)


def read_again_in(branch: State, repo: RepoId, since: Instant, index: Index) -> None:
    known = branch.repositories.get(repo)
    if known is None or known.installation is None:
        return
    if repo not in branch.imports or repo in branch.changed:
        branch.changed = branch.changed.set(repo, min(since, branch.changed.get(repo, since)))
    branch.imports = branch.imports.set(repo, index)
