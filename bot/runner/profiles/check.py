"""Checks which parts of a profile work, by giving its agent a trivial task in a scratch repository.

The check needs no bot and no issue.
"""

from collections.abc import Callable, Mapping
from copy import replace
from dataclasses import dataclass
from pathlib import Path
from typing import Literal

from bot.basics.errors import Outage
from bot.basics.vocabulary import RepoName
from bot.runner.agents import launch
from bot.runner.agents.cannot_start import CannotStart
from bot.runner.agents.installed_programs import explain_hidden_programs
from bot.runner.agents.profile import AgentLaunchProfile
from bot.runner.agents.progress import ProgramProgress
from bot.runner.agents.variables.gathering import list_missing_variables
from bot.runner.blame import probe
from bot.runner.git.clone import BareClone
from bot.runner.git.program import Git, GitFailed
from bot.runner.github.pulls import PullRequestClient
from bot.runner_api.preflight.texts import describe_obstacle

MAX_SILENCE_SECONDS = 120
"""How long the agent may print nothing during the check.

A person waits for the check, and some agents retry a wrong address for ever without any output.
"""
_MAX_SHOWN_OUTPUT_LINES = 10
_REMEDIES = {
    "sign-in": "Sign it in, or check its key, whose variable must be under `variables` in the profile.",
    "quota": "Wait, or raise the quota with your provider.",
}
_DEFAULT_REMEDY = "Check the model's address, name and key in the agent's own settings."
_REFUSAL_REMEDY = "Allow it in the profile's `arguments`, or in the agent's own settings."
_SILENT_TOOL_REMEDY = "If that tool waits for a person, turn it off in the agent's own settings."


@dataclass(frozen=True, slots=True)
class ProfileDiagnosis:
    """The result of checking one aspect of a profile."""

    subject: Literal["program", "model", "tools", "cost", "push"]
    verdict: Literal["ok", "warning", "failed"]
    detail: str
    output: tuple[str, ...] = ()
    """The last lines of the agent's output, if they may explain a failure."""


async def check_agent(
    profile: AgentLaunchProfile, environment: Mapping[str, str], scratch: Path
) -> list[ProfileDiagnosis]:
    """Give the agent the trivial task in the empty folder ``scratch``, and return what works and what does not.

    Aspects that cannot be checked because of an earlier failure are left out.
    """
    if profile.is_built_in:
        return [ProfileDiagnosis("program", "ok", "it needs none")]
    launch_spec = launch.LaunchSpec(
        replace(profile, silence=min(profile.silence, MAX_SILENCE_SECONDS)),
        repository="",
        workspace=scratch,
        clone=scratch / "clone",
        folder=scratch,
        log=scratch / "log",
        environment=environment,
        dollars=profile.limits.get("dollars"),
    )
    launch_spec.clone.mkdir()
    launch_spec = probe.prepare_probe(launch_spec)
    progress = ProgramProgress()
    try:
        program = launch_spec.describe_agent_program()
        if profile.script:
            return [ProfileDiagnosis("program", "ok", program)]
        outcome = await probe.run_in_scratch_repository(launch_spec, Git.from_user_environment(environment), progress)
    except CannotStart as error:
        return [ProfileDiagnosis("program", "failed", str(error))]
    diagnoses = [ProfileDiagnosis("program", "ok", program)]
    diagnoses += (
        ProfileDiagnosis("program", "warning", text) for text in explain_hidden_programs(profile, environment)
    )
    missing = list_missing_variables(profile, environment)
    diagnoses += (ProfileDiagnosis("program", "warning", describe_obstacle(obstacle)) for obstacle in missing)
    last_lines = tuple(filter(str.strip, outcome.ended.output.splitlines()[1:]))[-_MAX_SHOWN_OUTPUT_LINES:]
    if outcome.ended.silent_tool:  # Only a model that has answered calls a tool.
        silence = ProfileDiagnosis("tools", "failed", f"{outcome.ended.detail}. {_SILENT_TOOL_REMEDY}", last_lines)
        return [*diagnoses, ProfileDiagnosis("model", "ok", "it answered"), silence]
    if outcome.ended.refused_calls and not outcome.has_changes:
        detail = f"the agent was refused a permission: `{outcome.ended.refused_calls[0]}`. {_REFUSAL_REMEDY}"
        refusal = ProfileDiagnosis("tools", "failed", detail, last_lines)
        return [*diagnoses, ProfileDiagnosis("model", "ok", "it answered"), refusal]
    has_finished = outcome.ended.kind == "exited"
    if not (outcome.has_changes or (has_finished and progress.dollars)):
        remedy = _REMEDIES.get(outcome.ended.kind, _DEFAULT_REMEDY)
        detail = f"{outcome.ended.detail}, and changed nothing. {remedy}"
        return [*diagnoses, ProfileDiagnosis("model", "failed", detail, last_lines)]
    if has_finished:
        diagnoses.append(ProfileDiagnosis("model", "ok", "it answered"))
    else:
        detail = f"it answered, but then {outcome.ended.detail}"
        diagnoses.append(ProfileDiagnosis("model", "failed", detail, last_lines))
    return [*diagnoses, _check_tool_use(launch_spec, last_lines), _check_cost_reporting(progress.dollars, profile)]


def _check_tool_use(launch_spec: launch.LaunchSpec, last_lines: tuple[str, ...]) -> ProfileDiagnosis:
    if (launch_spec.workspace / probe.PROBE_FILE_NAME).is_file():
        return ProfileDiagnosis("tools", "ok", f"the agent created {probe.PROBE_FILE_NAME}")
    detail = f"the agent did not create {probe.PROBE_FILE_NAME}. Choose a model that can call tools, and allow edits."
    return ProfileDiagnosis("tools", "failed", detail, last_lines)


def _check_cost_reporting(dollars: float | None, profile: AgentLaunchProfile) -> ProfileDiagnosis:
    if dollars:
        return ProfileDiagnosis("cost", "ok", f"the agent reported ${dollars:.4f}")
    if "dollars" in profile.limits:
        return ProfileDiagnosis("cost", "warning", "the agent reported none, so limit its minutes, not its dollars")
    return ProfileDiagnosis("cost", "ok", "the agent reported none, so only limits in minutes apply")


async def check_push_access(
    pulls: PullRequestClient,
    repository: RepoName | None,
    git: Git,
    scratch: Path,
    find_served_repository: Callable[[], RepoName | None] = lambda: None,
) -> ProfileDiagnosis:
    """Ask GitHub whether the token may push to ``repository``.

    Without a repository, the user's own repository with the newest push is tried, or else one that ecos serves.
    """
    try:
        repository = repository or await pulls.find_last_pushed_repository() or find_served_repository()
        if repository is None:
            detail = "the token shows no repository of your own: name one with --repository"
            return ProfileDiagnosis("push", "warning", detail)
        remote = await pulls.fetch_repository(repository)
        await BareClone(scratch, git, pulls.token).check_push_access(remote)
    except GitFailed as refusal:
        remedy = "The token needs the scope repo, or write access to Contents there."
        return ProfileDiagnosis("push", "failed", f"git cannot push to {repository}: {refusal}. {remedy}")
    except Outage as error:
        return ProfileDiagnosis("push", "failed", str(error))
    return ProfileDiagnosis("push", "ok", f"the token may push to {repository}")
