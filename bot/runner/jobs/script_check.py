"""Runs a pull request's script on a base that has moved, to learn whether its merge still gives the script's result."""

from bot.basics.vocabulary import RepoId
from bot.runner.agents.log import add_to_log
from bot.runner.folder import IssueFiles
from bot.runner.git.diff import read_diff_digest
from bot.runner.git.fresh_checkout import BaseCommit
from bot.runner.jobs.head_merger import JobOutdated
from bot.runner.parts import RunnerParts
from bot.runner.previews.scratch_clone import clone_tip
from bot.runner.previews.script_trial import ScriptTrials
from bot.runner.previews.trial_tree import TrialFailed, TrialTree
from bot.runner_api.previews import PreviewTarget
from bot.system.private_files import make_private_folder


async def is_result_outdated(parts: RunnerParts, base: BaseCommit, merged: str, task: str, files: IssueFiles) -> bool:
    """Return whether the script fails on the base branch ``base``, or changes it otherwise than ``merged`` does.

    ``task`` is the text of the script's issue. Raises JobOutdated, CannotStart, Outage and OSError.
    """
    make_private_folder(files.scratch)
    target = PreviewTarget(RepoId(base.remote.id), base.repository)
    async with clone_tip(parts, target, files.scratch / "script") as clone:
        if clone.commit != base.commit:
            raise JobOutdated
        try:
            sighting = await ScriptTrials(parts, task, parts.profile.timeout).try_script(TrialTree(parts, clone), files)
        except TrialFailed:  # The attempt that follows asks the person, with the cause.
            return True
    if sighting.change == await read_diff_digest(parts.workspaces.get_clone(base.remote).git, base.commit, merged):
        return False
    add_to_log(files.log, f"The script gives another result on the newest commit of {base.branch}.")
    return True
