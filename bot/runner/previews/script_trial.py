"""Runs a script in scratch checkouts as an attempt would, with its wrapper, its variables and its set-up."""

import asyncio
from collections.abc import Collection

from bot.record.previews import Sighting
from bot.record.proof import UnpublishedReason
from bot.runner.agents import supervise
from bot.runner.agents.launch import LaunchSpec
from bot.runner.agents.local_sources import read_local_files
from bot.runner.agents.log import list_filled_lines
from bot.runner.agents.progress import ProgramProgress
from bot.runner.agents.summary import SummaryStore
from bot.runner.folder import IssueFiles
from bot.runner.git.intent import WorkIntent
from bot.runner.git.project_files import read_project_files
from bot.runner.git.unpublished.ignored import judge_ignored_files
from bot.runner.libraries.checkout import PlainCheckout, prepare_checkout
from bot.runner.libraries.private import fetch_git_dependencies
from bot.runner.libraries.surroundings import Surroundings
from bot.runner.parts import RunnerParts
from bot.runner.previews.trial_tree import NO_ISSUE, TrialFailed, TrialTree
from bot.runner.testing.set_up import run_set_up

_MAX_OUTPUT_CHARS = 1_000


class ScriptTrials:
    """All runs of the profile's script for one preview. Each may take ``most_seconds``."""

    dollars_to_charge: float | None = 0

    def __init__(self, parts: RunnerParts, task: str, most_seconds: float) -> None:
        self._parts = parts
        self._intent = WorkIntent().add_words(task)
        self._most_seconds = most_seconds
        self._runs: list[ProgramProgress] = []

    @property
    def seconds_used(self) -> float:
        return sum(run.seconds for run in self._runs)

    async def try_script(self, trial: TrialTree, files: IssueFiles) -> Sighting:
        """Run the script in ``trial``, and return its change. Raises Outage, CannotStart and OSError."""
        await trial.check_out()
        launch_spec = self._build_launch_spec(trial, files)
        installed: Collection[str] = ()
        if launch_spec.setup_commands or launch_spec.profile.local_files_for(launch_spec.repository):
            launch_spec = await self._set_up(trial, launch_spec)
            installed = await (await trial.open_tree()).list_untracked("--ignored")
        summary = SummaryStore(launch_spec.folder)
        summary.begin(0)
        progress = ProgramProgress()
        self._runs.append(progress)
        ending = await supervise.run_agent(launch_spec, "", progress)
        if ending.kind != "exited":
            raise TrialFailed(_add_output(ending.detail, ending.printed))
        sighting = await trial.collect_change(self._intent.add_words("\n".join(summary.read_with_names(0))))
        if not sighting.change:
            await _refuse_ignored_work(trial, installed)
        return sighting

    def _build_launch_spec(self, trial: TrialTree, files: IssueFiles) -> LaunchSpec:
        repository = trial.clone.target.name
        return LaunchSpec(
            profile=self._parts.profile,
            repository=repository,
            workspace=trial.path,
            clone=trial.clone.bare.path / "objects",
            folder=files.scratch,
            log=files.log,
            environment=self._parts.environment,
            variables={"ECOS_ITEM": f"{repository}#{NO_ISSUE}", "ECOS_ATTEMPT": "1", "ECOS_TURN": "0"},
            minutes=self._most_seconds / 60,
            tokens=(self._parts.pulls.token(),),
            public_words=self._parts.public_words.get(repository, frozenset()),
        )

    async def _set_up(self, trial: TrialTree, launch_spec: LaunchSpec) -> LaunchSpec:
        """Place the local files and run the set-up, outside the change. Return the spec with private dependencies."""
        clone = trial.clone
        project = await read_project_files(clone.bare.git, clone.commit)
        dependencies = await fetch_git_dependencies(self._parts, launch_spec.repository, [(clone.remote, project)])
        surroundings = Surroundings(project, siblings=(), unmerged_libraries=(), dependencies=dependencies)
        # A trial has only merged commits.
        local_files = read_local_files(launch_spec.profile, launch_spec.repository, launch_spec.environment)
        launch_spec = await prepare_checkout(
            PlainCheckout(await trial.open_tree(), trial.path), launch_spec, surroundings, local_files
        )
        if failure := (await run_set_up(launch_spec, surroundings)).failure:
            raise TrialFailed(_add_output(failure.detail + failure.cause, failure.printed))
        tree = await trial.open_tree()
        await tree.check_out(clone.commit, clean=False)
        tree.ignore_paths(await tree.list_untracked())
        return launch_spec


async def _refuse_ignored_work(trial: TrialTree, installed: Collection[str]) -> None:
    """Raise TrialFailed if the script has made a file that git ignores, and that may have been its purpose."""
    ignored = {*await (await trial.open_tree()).list_untracked("--ignored")}.difference(installed)
    reasons = await asyncio.to_thread(judge_ignored_files, trial.path, ignored)
    if paths := sorted(path for path, reason in reasons.items() if reason is not UnpublishedReason.BY_PRODUCT):
        raise TrialFailed(f"the script changed only files that are not published, such as {paths[0]}")


def _add_output(detail: str, output: str) -> str:
    printed = "\n".join(list_filled_lines(output))
    return f"{detail}: {printed[-_MAX_OUTPUT_CHARS:]}" if printed else detail
