"""``ecos run`` of an earlier release, as a real process, works on a plan with today's bot."""

import asyncio
import json
from collections.abc import Callable, Mapping
from contextlib import AsyncExitStack
from pathlib import Path

import pytest

from bot.basics.vocabulary import RepoId
from bot.lab.demo.polling import PollAs
from bot.lab.demo.run import Variant
from bot.lab.runs.ci import ScriptedCi
from bot.lab.runs.importing import TEST_COMMAND, run_tests, write_code
from bot.lab.runs.lab import PROFILE, Lab, Runner, run_lab, shop
from bot.lab.runs.plan import PLAN
from bot.lab.runs.scripts import Step
from bot.lab.sandbox.model.commits import tip
from tests.end_to_end.process import EcosProcess, spawn_ecos
from tests.promises.releases_harness import RELEASED, unpack_release
from tests.runner.attempts_harness import list_attempt_endings

pytestmark = pytest.mark.anyio

RULES_VERSION_BY_RELEASE = {"259d1766": 9, "84d507c3": 10, "ad2be073": 11, "f2230186": 12}
CREATE, REDEEM, SELL = ISSUES = "shop/api#2", "shop/api#3", "shop/web#1"
API_PULL, WEB_PULL = "shop/api#4", "shop/web#2"
REPAIR = {"rounding.py": 'ROUNDING = "half to even"\n'}


class JointRun:
    """A plan with three issues in two repositories. The code of ``web`` imports that of ``../api``."""

    def __init__(self, lab: Lab) -> None:
        self.lab = lab
        self.ci = ScriptedCi(lab, workflow="test", find_errors=self.test_commit)
        lab.person.merges = False
        lab.profiles[PROFILE]["test"] = list(TEST_COMMAND)
        lab.open("api", "Sell gift cards")
        lab.open("api", "Create cards", f"Part-Of: {PLAN}")
        lab.open("api", "Redeem cards", f"Part-Of: {PLAN}\nDepends-On: {CREATE}")
        lab.open("web", "Sell a card", f"Part-Of: {PLAN}\nDepends-On: {REDEEM}")
        for issue in ISSUES:
            lab.scripts.set(issue, Step(write=write_code(lab, issue)), Step(write=REPAIR))

    def get_default_tips(self) -> dict[RepoId, str]:
        store = self.lab.stage.world.store
        return {repo: tip(store, repo) for repo in store.repositories}

    def test_commit(self, repo: RepoId, commit: str) -> list[str]:
        """Run the tests of ``commit`` beside the default branch of the other repository, and return the errors."""
        return run_tests(self.lab, repo, self.get_default_tips() | {repo: commit})

    async def work_until(self, condition: Callable[[], object], *runners: Runner) -> None:
        """Let CI work until ``condition`` holds."""

        def is_met() -> object:
            self.ci.run_jobs()
            return condition()

        await self.lab.until(is_met, *runners, glance=0.1)

    async def run_command(self, variables: Mapping[str, str], *arguments: str) -> EcosProcess:
        """Run a command of ecos to its end, while the bot's clock hurries through the waits for checks."""
        environment = self.lab.environment() | dict(variables)
        command = EcosProcess(await spawn_ecos(environment, *arguments, command=RELEASED), "")
        exiting = asyncio.create_task(command.wait_for_exit_code())

        def has_exited() -> bool:
            self.lab.skip(500)
            return exiting.done()

        try:
            await self.work_until(has_exited)
        finally:
            exiting.cancel()
        assert exiting.result() == 0, command.out + command.err
        return command


@pytest.mark.long
@pytest.mark.parametrize("commit", RULES_VERSION_BY_RELEASE)
@pytest.mark.parametrize(
    ("merge_command", "runner_at_merge"), [("today", "running"), ("today", "stopped"), ("released", "running")]
)
async def test_released_runner_finishes_joint_run_and_its_pull_requests_are_merged(
    tmp_path: Path, commit: str, merge_command: str, runner_at_merge: str
) -> None:
    release = unpack_release(commit, tmp_path / "release")
    policy = {"share_code": [["shop/*"]], "merge": True, "master_issues": [PLAN]}
    story = shop("api", "web", policy=policy)
    async with run_lab(tmp_path / "lab", story, Variant(poll=PollAs.TOKEN)) as lab, AsyncExitStack() as running:
        plan = JointRun(lab)
        version = await plan.run_command(release, "version", "--json")
        assert json.loads(version.out)["rules"] == RULES_VERSION_BY_RELEASE[commit]
        await lab.stage.rest()

        runner = await running.enter_async_context(lab.runner(PLAN, "--together", **release))
        await plan.work_until(lambda: list_attempt_endings(runner, SELL), runner)
        endings = [list_attempt_endings(runner, issue) for issue in ISSUES]
        assert endings == [["pull-request"]] * 3

        # The repair moves the library, so the runner must test the other pull request again.
        lab.comment(API_PULL, "/ecos repair Round half to even.")
        await plan.work_until(lambda: list_attempt_endings(runner, SELL)[1:], runner)
        assert list_attempt_endings(runner, SELL) == ["pull-request"] * 2
        await lab.stage.rest()

        if runner_at_merge == "stopped":
            await running.aclose()
        variables = release if merge_command == "released" else {}
        merge = await plan.run_command(variables, "merge", PLAN, "--yes", "--json")
        await lab.stage.rest()

        stages = [(row["item"], row["stage"]) for row in json.loads(merge.out)["pull_requests"]]
        assert stages == [(API_PULL, "merged"), (WEB_PULL, "merged")]
        assert lab.issue(API_PULL).merged_at < lab.issue(WEB_PULL).merged_at
        assert lab.is_closed(*ISSUES)
        api_files = write_code(lab, CREATE) | write_code(lab, REDEEM) | REPAIR
        assert api_files.items() <= lab.files("api").items()
        assert write_code(lab, SELL).items() <= lab.files("web").items()
        for repo, default_tip in plan.get_default_tips().items():
            assert plan.test_commit(repo, default_tip) == []
        starts = sum(len(lab.scripts.starts(issue)) for issue in ISSUES)
        assert starts == len(ISSUES) + 1, "an agent starts for each issue, and for the repair"
        assert lab.faults() == []


@pytest.mark.long
@pytest.mark.parametrize("commit", RULES_VERSION_BY_RELEASE)
async def test_released_runner_gets_no_work_in_a_repository_with_another_base(tmp_path: Path, commit: str) -> None:
    release = unpack_release(commit, tmp_path / "release")
    async with run_lab(tmp_path / "lab", shop("api", "web", policy={"base_branches": {"shop/api": "develop"}})) as lab:
        lab.person.merges = False
        issues = [lab.open(name, "Add a table") for name in ("api", "web")]
        for issue in issues:
            lab.scripts.set(issue, Step(write=REPAIR))
        await lab.stage.rest()

        async with lab.runner("--once", **release) as runner:
            await lab.until(lambda: runner.ended)

        assert [list_attempt_endings(runner, issue) for issue in issues] == [[], ["pull-request"]]
        assert "in need of a newer runner" in runner.events[-1]["detail"]
