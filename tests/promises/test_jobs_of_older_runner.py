"""The runner and the commands of version 0.3.0, as real processes, do each kind of job for today's bot."""

import asyncio
import json
import shlex
from contextlib import AsyncExitStack, asynccontextmanager
from dataclasses import dataclass

import pytest

from bot.cli.plans.drafting import send_to_running_bot
from bot.lab.runs.lab import PROFILE, shop
from bot.lab.runs.scripts import Step
from bot.state.feature_tables.attempts import get_profile_account, list_job_bookings
from bot.state.feature_tables.merge_tests import MergeTestOutcome, list_finished_tests
from bot.state.feature_tables.plan_reviews import PLAN_REVIEWS, PlanReviewStage
from bot.state.feature_tables.pull_tests import get_pull_tests
from tests.promises.releases_harness import unpack_release
from tests.runner.machine import CODE_SHARING_POLICY, open_machine
from tests.runner.pins.harness import APP_ISSUE, APP_PULL, LIBRARY_ISSUE, LIBRARY_PULL, PLAN, PinnedPlan
from tests.runner.planning_harness import build_answer, build_issue
from tests.toolchains.kits.submodules import SubmoduleKit

pytestmark = [pytest.mark.long, pytest.mark.anyio]

PLAN_TEXT = "Sell gift cards in api and web.\n\n- [ ] Halve the price\n"
PLANNED = build_answer(
    build_issue("N1", "Add half"), build_issue("N2", "Show the half", repository="web", needs=["N1"], lines=[])
)
REVIEW = json.dumps(
    {"criteria": [{"number": number, "status": "met", "place": "test.py:1"} for number in (1, 2)], "findings": []}
)
PLAN_REVIEW = '{"findings": [{"problem": "No page sells cards.", "place": "web/test.py:1"}]}'
_AGENT = f"""prompt=$(cat)
answer=$(printf %s "$prompt" | grep -o 'ecos-answer[-0-9a-f]*.json' | head -1)
if [ -z "$answer" ]; then printf %s "$prompt" | "$@"
elif [ "$answer" = ecos-answer.json ]; then echo planner >> "$0"; printf %s {shlex.quote(PLANNED)} > "$answer"
elif [ -d web ]; then echo plan-reviewer >> "$0"; echo '{PLAN_REVIEW}' > "$answer"
else echo reviewer >> "$0"; echo '{REVIEW}' > "$answer"
fi"""
"""An agent that plans, reviews, or else runs its arguments. It notes each role but the last in the file ``$0``."""


@dataclass
class ReleasedPlan(PinnedPlan):
    """A plan on a machine with the code of the release. ``released_code`` has the variables that select it."""

    released_code: dict[str, str]

    @property
    def home(self):
        return dict.fromkeys(("XDG_CONFIG_HOME", "XDG_STATE_HOME"), str(self.folder))

    @property
    def state(self):
        return self.lab.stage.run.bot.state

    def list_roles(self):
        return (self.folder / "roles").read_text().split()

    def write_profile(self):
        kit = self.kit
        profile = self.lab.scripts.profile()
        command = ["sh", "-c", _AGENT, str(self.folder / "roles"), *profile["command"]]
        profile = {"command": command, "setup": kit.setup, "test": kit.test, "environment": kit.environment}
        self.lab.profiles[PROFILE] = profile | {"reviewer": PROFILE}
        (self.folder / "ecos").mkdir()
        (self.folder / "ecos/profiles.yml").write_text(json.dumps(self.lab.profiles))

    async def run_released(self, *arguments):
        """Run a command to its end, and return its output."""
        async with self.lab.command(*arguments, variables=self.released_code | self.home) as running:
            await self.hurry_until(running.done)
            exit_code, output = running.result()
        assert exit_code == 0, output
        return output

    async def hurry_until(self, condition, *runners):
        """Wait for ``condition``. The bot's clock runs faster, but not so fast that a runner seems to be gone."""

        def is_met():
            self.lab.skip(100)
            return condition()

        await self.lab.until(is_met, *runners, glance=0.1)
        await self.lab.stage.rest()

    async def issue_token(self):
        """Return the variables of a runner on another machine."""
        added = await self.run_command("agent", "add", "far", "--repositories", "shop/api,shop/web", "--json")
        return {"ECOS_URL": self.machine.parts.bot.url, "ECOS_TOKEN": json.loads(added)["token"]}

    def is_reviewed(self):
        review = PLAN_REVIEWS.of(self.state).get(self.lab.issue(PLAN).at)
        return review and review.stage is not PlanReviewStage.RUNNING and not list_job_bookings(self.state)


