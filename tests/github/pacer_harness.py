"""Sample calls, and functions that send them through the pacer."""

from bot.basics.vocabulary import InstallationId, Instant
from bot.github.pacer import Pacer
from bot.github.port import Call, GitHubAnswer

T = Instant(1_780_000_000_000)
ONE, TWO = InstallationId(1), InstallationId(2)
READ = Call(ONE, "GET", "/repos/o/r/issues/1")
COMMENT = Call(ONE, "POST", "/repos/o/r/issues/1/comments")


def instant_after(ms: int) -> Instant:
    """Return the instant ``ms`` milliseconds after ``T``."""
    return Instant(T + ms)


def send(pacer: Pacer, call: Call, now: Instant) -> None:
    """Count a call that is answered at once."""
    pacer.record_send(call, now)
    pacer.record_outcome(call, GitHubAnswer(200), now)


def send_until_throttled(pacer: Pacer, call: Call, now: Instant, *, background: bool = False) -> int:
    """Send ``call`` at ``now`` as often as the pacer allows, and return how many were sent."""
    sent = 0
    while pacer.find_send_time(call, now, background=background) == now:
        send(pacer, call, now)
        sent += 1
    return sent
