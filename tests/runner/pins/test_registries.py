"""The commit that moves a pin never publishes the address of the user's own registry."""

import pytest

from tests.runner.pins.harness import open_pinned_plan
from tests.toolchains.kits.npm import NodeRegistry, NpmKit

pytestmark = pytest.mark.anyio


@pytest.mark.long
async def test_move_through_a_mirror_is_not_pushed_and_the_advice_works(tmp_path):
    async with open_pinned_plan(tmp_path, NpmKit) as plan:
        kit = plan.kit
        await plan.run_once()
        await plan.merge_library_by_hand()
        await plan.release()
        mirror = kit.exit_stack.enter_context(NodeRegistry())
        for path, body in kit.registry.bodies.items():
            mirror.bodies[path] = body.replace(kit.registry.url.encode(), mirror.url.encode())
        plan.machine.configure(environment=kit.environment | {"npm_config_registry": mirror.url})

        await plan.run_once()

        assert plan.list_app_subjects() == ["Show the half"]
        [log] = tmp_path.rglob("logs/shop+web+2.log")
        assert "Add `--registry`" in log.read_text("utf-8")
        plan.machine.configure(setup=(("npm", "ci", "--registry", kit.registry.url),))
        await plan.run_once()
        assert len(plan.list_app_subjects()) == 2
