"""``whole-path``: a plan goes from ``ecos split`` to its last merge, beside a script that does the same with git.

Agents and tests take almost no time, so what remains is ecos's own. The bot pauses between writes as it does on GitHub.
More cases count what a one-line fix takes, how often each command runs, and how well slow agents use three slots.
"""

import asyncio
import json
import math
import os
import subprocess
import sys
import tempfile
import time
from collections import Counter
from collections.abc import Callable, Coroutine
from dataclasses import dataclass
from functools import partial
from pathlib import Path
from typing import Any

import structlog

from benchmarks.harness.machine import folder_mb
from benchmarks.harness.report import Measures, Rows
from benchmarks.harness.size import Size
from benchmarks.inputs import instant_agent
from benchmarks.push_check import run_git
from bot.app.adapters import ReplicaTimeouts
from bot.basics.vocabulary import RepoId, RepoName
from bot.features.plans.drafts.table import list_open_drafts
from bot.features.pulls.merging.guards.check_guard import CHECKS_GRACE_PERIOD
from bot.lab.demo.run import Variant
from bot.lab.runs.lab import MACHINE, OWNER, PROFILE, Lab, Runner, run_lab, shop
from bot.lab.runs.submodules import SETUP_COMMAND, add_submodule, read_pins
from bot.lab.sandbox.model.commits import tip
from bot.record.clients import AgentAttemptEnding
from bot.record.draft import DraftPurpose
from bot.runner.agents.accepted_tests import replace_accepted_commands
from bot.runner.agents.profile_keys import RepositorySteps
from bot.system.event_loop import new_event_loop
from bot.toolchains.project_command import ProjectCommand

LIBRARY = "api"
APP = "web"
PLAN = f"{OWNER}/{LIBRARY}#1"
TITLES = {
    LIBRARY: ("Store gift cards", "Add an expiry date", "Compute the balance"),
    APP: ("Add a form for codes", "Show the remaining amount", "Print a receipt"),
}
ROLES = ("author", "planner", "reviewer", "plan_reviewer", "trial")
COMPARED = ("s_per_issue", "merge_s", "folder_mb")
GLANCE_SECONDS = 0.1
TEST = f"from glob import glob; assert not (glob('.gitmodules') and glob('issue-*')) or glob('{LIBRARY}/issue-*')"
"""The test of both repositories. Where the library is pinned, new work fails without the library's new work."""
Issues = list[tuple[str, str]]
"""The repository and the title of each issue."""


@dataclass(frozen=True, slots=True)
class Case:
    name: str
    has_planner_and_reviewer: bool = False
    has_pin: bool = False
    has_proposals: bool = False


CASES = (Case("plain"), Case("planner and reviewer", has_planner_and_reviewer=True), Case("pin", has_pin=True))
SLOTS_CASE = Case("three slots", has_planner_and_reviewer=True)
FIX_CASE = Case("one-line fix", has_planner_and_reviewer=True)
REMARK_TITLES = {"remark on documents": f"Fix the typo in {LIBRARY}", "remark on code": f"Greet in Python in {LIBRARY}"}
"""The issue of each case that counts the runs of commands."""
CASE_NAMES = (*(case.name for case in (*CASES, SLOTS_CASE, FIX_CASE)), *REMARK_TITLES)
COUNTED_COMMANDS = {"passing": "pass", "missing": "sys.exit(os.system('absent-site-builder') != 0)"}
"""The Python code of two proposed commands. The second lets a shell call a program that is not installed."""
SLOTS = 3
Measurement = Callable[[Lab, Rows], Coroutine[None, None, None]]


