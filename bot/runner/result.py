"""How an attempt has ended."""

from typing import NamedTuple

from bot.features.claims.runs.arguments import Delivered
from bot.record.clients import AttemptEnding
from bot.runner.git.base_copy import Base


class Result(NamedTuple):
    ending: AttemptEnding
    detail: str
    output: str = ""
    """For the next prompt: that of the set-up or test command, or why the agent changed nothing."""
    pull_request: int | None = None
    broke_off: bool = False
    """What was pushed answers no request for changes."""
    give_back: tuple[int, ...] = ()
    """The tokens of the attempts that failed for the same fault of the profile."""
    base: Base | None = None
    """The base on which set-up or tests have failed."""
    delivered: Delivered | None = None
