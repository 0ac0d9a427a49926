"""For each toolchain, a plan goes from its issues to its merge with the real tool, and no default branch breaks."""

import asyncio
import json

import pytest

from bot.basics.vocabulary import PinKind
from bot.lab.runs.lab import PROFILE
from tests.choice import mark_long_except
from tests.runner.pins.harness import APP_PULL, CODE_SHARING_POLICY, LIBRARY_PULL, PLAN, open_pinned_plan
from tests.toolchains.kits.cargo import CargoGitKit, CargoKit
from tests.toolchains.kits.go import GoKit
from tests.toolchains.kits.npm import NpmGitKit, NpmKit
from tests.toolchains.kits.pip import PipGitKit, PipKit
from tests.toolchains.kits.pnpm import PnpmGitKit, PnpmKit
from tests.toolchains.kits.submodules import SubmoduleKit
from tests.toolchains.kits.uv import UvGitKit, UvKit

pytestmark = [pytest.mark.slow, pytest.mark.anyio]

KITS = [
    UvKit,
    UvGitKit,
    NpmKit,
    NpmGitKit,
    PipKit,
    PipGitKit,
    PnpmKit,
    PnpmGitKit,
    GoKit,
    CargoKit,
    CargoGitKit,
    SubmoduleKit,
]


@pytest.mark.parametrize("kit_class", mark_long_except(KITS, UvKit))
async def test_fresh_clones_pass_after_each_merge_of_a_plan_with_a_pinned_library(tmp_path, kit_class):
    policy = {**CODE_SHARING_POLICY, "merge_method": "squash", "delete_branches": True}
    async with open_pinned_plan(tmp_path, kit_class, policy=policy) as plan:
        lab = plan.lab
        variables = {"XDG_STATE_HOME": str(tmp_path / "lab/state")}
        await run_runner(plan, variables)
        reviewed = plan.get_branch().head
        changed = plan.run_git("web", "diff", "--name-only", "main", reviewed)
        assert changed.split() == sorted(plan.kit.app_change)

        async with lab.command("merge", PLAN, "--yes", variables=variables) as merging:
            await plan.skip_time_until(lambda: plan.is_merged(LIBRARY_PULL) or merging.done())
            await plan.skip_time_until(lambda: not list_runner_branches(plan, "api"))
            await plan.check_fresh_clone("api")
            if plan.kit.pin_kind is PinKind.RELEASE:
                while "release api" not in (await plan.find_request_row()).note:
                    assert not merging.done(), merging.result()
                    await asyncio.sleep(0.1)
                await plan.check_fresh_clone("web")
                await plan.release()
            await plan.skip_time_until(merging.done)
            exit_code, output = merging.result()

        assert exit_code == 0, output
        announcement, _, progress = output.partition("ecos goes on")
        assert "ecos adds a commit that updates the dependency" in announcement
        assert f"{APP_PULL} has a new commit" in progress
        await plan.check_fresh_clone("web")
        assert plan.run_git("web", "rev-parse", f"{plan.get_branch().head}^") == reviewed
        assert len(plan.read_prompts()) == 1
        published = plan.run_git("web", "log", "--patch", "main")
        assert str(tmp_path / "lab") not in published
        if plan.kit.pin_kind is PinKind.COMMIT:
            assert plan.run_git("api", "rev-parse", "main")[:12] in published
        assert plan.run_git("web", "log", "--merges", "main") == ""
        await plan.skip_time_until(lambda: not list_runner_branches(plan, "web"))


def list_runner_branches(plan, name):
    store = plan.lab.stage.world.store
    refs = (ref for ref in store.tips if store.repositories[ref.repo].name == name)
    return [ref.name for ref in refs if ref.name.startswith("ecos/")]


async def run_runner(plan, variables):
    """Run ``ecos run`` to its end, with a profile that ``ecos merge`` finds only through the runner's folder."""
    kit = plan.kit
    keys = {"setup": kit.setup, "test": kit.test, "environment": kit.environment}
    file = plan.folder / "profiles.yml"
    file.write_text(json.dumps({PROFILE: plan.lab.scripts.profile() | keys}))
    arguments = ("run", "--once", "--agent", PROFILE, "--profiles", str(file))
    async with plan.lab.command(*arguments, variables=variables) as running:
        _, output = await running
    assert output.count("opened shop/") == 2, output
    await plan.lab.stage.rest()