def run(size: Size) -> dict[str, Any]:
    structlog.configure(wrapper_class=structlog.make_filtering_bound_logger("critical"))
    issues = [(name, title) for name, titles in TITLES.items() for title in (titles[:1] if size.is_tiny else titles)]
    rows = Rows()
    measurements: dict[str, Measurement] = {
        **{case.name: partial(_measure_plan, case, issues) for case in CASES},
        SLOTS_CASE.name: partial(_measure_slots, [(LIBRARY, title) for _, title in issues], size.agent_seconds),
        FIX_CASE.name: _measure_fix,
        **{name: partial(_count_runs, name, title) for name, title in REMARK_TITLES.items()},
    }
    for name in ((size.case,) if size.case else CASE_NAMES) * size.repetitions:
        with (
            tempfile.TemporaryDirectory(prefix="bench-", dir=size.folder) as folder,
            asyncio.Runner(loop_factory=new_event_loop) as loop,
        ):
            loop.run(_measure_in_lab(Path(folder), measurements[name], rows))
    return {
        "name": "whole-path",
        "issues": len(issues),
        "ecos": rows.table(CASE_NAMES),
        "peers": rows.table(f"git, {case.name}" for case in CASES),
        "floor": {},
        "ratios": {
            f"ecos / git, {case.name}, {measure}": rows.ratio(case.name, f"git, {case.name}", measure)
            for case in CASES
            if case.name in rows.samples
            for measure in COMPARED
        },
    }


async def _measure_in_lab(folder: Path, measure: Measurement, rows: Rows) -> None:
    story = shop(LIBRARY, APP, policy={"merge": True, "share_code": [[f"{OWNER}/*"]]})
    async with run_lab(folder, story, Variant(timeouts=ReplicaTimeouts())) as lab:
        await measure(lab, rows)


async def _measure_plan(case: Case, issues: Issues, lab: Lab, rows: Rows) -> None:
    """Measure a plan in which each issue waits for the one before."""
    phases = (f"## Phase {number}\n- [ ] {name}: {title}\n" for number, (name, title) in enumerate(issues, 1))
    lab.open(LIBRARY, "Sell gift cards", "\n".join(phases))
    _prepare_lab(lab, case)
    await lab.stage.rest()
    await _file_issues(lab, case, issues)
    async with lab.runner(PLAN, "--together", "--slots", "1", **_build_variables(lab)) as runner:
        measures = await _measure_work(lab, runner, case, issues)
        measures["merge_s"] = await _measure_merge(lab, runner)
    _check_result(lab, case, issues)
    measures["starts_per_issue"] = _count_starts(lab).total() / len(issues)
    rows.add(case.name, measures | _measure_starts(lab))
    urls = {name: lab.build_person_url(name) for name in TITLES}
    rows.add(f"git, {case.name}", await asyncio.to_thread(_measure_git, lab, urls, case, issues))


async def _measure_slots(issues: Issues, agent_seconds: float, lab: Lab, rows: Rows) -> None:
    """Measure independent issues of one branch, with default limits, against slots that lose no time."""
    lab.open(LIBRARY, "Sell gift cards", "\n".join(f"- [ ] #{number}" for number, _ in enumerate(issues, 2)))
    for name, title in issues:
        lab.open(name, title, f"Part of #1\n\nAcceptance criteria:\n\n- {title}")
    _prepare_lab(lab, SLOTS_CASE, agent_seconds)
    await lab.stage.rest()
    await _run_command(lab, "track", PLAN)
    async with lab.runner(PLAN, "--together", "--slots", str(SLOTS), **_build_variables(lab)) as runner:
        work_seconds = (await _measure_work(lab, runner, SLOTS_CASE, issues))["s_per_issue"] * len(issues)
        await _measure_merge(lab, runner)
    _check_result(lab, SLOTS_CASE, issues)
    shortest_seconds = math.ceil(len(issues) / SLOTS) * 2 * agent_seconds
    measures = {"work_s": work_seconds, "shortest_s": shortest_seconds, "ratio": work_seconds / shortest_seconds}
    rows.add(SLOTS_CASE.name, measures | _measure_starts(lab))


async def _measure_fix(lab: Lab, rows: Rows) -> None:
    """Count what a sentence without planning leaves on GitHub by its merge, and the starts of agents."""
    title = f"Fix the typo in {LIBRARY}"
    _prepare_lab(lab, FIX_CASE)
    async with lab.runner(**_build_variables(lab)) as runner:
        await _run_command(lab, "split", title, "--no-plan", "--yes")
        await lab.until(lambda: _list_delivery_times(runner), runner, glance=GLANCE_SECONDS)
        await lab.stage.rest()
        await _measure_merge(lab, runner)
        await lab.stage.rest()
    _check_result(lab, FIX_CASE, [(LIBRARY, title)])
    store = lab.stage.world.store
    measures: Measures = {
        "issues": sum(not item.branch for item in store.issues.values()),
        "comments": len(store.comments),
        "starts": _count_starts(lab).total(),
    }
    rows.add(FIX_CASE.name, measures | _measure_starts(lab))


