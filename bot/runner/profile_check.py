"""Finds out what works of a profile, with the trivial task in a scratch repository. It needs no bot and no issue."""

from collections.abc import Mapping
from dataclasses import dataclass, replace
from pathlib import Path
from typing import Literal

from bot.errors import Outage
from bot.runner.agents import launch, supervise
from bot.runner.agents.profiles import Profile
from bot.runner.blame import trial
from bot.runner.git.clone import Clone
from bot.runner.git.program import Git, GitFailed
from bot.runner.pulls import Pulls
from bot.vocabulary import RepoName

LONGEST_SILENCE = 120
"""Seconds. A person waits for the check, and some agents retry a wrong address for ever without a word."""
_SHOWN_LINES = 10
_REMEDIES = {
    "sign-in": "Sign it in, or list the variable with its key under `variables` in the profile.",
    "quota": "Wait, or raise the quota with your provider.",
}
_USUAL_REMEDY = "Check the model's address, name and key in the agent's own settings."


@dataclass(frozen=True, slots=True)
class Finding:
    subject: Literal["program", "model", "tools", "cost", "push"]
    verdict: Literal["ok", "warning", "failed"]
    detail: str
    output: tuple[str, ...] = ()
    """The last lines of the agent, if they may explain a failure."""


async def check_agent(
    profile: Profile, environment: Mapping[str, str], scratch: Path
) -> list[Finding]:
    """Give the agent the trivial task in the empty folder ``scratch``. What a failure hides is left out."""
    job = launch.Job(
        replace(profile, silence=min(profile.silence, LONGEST_SILENCE)),
        repository="",
        workspace=scratch,
        clone=scratch / "clone",
        folder=scratch,
        log=scratch / "log",
        environment=environment,
        dollars=profile.limits.get("dollars"),
    )
    job.clone.mkdir()
    job = trial.prepare_trial(job)
    progress = supervise.Progress()
    try:
        program = job.resolved(job.command())[0]
        outcome = await trial.give_task(job, Git.of_user(environment), progress)
    except launch.CannotStart as error:
        return [Finding("program", "failed", str(error))]
    findings = [Finding("program", "ok", program)]
    last_lines = tuple(filter(str.strip, outcome.ended.output.splitlines()[1:]))[-_SHOWN_LINES:]
    has_finished = outcome.ended.kind == "exited"
    if not (outcome.has_changes or (has_finished and progress.dollars)):
        remedy = _REMEDIES.get(outcome.ended.kind, _USUAL_REMEDY)
        detail = f"{outcome.ended.detail}, and changed nothing. {remedy}"
        return [*findings, Finding("model", "failed", detail, last_lines)]
    if has_finished:
        findings.append(Finding("model", "ok", "it answered"))
    else:
        detail = f"it answered, but then {outcome.ended.detail}"
        findings.append(Finding("model", "failed", detail, last_lines))
    return [*findings, _judge_tools(job, last_lines), _judge_cost(progress.dollars)]


def _judge_tools(job: launch.Job, last_lines: tuple[str, ...]) -> Finding:
    if (job.workspace / trial.FILE).is_file():
        return Finding("tools", "ok", f"the agent created {trial.FILE}")
    detail = f"the agent did not create {trial.FILE}. Choose a model that can call tools, and allow edits."
    return Finding("tools", "failed", detail, last_lines)


def _judge_cost(dollars: float | None) -> Finding:
    if dollars:
        return Finding("cost", "ok", f"the agent reported ${dollars:.4f}")
    detail = "the agent reported none, so limit its minutes, not its dollars"
    return Finding("cost", "warning", detail)


async def check_push(pulls: Pulls, repository: RepoName | None, git: Git, scratch: Path) -> Finding:
    """Ask GitHub whether the token may push to ``repository``, or to the user's own with the newest push."""
    try:
        repository = repository or await pulls.find_last_pushed()
        if repository is None:
            detail = "the token shows no repository of your own: name one with --repository"
            return Finding("push", "warning", detail)
        remote = await pulls.remote(repository)
        await Clone(scratch, git, pulls.token).rehearse_push(remote)
    except GitFailed as refusal:
        remedy = "The token needs the scope repo, or write access to Contents there."
        return Finding("push", "failed", f"git cannot push to {repository}: {refusal}. {remedy}")
    except Outage as error:
        return Finding("push", "failed", str(error))
    return Finding("push", "ok", f"the token may push to {repository}")
