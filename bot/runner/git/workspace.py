"""Manages the workspace of an issue, from its first attempt to its removal.

The workspace is scratch: its commits are never pushed. Each push is one new commit, built in the runner's
clone from the files that were checked and tested. Each step may be killed at any moment, and repeated. Each
step first commits what an agent has left, so nothing is lost.
"""

from bot.runner.git.workspace_steps.publishing import PublishingSteps
from bot.runner.git.workspace_steps.reverting import RevertingSteps
from bot.runner.git.workspace_steps.set_up import SetUpSteps
from bot.runner.git.workspace_steps.undoing import UndoingSteps


class Workspace(SetUpSteps, RevertingSteps, UndoingSteps, PublishingSteps):
    """The working tree in which agents work on one issue, with the steps that prepare, check and publish the work.

    Call :meth:`prepare` first, and call any method only while no agent runs here. The methods raise Outage.
    They are defined in ``workspace_steps/``.
    """
