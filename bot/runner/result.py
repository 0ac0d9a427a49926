"""Defines the result of an attempt."""

from typing import NamedTuple

from bot.record.clients import AgentAttemptEnding
from bot.record.proof import UnpublishedChange
from bot.runner.git.fresh_checkout import BaseCommit
from bot.runner_api.pins import FailedCommand, PassedTests
from bot.runner_api.runs import PushedWork, ScriptFailure


class AttemptResult(NamedTuple):
    """How an attempt has ended. Before a push, the bot is told the result that it is to have."""

    ending: AgentAttemptEnding
    detail: str
    output: str = ""
    """Text for the next prompt: the output of the set-up or test command."""
    pull_request: int | None = None
    leaves_requests_open: bool = False
    """Whether the push answers no request for changes, since its agent broke off or changed nothing."""
    give_back: tuple[int, ...] = ()
    """The claim tokens of the attempts that failed because of the same fault of the profile."""
    base: BaseCommit | None = None
    """The base on which set-up or tests have failed."""
    delivered: PushedWork | None = None
    passed: PassedTests | None = None
    failed_command: FailedCommand | None = None
    """The command that holds up the repository, such as a set-up command that fails on ``base``."""
    whole_output: str = ""
    """All that the failed test commands wrote. The next agent gets it as a file."""
    reply: str = ""
    """What the agent answered to remarks, if it changed nothing for them."""
    unpublished: tuple[UnpublishedChange, ...] | None = None
    """What the issue's work lacks after a reply that came with no push."""
    workflow_diff: str = ""
    """The change of workflows that needs an approval."""
    printed: str = ""
    """What the failed programs wrote, for a script's question. It lacks the runner's own lines."""
    failed_tests: tuple[str, ...] = ()
    """The tests that newly fail. The end of ``printed`` may show only old failures."""
    exit_code: int | None = None
    """The code with which a script has failed."""
    cause: str = ""
    """Chooses the French words for ``detail`` in a script's question, if ``ending`` does not tell which they are."""
    subject: str = ""
    """The command or the path that those words name."""
    script_failure: ScriptFailure | None = None
    foreign_head: str = ""
    """The newest commit of a branch that has a person's work, which a script's result would replace."""

    @property
    def has_pushed_code(self) -> bool:
        """Whether the attempt has pushed more than documents and data."""
        files = self.delivered.proof.files if self.delivered and self.delivered.proof else None
        return self.delivered is not None and not (files and files.changes_only_documents)
