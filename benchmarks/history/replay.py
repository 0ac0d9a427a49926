"""Lets a bot and a runner work on the cases of one repository, with the commands that ecos proposes."""

import asyncio
import json
import os
import shutil
import sys
import time
from collections.abc import Callable, Sequence
from dataclasses import dataclass
from pathlib import Path
from typing import Any

from uv import find_uv_bin

from benchmarks.history.cases import Case
from benchmarks.history.mutations import apply_mutation
from benchmarks.history.rows import FAILED, STOPPED, WAITS, Row
from benchmarks.inputs import patching_agent
from benchmarks.push_check import run_git
from bot.app.adapters import ReplicaTimeouts
from bot.basics.vocabulary import RepoName
from bot.findings.kinds import FindingKind, Verdict
from bot.lab.demo.run import Variant
from bot.lab.runs.lab import MACHINE, OWNER, PROFILE, USER, Event, Lab, Runner, run_lab, shop
from bot.lab.sandbox import acts
from bot.record.clients import MACHINE_FAULTS, AgentAttemptEnding

GLANCE_SECONDS = 0.5
COMMAND_SECONDS = 600
_INSTALLER_PREFIXES = ("PIP_", "UV_", "NPM_CONFIG_")
_CACHE_VARIABLES = ("PIP_CACHE_DIR", "UV_CACHE_DIR", "npm_config_cache")
_ONLY_REGISTRIES = {"GIT_ALLOW_PROTOCOL": "file", "UV_PYTHON_DOWNLOADS": "never"}
"""Keeps the commands from cloning hooks and submodules, and from downloading a Python."""
_LOWERING_CAUSES = {kind for kind in FindingKind if kind.weight.verdict is not Verdict.NOTHING_FOUND}
_OUTCOMES = dict.fromkeys(MACHINE_FAULTS, WAITS) | {
    AgentAttemptEnding.TESTS_FAILED: STOPPED,
    AgentAttemptEnding.REFUSED: STOPPED,
}


@dataclass(frozen=True, slots=True)
class _Start:
    """What a case begins with."""

    refspecs: Sequence[str]
    """Those that push its base from the scratch repository."""
    title: str


async def replay_cases(
    cases: Sequence[Case],
    clone: Path,
    folder: Path,
    logs: Path | None,
    report: Callable[[Row], None],
    *,
    isolated: bool,
) -> None:
    """Give each case a private repository and an issue, one after the other. ``folder`` is for scratch."""
    scratch, patches = folder / "scratch", folder / "patches"
    starts = await asyncio.to_thread(_prepare_cases, cases, clone, scratch, patches)
    story = shop(*(case.name for case in cases))
    async with run_lab(folder / "lab", story, Variant(timeouts=ReplicaTimeouts())) as lab:
        lab.person.merges = False
        lab.timeout = 3 * COMMAND_SECONDS
        for case in cases:
            await lab.push_as_person(case.name, scratch, *starts[case].refspecs)
        await lab.stage.rest()
        _provide_uv(lab)
        proposal = await _run_command(lab, "run", "tests", *(f"{OWNER}/{case.name}" for case in cases), "--accept")
        # Without a profile so far, the commands are tried at their first use. That saves a run on most bases.
        _write_profile(lab, patches, isolated=isolated)
        async with lab.runner(**_build_variables(lab)) as runner:
            for case in cases:
                row = await _replay_case(lab, runner, case, starts[case].title)
                if logs:
                    _keep_logs(lab, runner, proposal, logs / clone.name)
                report(row)


def _prepare_cases(cases: Sequence[Case], clone: Path, scratch: Path, patches: Path) -> dict[Case, _Start]:
    """Make a base without history and a patch for each case. ``clone`` is only read."""
    patches.mkdir()
    run_git(scratch.parent, "clone", "--quiet", "--shared", "--no-checkout", str(clone), scratch.name)
    starts = {}
    for case in cases:
        if case.mutations:
            base, title = case.commit, "Tidy up"
            run_git(scratch, "read-tree", "--reset", "-u", base)
            for mutation in case.mutations:
                apply_mutation(mutation, scratch)
            run_git(scratch, "add", "--all")
            result = run_git(scratch, "write-tree")
        else:
            base, result = f"{case.commit}^", case.commit
            title = run_git(scratch, "log", "-1", "--format=%s", case.commit)
        run_git(scratch, "diff", "--binary", f"--output={patches / case.name}.patch", base, result)
        root = run_git(scratch, "commit-tree", "-m", "Add the files", f"{base}^{{tree}}")
        refspecs = [f"+{root}:refs/heads/main"]
        if run_git(scratch, "tag", "--merged", base):  # A build may take its version from the latest tag.
            refspecs.append(f"{root}:refs/tags/{run_git(scratch, 'describe', '--tags', '--abbrev=0', base)}")
        starts[case] = _Start(refspecs, title)
    return starts


