"""Keeps a bug in one piece of work from stopping the replica: the work is parked, and everything else goes on."""

from collections.abc import Awaitable, Callable
from hashlib import sha256
from itertools import count
from traceback import walk_tb

from bot.basics.vocabulary import Instant, IssueId, RepoId
from bot.log.errors import Stopped
from bot.orchestrator.runtime.context import WorkerContext
from bot.record import codec
from bot.record.inbound import BackgroundWorkFailed
from bot.record.payload import Received


def describe_failure(error: Exception, activity: str) -> str:
    """Return the reason to record for work that is parked because it raised ``error`` during ``activity``.

    The reason names the place of the error, for a bug report. It lacks the message, which may quote somebody's text.
    """
    return f"{type(error).__name__} while {activity}, at {_locate_error(error)}"


def _locate_error(error: Exception) -> str:
    """Return the innermost module and line of ecos in the traceback of ``error``, or else the innermost of any.

    ``__getitem__`` is skipped, so that a failed ``table[key]`` names the line with that expression.
    """
    places = [
        f"{frame.f_globals.get('__name__', 'template')}:{line}"
        for frame, line in walk_tb(error.__traceback__)
        if frame.f_code.co_name != "__getitem__"
    ]
    return next((place for place in reversed(places) if place.startswith("bot.")), places[-1])


def park_failed_work(
    context: WorkerContext, error: Exception, activity: str, item: IssueId | None = None, repo: RepoId | None = None
) -> None:
    """Park the work that raised ``error``, unless the same failure is parked already.

    ``item`` and ``repo`` say what a retry checks or imports again; see ``BackgroundWorkFailed``.
    """
    failed = BackgroundWorkFailed(describe_failure(error, activity), item, repo)
    if failed not in context.inbounds.values():
        digest = sha256(codec.to_bytes(failed)).hexdigest()[:8]
        cause = f"failed:{context.state.applied_index}:{digest}"
        context.warn(f"parked {cause}: {failed.reason} (a bug in ecos); see `ecos parked`")
        context.scheduler.start(context.propose(Received(failed), cause))


async def run_with_restarts(context: WorkerContext, name: str, run: Callable[[], Awaitable[None]]) -> None:
    """Run a worker. If it raises an exception, park the failure and run the worker again, with growing pauses."""
    for failures in count():
        try:
            return await run()
        except Stopped:
            raise
        except Exception as error:  # noqa: BLE001 whatever it is, the other workers go on
            park_failed_work(context, error, f"{name} ran")
            await context.scheduler.sleep_until(Instant(context.now + context.limits.compute_backoff(failures)))
    return None