@asynccontextmanager
async def open_released_plan(tmp_path):
    folder = tmp_path / "home"
    folder.mkdir()
    release = unpack_release("84d507c3", tmp_path / "release")
    story = shop("api", "web", policy={**CODE_SHARING_POLICY, "merge": True, "master_issues": [PLAN]})
    with SubmoduleKit(tmp_path / "kit") as kit:
        async with open_machine(tmp_path / "lab", story) as machine:
            machine.lab.person.merges = False
            machine.lab.timeout = 50
            plan = ReleasedPlan(machine, kit, folder, release)
            assert "0.3.0, fold 10, rules 10" in await plan.run_released("version")
            plan.write_profile()
            await plan.seed()
            yield plan
            assert machine.lab.faults() == []


@pytest.mark.parametrize("taker", ["operator's runner", "runner with a token", "commands"])
async def test_release_takes_a_plan_with_a_planner_a_reviewer_and_a_pin_to_its_merge(tmp_path, taker):
    async with open_released_plan(tmp_path) as plan, AsyncExitStack() as running:
        lab = plan.lab
        lab.open("api", "Gift cards", PLAN_TEXT)
        lab.scripts.set(LIBRARY_ISSUE, Step(write=plan.kit.library_change))
        lab.scripts.set(APP_ISSUE, Step(write=plan.kit.app_change))
        await lab.stage.rest()
        runners = []
        if taker != "commands":
            variables = plan.released_code | (await plan.issue_token() if taker == "runner with a token" else {})
            runners.append(await running.enter_async_context(lab.runner(**variables)))
            await lab.until(lambda: runners[0].events, *runners)

        split = ("split", PLAN, "--agent", PROFILE)
        if taker == "operator's runner":
            await asyncio.to_thread(send_to_running_bot, lab.environment(), split)
        else:  # The release's `ecos split` and `ecos approve` read the ledger, and refuse a newer one.
            async with lab.command(*split, variables=plan.home) as splitting:
                await plan.hurry_until(splitting.done)
        await plan.hurry_until(lambda: any("Show the half" in text for text in lab.comments(PLAN)), *runners)
        await plan.run_command("approve", "--together")
        await plan.hurry_until(lambda: len(lab.stage.world.store.issues) >= 3, *runners)

        if taker == "commands":
            await plan.run_released("run", "--once", "--agent", PROFILE)
        await plan.hurry_until(plan.is_reviewed, *runners)
        assert "No page sells cards." in await plan.run_command("plan", PLAN)

        await plan.push("api", {"notes.txt": "The base has moved.\n"})
        if taker == "commands":
            await plan.run_released("merge", PLAN, "--yes")
        else:
            lab.comment(PLAN, "/ecos merge")
        await plan.hurry_until(lambda: plan.is_merged(APP_PULL), *runners)

        tests = list_finished_tests(lab.issue(LIBRARY_PULL).at, plan.state)
        assert [test.outcome for test in tests] == [MergeTestOutcome.PASSED]
        assert get_pull_tests(lab.issue(APP_PULL).at, plan.state).results[-1].moved_pins
        assert plan.run_git("api", "rev-parse", "main") in plan.run_git("web", "ls-tree", "main", "lib")
        await plan.check_fresh_clone("web")
        assert plan.list_roles() == ["planner", "reviewer", "reviewer", "plan-reviewer"]
        assert get_profile_account(PROFILE, plan.state).today.attempts == (1 if "token" in taker else 3)


@pytest.mark.parametrize("taker", ["runner", "command"])
async def test_release_reverts_the_work_of_a_dropped_issue(tmp_path, taker):
    async with open_released_plan(tmp_path) as plan:
        lab = plan.lab
        lab.open("api", "Gift cards")
        dropped, _ = (lab.open("api", title, f"Part-Of: {PLAN}") for title in ("Store cards", "Sell cards"))
        await lab.stage.rest()
        await plan.run_released("run", PLAN, "--together", "--once", "--agent", PROFILE)

        def list_changed_files():
            return plan.run_git("api", "diff", "--name-only", "main", plan.get_branch("shop/api#4").head).split()

        assert list_changed_files() == ["issue-2.txt", "issue-3.txt"]
        if taker == "command":
            await plan.run_released("drop", dropped, "--yes")
        else:
            lab.comment(dropped, "/ecos drop --yes")
            await lab.stage.rest()
            await plan.run_released("run", PLAN, "--once", "--agent", PROFILE)

        assert list_changed_files() == ["issue-3.txt"]
        assert "is dropped already" in await plan.run_command("drop", dropped, "--yes")
