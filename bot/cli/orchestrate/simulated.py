"""Beside a demo, the group gets a simulated GitHub and a folder of its own. Both end with it."""

import asyncio
import shlex
from collections.abc import Iterator, Mapping
from contextlib import AsyncExitStack, contextmanager
from dataclasses import dataclass, replace
from pathlib import Path
from secrets import token_hex
from tempfile import TemporaryDirectory

from bot.cli.client.running_demo import Demo
from bot.cli.lab import sandbox_folder as files
from bot.cli.lab.stories import read_story
from bot.config.saved import merge_settings_file
from bot.lab.sandbox import shell
from bot.lab.sandbox.stories.seed import Identity, public_half, seed
from bot.lab.sandbox.world import World
from bot.system.clock import wall_clock

_KEPT = ("ECOS_CREW_PYTHON",)
"""The user's other settings may name real services."""


@dataclass(frozen=True, slots=True)
class Simulated:
    """``environment``: for the members."""

    environment: Mapping[str, str]
    box: shell.Sandbox

    def advice(self) -> str:
        folder = shlex.quote(self.environment["ECOS_DATA_DIR"])
        return (
            f"GitHub    {self.box.url} (simulated, with the repositories of the demo; deleted at the end)\n"
            "Try       kill -9 PID of the member that leads, then write /ecos help under an issue there\n"
            f"          ECOS_DATA_DIR={folder} ecos group status"
        )


@contextmanager
def simulated(
    environment: Mapping[str, str], demo: Demo, runner: asyncio.Runner
) -> Iterator[Simulated]:
    """GitHub answers while ``runner`` runs. Of the demo, only its story is read."""
    story = read_story(Path(demo.story))
    stack = AsyncExitStack()
    with TemporaryDirectory(prefix="ecos-group-") as name:
        folder = Path(name)
        app = Identity(files.APP_ID, public_half(files.key(folder)), token_hex(20))
        world = World(seed(replace(story, starts=wall_clock()), app))
        box = runner.run(stack.enter_async_context(shell.running(world, None, None, wall_clock)))
        try:
            policy = None if story.policy is None else story.policy.node
            files.write_settings(folder, world.store, 0, policy, None)
            given = {
                variable: value
                for variable, value in environment.items()
                if variable in _KEPT or not variable.startswith("ECOS_")
            }
            own = {"ECOS_DATA_DIR": name, "ECOS_PORT": "0", "ECOS_DASHBOARD_OPEN": "public"}
            yield Simulated(merge_settings_file(given | own), box)
        finally:
            runner.run(stack.aclose())