def _provide_uv(lab: Lab) -> None:
    """Whoever has installed ecos as the README says has uv, but not the programs beside it, such as pytest."""
    folder = _locate_uv_folder(lab)
    folder.mkdir()
    shutil.copy(find_uv_bin(), folder)


def _locate_uv_folder(lab: Lab) -> Path:
    return lab.folder.parent / "programs"


def _write_profile(lab: Lab, patches: Path, *, isolated: bool) -> None:
    profile: dict[str, Any] = {
        "command": [sys.executable, "-I", "-S", patching_agent.__file__, str(patches)],
        "limits": {"attempts": 1},
        "reviewer": False,
        "timeout": f"{COMMAND_SECONDS}s",
        "variables": [name for name in os.environ if name.upper().startswith(_INSTALLER_PREFIXES)],
        "environment": _ONLY_REGISTRIES | {"npm_config_prefer_offline": "true"},
    }
    if isolated:
        # bubblewrap hides the user's caches, and without any, each set-up downloads and builds all packages again.
        caches = patches.with_name("caches")
        caches.mkdir()
        profile["environment"] |= {name: str(caches / name) for name in _CACHE_VARIABLES}
        profile["bubblewrap"] = {"read": [patching_agent.__file__], "write": [str(patches), str(caches)]}
    lab.profiles[PROFILE] = profile
    file = lab.folder / "config/ecos/profiles.yml"
    file.parent.mkdir(parents=True, exist_ok=True)
    file.write_text(json.dumps(lab.profiles), "utf-8")


async def _replay_case(lab: Lab, runner: Runner, case: Case, title: str) -> Row:
    began = time.monotonic()
    issue = lab.open(case.name, title)
    ended = await _wait_for_ending(lab, runner, issue, earlier_count=0)
    if ended["ending"] == AgentAttemptEnding.AWAITS_APPROVAL:
        await _run_command(lab, "approve", "--workflows", issue, "--yes")
        ended = await _wait_for_ending(lab, runner, issue, earlier_count=1)
    ending = AgentAttemptEnding(ended["ending"])
    if ending is AgentAttemptEnding.PULL_REQUEST:
        (reviewed,) = json.loads(await _run_command(lab, "plan", issue, "--json"))["review"]["verdicts"]
        outcome = reviewed["verdict"]["result"]
        doubts = [reason for reason in reviewed["verdict"]["reasons"] if reason["cause"] in _LOWERING_CAUSES]
        causes, detail = [reason["cause"] for reason in doubts], " ".join(map(_describe_reason, doubts))
    else:
        outcome, causes, detail = _OUTCOMES.get(ending, FAILED), [ending.value], ended["detail"]
    # The runner would try the issue of a waiting repository again and again.
    lab.act(acts.CloseIssue(USER, RepoName(OWNER, case.name), lab.issue(issue).at.number))
    return Row(case.name, case.repository, case.label, outcome, causes, detail, round(time.monotonic() - began, 1))


def _describe_reason(reason: Event) -> str:
    return " ".join((reason["words"], *(name for remark in reason["details"] for name in remark["names"])))


async def _wait_for_ending(lab: Lab, runner: Runner, issue: str, earlier_count: int) -> Event:
    def list_endings() -> list[Event]:
        return [event for event in runner.events if event["event"] == "ended" and event["item"] == issue]

    await lab.until(lambda: len(list_endings()) > earlier_count, runner, glance=GLANCE_SECONDS)
    await lab.stage.rest()
    return list_endings()[earlier_count]


async def _run_command(lab: Lab, *arguments: str) -> str:
    async with lab.command(*arguments, variables=_build_variables(lab)) as running:
        exit_code, output = await running
    # Proposed commands that fail on the base are a result, and no fault of the benchmark.
    if exit_code and not (arguments[0] == "run" and exit_code == 1):
        raise RuntimeError(f"ecos {' '.join(arguments)} failed: {output}")
    return output


def _build_variables(lab: Lab) -> dict[str, str]:
    """Return the variables that keep ecos from the user's own profiles. The installers' caches stay the user's."""
    return {
        "XDG_CONFIG_HOME": str(lab.folder / "config"),
        "XDG_STATE_HOME": str(lab.folder / "state"),
        "PATH": f"{os.environ['PATH']}{os.pathsep}{_locate_uv_folder(lab)}",
    }


def _keep_logs(lab: Lab, runner: Runner, proposal: str, folder: Path) -> None:
    shutil.copytree(lab.folder / MACHINE / "logs", folder, dirs_exist_ok=True)
    shutil.copy(runner.errors, folder / "runner.log")
    (folder / "proposal.txt").write_text(proposal, "utf-8")
    (folder / "events.json").write_text(json.dumps(runner.events, indent=1), "utf-8")
