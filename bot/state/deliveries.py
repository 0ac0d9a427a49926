"""Tracks the webhooks that GitHub sent and that did not arrive, until they do.

GitHub can redeliver them for some days. Once one is lost for good, all changes since then are imported again.
"""

from bot.basics.vocabulary import DAY, HOUR, Duration, Index, InstallationId, Instant, RepoId
from bot.record.payload import DeliveryMissed, WebhookDeliveriesReconciled
from bot.state.model import State

GITHUB_HOST = "github.com"

REDELIVERY_WINDOW = Duration(3 * DAY)
"""How long github.com can send a delivery again. Older deliveries never arrive."""
ENTERPRISE_SERVER_REDELIVERY_WINDOW = Duration(7 * DAY)
"""How long a GitHub Enterprise Server can send a delivery again."""
MAX_WEBHOOK_DELAY = HOUR
"""How long after a change GitHub may send its webhook."""


def get_redelivery_window(state: State) -> Duration:
    """Return how long the GitHub instance that this log belongs to can send a delivery again."""
    host = state.app.host if state.app is not None else GITHUB_HOST
    is_hosted_by_github = host == GITHUB_HOST or host.endswith(".ghe.com")
    return REDELIVERY_WINDOW if is_hosted_by_github else ENTERPRISE_SERVER_REDELIVERY_WINDOW


def start_tracking_deliveries(branch: State) -> None:
    """Set the time from which deliveries are tracked, unless it is set already.

    What GitHub sent before the log began does not count as missed.
    """
    branch.reconciled_until = branch.reconciled_until or branch.recorded_at


def record_missed_delivery(branch: State, cause: str, missed: DeliveryMissed) -> None:
    branch.missed_deliveries = branch.missed_deliveries.set(cause, missed)


def record_delivery_arrival(branch: State, cause: str) -> None:
    """Remove the delivery ``cause`` from the missed ones, since it has arrived.

    This applies to a repeated arrival too, because a late delivery may be recorded as missed after it first
    arrived.
    """
    if cause in branch.missed_deliveries:
        branch.missed_deliveries = branch.missed_deliveries.delete(cause)


def find_start_of_lost_deliveries(state: State, now: Instant) -> Instant | None:
    """Return the time since which webhooks are missing that GitHub can no longer redeliver, or None if none are.

    A webhook that never gets through counts only a day later, so that many of them lead to one import a day.
    """
    oldest_redeliverable = now - get_redelivery_window(state)
    reconciled_until = state.reconciled_until or now
    expired_times = [missed.at for missed in state.missed_deliveries.values() if missed.at < oldest_redeliverable]
    if (
        reconciled_until >= oldest_redeliverable
        and min(expired_times, default=oldest_redeliverable) >= oldest_redeliverable - DAY
    ):
        return None
    return Instant(min((reconciled_until, *expired_times)) - MAX_WEBHOOK_DELAY)


def apply_reconciliation(branch: State, reconciled: WebhookDeliveriesReconciled, key: str, index: Index) -> None:
    """Record that all deliveries before ``reconciled.upto`` have arrived or are noted as missed.

    If some are lost for good, drop those that GitHub cannot send again, and import the changes since then.
    """
    if reconciled.ignored:
        record_delivery_arrival(branch, key)
    upto = reconciled.upto
    branch.reconciled_until = max(branch.reconciled_until, upto)
    if reconciled.lost is None:
        return
    oldest_redeliverable = upto - get_redelivery_window(branch)
    for cause in [cause for cause, missed in branch.missed_deliveries.items() if missed.at < oldest_redeliverable]:
        branch.missed_deliveries = branch.missed_deliveries.delete(cause)
    schedule_reimports(branch, reconciled.lost, index)


def schedule_reimports(branch: State, since: Instant, index: Index, installation: InstallationId | None = None) -> None:
    """Schedule an import of what changed after ``since``, in the repositories of ``installation`` or in all of them.

    An import that has not read everything yet begins again.
    """
    for repo, repository in branch.repositories.items():
        if installation in (None, repository.installation):
            schedule_repository_reimport(branch, repo, since, index)


def schedule_repository_reimport(branch: State, repo: RepoId, since: Instant, index: Index) -> None:
    """Schedule an import of what changed in ``repo`` after ``since``, if ecos is installed there.

    A first import that has not finished begins again in full.
    """
    repository = branch.repositories.get(repo)
    if repository is None or repository.installation is None:
        return
    if repo not in branch.imports or repo in branch.import_changes_since:
        branch.import_changes_since = branch.import_changes_since.set(
            repo, min(since, branch.import_changes_since.get(repo, since))
        )
    branch.imports = branch.imports.set(repo, index)
