"""``whole-path``: a plan goes from ``ecos split`` to its last merge, beside a script that does the same with git.

Agents and tests take almost no time, so what remains is ecos's own. The bot pauses between writes as it does on GitHub.
"""

import asyncio
import json
import os
import subprocess
import sys
import tempfile
import time
from collections import Counter
from contextlib import suppress
from dataclasses import dataclass
from pathlib import Path
from typing import Any

import structlog

from benchmarks.harness.report import Measures, Rows
from benchmarks.harness.size import Size
from benchmarks.inputs import instant_agent
from benchmarks.push_check import run_git
from bot.app import ReplicaTimeouts
from bot.features.drafts.table import list_open_drafts
from bot.features.merging.check_verdict import CHECKS_GRACE_PERIOD
from bot.lab.demo.run import Variant
from bot.lab.runs.lab import MACHINE, OWNER, PROFILE, Lab, Runner, run_lab, shop
from bot.lab.runs.submodules import SETUP_COMMAND, add_submodule, read_pins
from bot.lab.sandbox.model.commits import tip
from bot.record.clients import AgentAttemptEnding
from bot.record.draft import DraftPurpose
from bot.system.event_loop import new_event_loop
from bot.vocabulary import RepoId, RepoName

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
"""The repository and the title of each issue. Each waits for the one before."""


@dataclass(frozen=True, slots=True)
class Case:
    name: str
    has_planner_and_reviewer: bool = False
    has_pin: bool = False


CASES = (Case("plain"), Case("planner and reviewer", has_planner_and_reviewer=True), Case("pin", has_pin=True))


def run(size: Size) -> dict[str, Any]:
    structlog.configure(wrapper_class=structlog.make_filtering_bound_logger("critical"))
    issues = [(name, title) for name, titles in TITLES.items() for title in (titles[:1] if size.is_tiny else titles)]
    rows = Rows()
    for case in CASES * size.repetitions:
        with (
            tempfile.TemporaryDirectory(prefix="bench-", dir=size.folder) as folder,
            asyncio.Runner(loop_factory=new_event_loop) as loop,
        ):
            loop.run(_measure_case(Path(folder), case, issues, rows))
    return {
        "name": "whole-path",
        "issues": len(issues),
        "ecos": rows.table(case.name for case in CASES),
        "peers": rows.table(f"git, {case.name}" for case in CASES),
        "floor": {},
        "ratios": {
            f"ecos / git, {case.name}, {measure}": rows.ratio(case.name, f"git, {case.name}", measure)
            for case in CASES
            for measure in COMPARED
        },
    }


async def _measure_case(folder: Path, case: Case, issues: Issues, rows: Rows) -> None:
    story = shop(LIBRARY, APP, policy={"master_issues": [PLAN], "merge": True, "share_code": [[f"{OWNER}/*"]]})
    async with run_lab(folder, story, Variant(timeouts=ReplicaTimeouts())) as lab:
        _prepare_lab(lab, case, issues)
        await lab.stage.rest()
        await _file_issues(lab, case, issues)
        async with lab.runner(PLAN, "--together", "--slots", "1", **_build_variables(lab)) as runner:
            measures = await _measure_work(lab, runner, case, issues)
            measures["merge_s"] = await _measure_merge(lab, runner)
        _check_result(lab, case, issues)
        starts = _count_starts(lab)
        measures["starts_per_issue"] = starts.total() / len(issues)
        rows.add(case.name, measures | {f"{role}_starts": starts[role] for role in ROLES})
        urls = {name: lab.build_person_url(name) for name in TITLES}
        rows.add(f"git, {case.name}", await asyncio.to_thread(_measure_git, lab, urls, case, issues))


def _prepare_lab(lab: Lab, case: Case, issues: Issues) -> None:
    """Open the plan, and add the agent's profile and the pin."""
    lab.person.merges = False
    phases = (f"## Phase {number}\n- [ ] {name}: {title}\n" for number, (name, title) in enumerate(issues, 1))
    lab.open(LIBRARY, "Sell gift cards", "\n".join(phases))
    (lab.folder / "starts").touch()
    command = [sys.executable, "-I", "-S", instant_agent.__file__, str(lab.folder / "starts")]
    profile = lab.profiles[PROFILE] = {"command": command, "test": [sys.executable, "-I", "-S", "-c", TEST]}
    if case.has_planner_and_reviewer:
        profile["reviewer"] = PROFILE
    if case.has_pin:
        profile["setup"] = SETUP_COMMAND
        add_submodule(lab, _get_repo_id(lab, APP), _get_repo_id(lab, LIBRARY))
    file = lab.folder / "config/ecos/profiles.yml"
    file.parent.mkdir(parents=True)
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

    def list_delivery_times() -> list[int]:
        return [event["at"] for event in runner.events if event.get("ending") == AgentAttemptEnding.PULL_REQUEST]

    def is_finished() -> bool:
        folder_sizes.append(_measure_folder_mb(lab.folder / MACHINE))
        is_reviewed = not case.has_planner_and_reviewer or "plan_reviewer" in _count_starts(lab)
        return len(list_delivery_times()) == len(issues) and is_reviewed

    await lab.until(is_finished, runner, glance=5 * GLANCE_SECONDS)
    await lab.stage.rest()
    began_at = next(event["at"] for event in runner.events if event["event"] == "started")
    return {
        "s_per_issue": (max(list_delivery_times()) - began_at) / 1000 / len(issues),
        "folder_mb": _measure_folder_mb(lab.folder / MACHINE),
        "peak_folder_mb": max(folder_sizes),
    }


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
    measures = {"s_per_issue": (time.monotonic() - began) / len(issues), "folder_mb": _measure_folder_mb(folder)}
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


def _measure_folder_mb(folder: Path) -> float:
    """Add up the disk blocks of the files in ``folder``, while others may delete some."""
    blocks = 0
    for parent, _, names in os.walk(folder):
        for name in names:
            with suppress(FileNotFoundError):
                blocks += Path(parent, name).lstat().st_blocks
    return blocks * 512 / 1e6
