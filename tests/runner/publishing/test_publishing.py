"""Random agents and people work on one issue, with the real runner, bot and git against the simulated GitHub.

People act between attempts, while the agent and the tests run, and in the middle of a push.
With ``SEED=100``, the long tests begin with that seed. A failure prints all that happened.
"""

import os
from dataclasses import dataclass, field
from pathlib import Path
from random import Random

import pytest
from starlette.requests import Request
from starlette.responses import Response

from bot.lab.demo.polling import PollAs
from bot.lab.demo.run import Variant
from bot.lab.git_hosting.git_server import PUSH
from bot.lab.git_hosting.push_rules import PushRules
from bot.lab.runs.lab import PROFILE, run_lab, shop
from bot.lab.sandbox.shapes.pull import branch_of
from bot.record.clients import NOT_STARTED_ENDINGS, AgentAttemptEnding
from bot.runner.agents.profile import AgentLaunchProfile
from bot.runner.attempt.judge import MAX_PUSH_TRIES
from bot.state.feature_tables.removed_work import REMOVED_WORK
from bot.toolchains.project_command import place_in_root
from tests.runner.publishing.agent import BROKEN, RandomAgent, read_files
from tests.runner.publishing.people import People
from tests.runner.publishing.properties import check_push, check_secrets
from tests.runner.publishing.scene import FOREIGN_KEY, KEY, Scene
from tests.runner.publishing.stage import Slot, open_slot, serve_command

pytestmark = pytest.mark.slow

FIRST = int(os.environ.get("SEED", "0"))
CHOSEN = [(4, 4), pytest.param(5, 5, marks=pytest.mark.long)]
"""Seeds, each with the number of attempts in which things go wrong."""
LONG = [pytest.param(seed, 8, marks=pytest.mark.long) for seed in range(FIRST, FIRST + 30)]
CALM_ATTEMPTS = 4


@dataclass
class Play:
    scene: Scene
    people: People
    faults: list[str] = field(default_factory=list)
    test_runs: int = 0
    """In this attempt. The runner gives up after ``MAX_PUSH_TRIES`` rounds, so people leave it the last one."""

    def run_agent(self, folder: Path) -> int:
        exit_code = RandomAgent(self.scene, folder).work()
        self.people.interfere(0.55)
        return exit_code

    def run_tests(self, folder: Path) -> int:
        files = read_files(folder)
        self.scene.story.append(f"  the tests run on {[*files]}")
        if BROKEN not in files:
            self.scene.tested.append(files)
        (folder / "report.xml").write_bytes(b"written by the tests\n")
        self.test_runs += 1
        if self.test_runs < MAX_PUSH_TRIES:
            self.people.interfere(0.2)
        return int(BROKEN in files)

    async def serve_git(self, request: Request) -> Response:
        scene = self.scene
        # During a push, git guards only the branch itself: nobody can notice other acts in time.
        may_race = PUSH in str(request.url) and self.test_runs < MAX_PUSH_TRIES
        if may_race and scene.pulls and scene.happens(0.15):
            scene.story.append(f"  a push is at its {request.method}")
            self.people.push_to(branch_of(scene.pulls[-1]).ref.name)
        before = scene.store
        response = await scene.lab.git.respond(request)
        if request.url.path.endswith(PUSH):
            for ref, _ in {*scene.store.tips.items()} - {*before.tips.items()}:
                scene.story.append(f"  the runner pushes to {ref.name}")
                self.faults += check_push(scene, before, ref)
        return response

    async def run_attempt(self, slot: Slot) -> AgentAttemptEnding:
        scene = self.scene
        self.test_runs = 0
        self.people.interfere(0.35)
        for nth in range(7):
            await scene.lab.stage.rest()
            if result := await slot.run_attempt():
                break
            removals = REMOVED_WORK.of(scene.lab.stage.run.bot.state).values()
            if nth and any(not removal.is_released for removal in removals):
                self.people.release_issue()
            if nth == 2:
                await self.people.start_over()
            self.people.ask_for_work()
        assert result, slot.why_idle
        scene.story.append(f"the attempt ends as {result.ending}: {result.detail}")
        assert [*self.faults, *scene.lab.git.forbidden, *check_secrets(scene)] == []
        assert result.ending not in NOT_STARTED_ENDINGS, "nothing is wrong with the machine"
        return result.ending

    async def run(self, slot: Slot, attempts: int) -> None:
        self.people.set_up_repository()
        for _ in range(attempts):
            await self.run_attempt(slot)
        self.scene.is_calm = True
        for _ in range(CALM_ATTEMPTS):
            if await self.run_attempt(slot) is AgentAttemptEnding.PULL_REQUEST:
                return
        pytest.fail("good work is not published, although nobody interferes any more")


@pytest.mark.anyio
@pytest.mark.parametrize(("seed", "attempts"), [*CHOSEN, *LONG])
async def test_runner_pushes_only_tested_secret_free_work_and_never_reverts_human_changes(
    tmp_path: Path, seed: int, attempts: int
) -> None:
    dice = Random(seed)
    story = shop("api", default_branch=dice.choice(["main", "trunk"]))
    variant = Variant(poll=PollAs.TOKEN if seed % 4 == 3 else None)
    async with run_lab(tmp_path, story, variant) as lab:
        scene = Scene(lab, dice, lab.open("api", "Add files"))
        play = Play(scene, People(scene))
        lab.git.rules = PushRules(secrets=(FOREIGN_KEY,))
        lab.stage.box.git = play.serve_git
        async with serve_command(play.run_agent) as agent, serve_command(play.run_tests) as tests:
            profile = AgentLaunchProfile(PROFILE, agent, test=place_in_root(tests), environment={"MODEL_API_KEY": KEY})
            async with open_slot(lab, profile) as slot:
                try:
                    await play.run(slot, attempts)
                finally:
                    print("\n".join(scene.story))