async def _count_runs(name: str, title: str, lab: Lab, rows: Rows) -> None:
    """Count the runs of each command from the approval of one issue to its merge, with one remark between them."""
    _prepare_lab(lab, Case(name, has_planner_and_reviewer=True, has_proposals=True))
    async with lab.runner(**_build_variables(lab)) as runner:
        await _run_command(lab, "split", title, "--no-plan", "--yes")
        await lab.until(lambda: _list_delivery_times(runner), runner, glance=GLANCE_SECONDS)
        await lab.stage.rest()
        await _run_command(lab, "repair", PLAN, "Say it twice.")
        await lab.until(lambda: _list_delivery_times(runner)[1:], runner, glance=GLANCE_SECONDS)
        await lab.stage.rest()
        await _measure_merge(lab, runner)
        await lab.stage.rest()
    _check_result(lab, FIX_CASE, [(LIBRARY, title)])
    runs = Counter((lab.folder / "runs").read_text("utf-8").split())
    rows.add(name, {f"{command}_runs": runs[command] for command in COUNTED_COMMANDS})


def _propose_counted_commands(lab: Lab) -> None:
    """Accept commands as proposals, each of which notes its runs."""
    note = "import os, sys; print(sys.argv[2], file=open(sys.argv[1], 'a'), flush=True)"
    commands = tuple(
        ProjectCommand((sys.executable, "-I", "-S", "-c", f"{note}; {code}", str(lab.folder / "runs"), name))
        for name, code in COUNTED_COMMANDS.items()
    )
    steps = RepositorySteps(test=commands)
    replace_accepted_commands(f"{OWNER}/{LIBRARY}", steps, _build_variables(lab), is_proposal=True)


def _prepare_lab(lab: Lab, case: Case, agent_seconds: float = 0) -> None:
    """Add the agent's profile and the pin."""
    lab.person.merges = False
    (lab.folder / "starts").touch()
    command = [sys.executable, "-I", "-S", instant_agent.__file__, str(lab.folder / "starts"), str(agent_seconds)]
    profile = lab.profiles[PROFILE] = {"command": command, "test": [sys.executable, "-I", "-S", "-c", TEST]}
    if case.has_planner_and_reviewer:
        profile["reviewer"] = PROFILE
    if case.has_pin:
        profile["setup"] = SETUP_COMMAND
        add_submodule(lab, _get_repo_id(lab, APP), _get_repo_id(lab, LIBRARY))
    file = lab.folder / "config/ecos/profiles.yml"
    file.parent.mkdir(parents=True)
    if case.has_proposals:
        del profile["test"]
        _propose_counted_commands(lab)
    file.write_text(json.dumps(lab.profiles), "utf-8")


async def _file_issues(lab: Lab, case: Case, issues: Issues) -> None:
    proposal = await _run_command(lab, "split", PLAN, "--agent", PROFILE if case.has_planner_and_reviewer else "none")
    assert ("Written by the agent" in proposal) == case.has_planner_and_reviewer, proposal
    (draft,) = list_open_drafts(lab.issue(PLAN).at, lab.stage.run.bot.state, DraftPurpose.SPLIT)
    await _run_command(lab, "approve", draft)
    await lab.until(lambda: len(lab.stage.world.store.issues) > len(issues), glance=GLANCE_SECONDS)
    await lab.stage.rest()


async def _measure_work(lab: Lab, runner: Runner, case: Case, issues: Issues) -> Measures:
    """Measure from the start of the first issue to the delivery of the last, and wait for the review of the plan."""
    folder_sizes = []

    def is_finished() -> bool:
        folder_sizes.append(folder_mb(lab.folder / MACHINE))
        is_reviewed = not case.has_planner_and_reviewer or "plan_reviewer" in _count_starts(lab)
        return len(_list_delivery_times(runner)) == len(issues) and is_reviewed

    await lab.until(is_finished, runner, glance=5 * GLANCE_SECONDS)
    await lab.stage.rest()
    began_at = next(event["at"] for event in runner.events if event["event"] == "started")
    return {
        "s_per_issue": (max(_list_delivery_times(runner)) - began_at) / 1000 / len(issues),
        "folder_mb": folder_mb(lab.folder / MACHINE),
        "peak_folder_mb": max(folder_sizes),
    }


