"""Describes what the program of an attempt or a job is doing now. It is only shown, and never enters the log."""

from typing import Annotated, Literal

from msgspec import Meta, Struct

MAX_ACTIVITY_CHARS = 200
ActivityKind = Literal["command", "agent", "tool", "silence", "outage"]


class Activity(Struct, frozen=True):
    """A command runs, or an agent works, waits for its tool, is silent, or waits for its gateway."""

    kind: ActivityKind
    seconds: Annotated[int, Meta(ge=0, le=100_000_000)]
    """For how long that has been so."""
    name: Annotated[str, Meta(max_length=MAX_ACTIVITY_CHARS)] = ""
    """The command, the tool or the gateway. Secrets are masked in it."""
