"""Keeps a bug in one piece of work from stopping the replica: the work is parked, and everything else goes on."""

from collections.abc import Awaitable, Callable
from hashlib import sha256
from itertools import count
from traceback import extract_tb

from bot.log.outcome import Stopped
from bot.orchestrator.runtime.context import Context
from bot.record import codec
from bot.record.inbound import WorkFailed
from bot.record.payload import Received
from bot.vocabulary import Instant, IssueId, RepoId


def broken(error: Exception, doing: str) -> str:
    """The reason for parking. It lacks the error's message, which may quote somebody's text."""
    return f"{type(error).__name__} while {doing}"


def raised_at(error: Exception) -> str:
    """Where ``error`` was raised, for a bug report."""
    last = extract_tb(error.__traceback__)[-1]
    return f"a bug in ecos, raised in {last.name}, line {last.lineno}"


def park(
    context: Context,
    error: Exception,
    doing: str,
    item: IssueId | None = None,
    repo: RepoId | None = None,
) -> None:
    """Park the work that raised ``error``, unless the same is parked already. See ``WorkFailed`` for the places."""
    failed = WorkFailed(broken(error, doing), item, repo)
    if failed not in context.inbounds.values():
        digest = sha256(codec.to_bytes(failed)).hexdigest()[:8]
        cause = f"failed:{context.state.applied}:{digest}"
        context.warn(f"parked {cause}: {failed.reason} ({raised_at(error)}); see `ecos parked`")
        context.scheduler.start(context.propose(Received(failed), cause))


async def restarted(context: Context, name: str, run: Callable[[], Awaitable[None]]) -> None:
    """Run a worker; after a bug, run it again with growing pauses."""
    for failures in count():
        try:
            return await run()
        except Stopped:
            raise
        except Exception as error:  # noqa: BLE001 whatever it is, the other workers go on
            park(context, error, f"{name} ran")
            await context.scheduler.sleep_until(
                Instant(context.now + context.limits.pause(failures))
            )
    return None
