"""Defines the result of an attempt."""

from typing import NamedTuple

from bot.record.clients import AgentAttemptEnding
from bot.record.proof import UnpublishedChange
from bot.runner.git.fresh_checkout import BaseCommit
from bot.runner_api.pins import FailedCommand, PassedTests
from bot.runner_api.runs import PushedWork


class PlannedPush(NamedTuple):
    """The part of its result that an attempt knows before it pushes."""

    work: PushedWork
    passed: PassedTests | None
    broke_off: bool


class AttemptResult(NamedTuple):
    """How an attempt has ended."""

    ending: AgentAttemptEnding
    detail: str
    output: str = ""
    """Text for the next prompt: the output of the set-up or test command."""
    pull_request: int | None = None
    broke_off: bool = False
    """Whether what was pushed must not count as the answer to a request for changes."""
    give_back: tuple[int, ...] = ()
    """The claim tokens of the attempts that failed because of the same fault of the profile."""
    base: BaseCommit | None = None
    """The base on which set-up or tests have failed."""
    delivered: PushedWork | None = None
    passed: PassedTests | None = None
    failed_command: FailedCommand | None = None
    """The set-up command that fails on ``base``."""
    whole_output: str = ""
    """All that the failed test commands wrote. The next agent gets it as a file."""
    reply: str = ""
    """What the agent answered to remarks, if it changed nothing for them."""
    unpublished: tuple[UnpublishedChange, ...] | None = None
    """What the issue's work lacks after a reply that came with no push."""
    workflow_diff: str = ""
    """The change of workflows that needs an approval."""
