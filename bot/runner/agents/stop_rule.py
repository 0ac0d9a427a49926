"""Decides when a running program must be stopped."""

from bot.runner.agents.output import (
    ExitKind,
)
from bot.runner.agents.progress import ProgramProgress

_LINGER_SECONDS = 30
"""How long an agent may keep running without output after it has reported its end."""
EXIT_DESCRIPTIONS: dict[ExitKind, str] = {
    "exited": "finished",
    "crashed": "reported an error",
    "limit": "stopped at a limit of its own",
    "sign-in": "is not signed in, or its key was refused",
    "quota": "has used up its quota",
}
"""The words that describe each ending that an agent can report, to follow the program's name in a sentence."""


def find_reason_to_stop(
    progress: ProgramProgress, max_silence_seconds: float | None, reported_end: ExitKind | None
) -> tuple[ExitKind, str] | None:
    """Return the kind and the description of the ending of a program that must be stopped now, or ``None``."""
    silent_seconds = progress.silent_seconds
    if max_silence_seconds and reported_end and silent_seconds >= min(max_silence_seconds, _LINGER_SECONDS):
        return reported_end, EXIT_DESCRIPTIONS[reported_end]
    if max_silence_seconds and silent_seconds >= max_silence_seconds:
        return "silent", f"was silent for {_format_duration(max_silence_seconds)}"
    stop_at_seconds = progress.outage and progress.outage.stop_at_seconds
    if stop_at_seconds and progress.seconds >= stop_at_seconds and not reported_end:
        return "silent", "stayed silent after an outage of its gateway"
    if progress.most_seconds is not None and progress.counted_seconds >= progress.most_seconds:
        return "limit", f"was stopped after {_format_duration(progress.most_seconds)}"
    spent_dollars = None if reported_end else progress.dollars
    if progress.most_dollars is not None and spent_dollars and spent_dollars >= progress.most_dollars:
        return "limit", f"was stopped after it had spent ${spent_dollars:.2f}"
    return None


def _format_duration(seconds: float) -> str:
    return f"{seconds:.3g} s" if seconds < 120 else f"{seconds / 60:.0f} minutes"
