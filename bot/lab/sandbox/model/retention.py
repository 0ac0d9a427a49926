"""GitHub deletes workflow runs, check runs and commit statuses after 90 days, and tells nobody."""

from bot.basics.persistent_map import Map
from bot.basics.record import replace
from bot.basics.vocabulary import DAY, Instant
from bot.lab.sandbox.model.store import Store

CHECK_RETENTION_MS = 90 * DAY


def delete_checks_until(store: Store, last_time: Instant) -> Store:
    """Delete the runs, checks and statuses that began at ``last_time`` or earlier. A run takes all its jobs along."""
    runs = {run.id: run for run in store.workflows.values() if run.at > last_time}
    checks = {
        check.id: check
        for check in store.checks.values()
        if (check.run in runs if check.run else check.started_at > last_time)
    }
    checked = {sha: tuple(check for check in ids if check in checks) for sha, ids in store.checked.items()}
    statuses = {
        sha: tuple(status for status in of_commit if status.at > last_time) for sha, of_commit in store.statuses.items()
    }
    return replace(
        store,
        workflows=Map(runs),
        checks=Map(checks),
        checked=Map({sha: ids for sha, ids in checked.items() if ids}),
        statuses=Map({sha: listed for sha, listed in statuses.items() if listed}),
        logs=Map({job: log for job, log in store.logs.items() if job in checks}),
    )


def find_next_expiry(store: Store, now: Instant) -> Instant:
    """Return the earliest time at which a run, check or status can expire, also one that begins after ``now``."""
    times = (
        *(run.at for run in store.workflows.values()),
        *(check.started_at for check in store.checks.values() if not check.run),
        *(status.at for listed in store.statuses.values() for status in listed),
    )
    return Instant(min((now, *times)) + CHECK_RETENTION_MS)
