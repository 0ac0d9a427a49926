"""Gives a group that starts beside a running demo a simulated GitHub and a data folder of its own.

Both are discarded when the group ends.
"""

import asyncio
import shlex
from collections.abc import Iterator, Mapping
from contextlib import AsyncExitStack, contextmanager
from copy import replace
from dataclasses import dataclass
from pathlib import Path
from secrets import token_hex
from tempfile import TemporaryDirectory

from bot.cli.client.running_demo import Demo
from bot.cli.lab import sandbox_folder as files
from bot.cli.lab.stories import read_story
from bot.config.settings_file import merge_settings_file
from bot.lab.sandbox import shell
from bot.lab.sandbox.stories.seed import Identity, public_half, seed
from bot.lab.sandbox.world import World
from bot.system.clock import wall_clock

_INHERITED_SETTINGS = ("ECOS_CREW_PYTHON",)
"""The only ``ECOS_`` variables that the members inherit. The user's other settings may name real services."""


@dataclass(frozen=True, slots=True)
class SimulatedGitHub:
    """A running simulated GitHub for a local group."""

    environment: Mapping[str, str]
    """The environment with which the members use this GitHub."""
    box: shell.Sandbox

    def render_instructions(self) -> str:
        """Return the lines that tell the user where the simulated GitHub is, and what to try with it."""
        folder = shlex.quote(self.environment["ECOS_DATA_DIR"])
        return (
            f"GitHub    {self.box.url} (simulated, with the repositories of the demo; deleted at the end)\n"
            "Try       kill -9 PID of the member that leads, then write /ecos help under an issue there\n"
            f"          ECOS_DATA_DIR={folder} ecos group status"
        )


@contextmanager
def run_simulated_github(
    environment: Mapping[str, str], demo: Demo, runner: asyncio.Runner
) -> Iterator[SimulatedGitHub]:
    """Start a simulated GitHub with the repositories of ``demo``, and a temporary data folder for the group.

    The server answers only while ``runner`` runs. Nothing of the demo is read except its story.
    """
    story = read_story(Path(demo.story))
    stack = AsyncExitStack()
    with TemporaryDirectory(prefix="ecos-group-") as name:
        folder = Path(name)
        app = Identity(files.APP_ID, public_half(files.load_or_create_key(folder)), token_hex(20))
        world = World(seed(replace(story, starts=wall_clock()), app))
        sandbox = runner.run(stack.enter_async_context(shell.running(world, None, None, wall_clock)))
        try:
            policy = None if story.policy is None else story.policy.node
            files.write_settings(folder, world.store, 0, policy, None)
            inherited = {
                variable: value
                for variable, value in environment.items()
                if variable in _INHERITED_SETTINGS or not variable.startswith("ECOS_")
            }
            overrides = {"ECOS_DATA_DIR": name, "ECOS_PORT": "0", "ECOS_DASHBOARD_OPEN": "public"}
            yield SimulatedGitHub(merge_settings_file(inherited | overrides), sandbox)
        finally:
            runner.run(stack.aclose())