def _list_delivery_times(runner: Runner) -> list[int]:
    return [event["at"] for event in runner.events if event.get("ending") == AgentAttemptEnding.PULL_REQUEST]


async def _measure_merge(lab: Lab, runner: Runner) -> float:
    """Return the seconds from the start of ``ecos merge`` until no pull request is open."""

    def is_merged() -> bool:
        return not any(item.branch and item.open for item in lab.stage.world.store.issues.values())

    lab.skip(CHECKS_GRACE_PERIOD)  # A person does not merge in the second of the last push.
    began = time.monotonic()
    async with lab.command("merge", PLAN, "--yes", variables=_build_variables(lab)) as merging:
        await lab.until(lambda: is_merged() or merging.done(), runner, glance=GLANCE_SECONDS)
        if not is_merged():
            raise RuntimeError(f"the plan was not merged: {merging.result()[1]}")
        return time.monotonic() - began


def _check_result(lab: Lab, case: Case, issues: Issues) -> None:
    """Fail unless the default branches have the work of each issue, and the pin has moved."""
    assert not lab.faults(), lab.faults()
    assert sum(path.startswith("issue-") for name in TITLES for path in lab.files(name)) == len(issues)
    if case.has_pin:
        store, app = lab.stage.world.store, _get_repo_id(lab, APP)
        assert read_pins(lab, app, tip(store, app)) == {LIBRARY: tip(store, _get_repo_id(lab, LIBRARY))}


def _measure_git(lab: Lab, urls: dict[str, str], case: Case, issues: Issues) -> Measures:
    """Run the agent and the tests for each issue, commit and push; then merge. Use one clone of each repository."""
    folder, profile = lab.folder / "by-hand", lab.profiles[PROFILE]
    folder.mkdir()
    began = time.monotonic()
    for name, url in urls.items():
        run_git(folder, "clone", "--quiet", url, name)
        run_git(folder / name, "switch", "--quiet", "--create", "by-hand")
    if case.has_pin:
        run_git(folder / APP, "config", f"submodule.{LIBRARY}.url", urls[LIBRARY])
        run_git(folder / APP, "submodule", "--quiet", "update", "--init")
    for number, (name, title) in enumerate(issues, 1_000):
        environment = os.environ | {"ECOS_ITEM": f"{name}#{number}"}
        for command in (profile["command"], profile["test"]):
            subprocess.run(command, cwd=folder / name, env=environment, input=b"", check=True)
        run_git(folder / name, "add", "--all")
        run_git(folder / name, "commit", "--message", title)
        run_git(folder / name, "push", "--quiet", "origin", "by-hand")
    measures = {"s_per_issue": (time.monotonic() - began) / len(issues), "folder_mb": folder_mb(folder)}
    began = time.monotonic()
    for name in urls:
        if case.has_pin and name == APP:
            run_git(folder / APP, "submodule", "--quiet", "update", "--remote")
            subprocess.run(profile["test"], cwd=folder / APP, check=True)
            run_git(folder / APP, "commit", "--all", "--message", "Move the pin")
        run_git(folder / name, "switch", "--quiet", "main")
        run_git(folder / name, "merge", "--no-ff", "--no-edit", "by-hand")
        run_git(folder / name, "push", "--quiet", "origin", "main")
    return measures | {"merge_s": time.monotonic() - began}


async def _run_command(lab: Lab, *arguments: str) -> str:
    async with lab.command(*arguments, variables=_build_variables(lab)) as running:
        exit_code, output = await running
    if exit_code:
        raise RuntimeError(f"ecos {arguments[0]} failed: {output}")
    return output


def _build_variables(lab: Lab) -> dict[str, Any]:
    """Return the variables that keep a command away from the user's own profiles and folders."""
    return {"XDG_CONFIG_HOME": str(lab.folder / "config"), "XDG_STATE_HOME": str(lab.folder / "state")}


def _get_repo_id(lab: Lab, name: str) -> RepoId:
    return lab.stage.world.store.names[RepoName(OWNER, name).casefold()]


def _count_starts(lab: Lab) -> Counter[str]:
    return Counter((lab.folder / "starts").read_text("utf-8").split())


def _measure_starts(lab: Lab) -> Measures:
    starts = _count_starts(lab)
    return {f"{role}_starts": starts[role] for role in ROLES}
