"""What the operator sets up once: a Raft group as the App, and runners on other machines."""

from collections.abc import AsyncIterator
from contextlib import AsyncExitStack, asynccontextmanager
from copy import replace

from bot.basics.vocabulary import Duration
from bot.config.folder import get_bot_address_path, get_operator_token_path
from bot.features.agents.tools.operations import ADD_AGENT
from bot.lab.demo.run import Variant
from bot.lab.demo.timeouts import TIMEOUTS
from bot.lab.examples.example import Example, build_profile, install_profile
from bot.lab.runs.lab import OWNER, PROFILE, Lab, Runner
from bot.runner_api.agent_tools import AgentRow

MACHINES = ("north", "south")
"""Each has one runner, whose agent has the machine's name."""
_LIMITS = replace(TIMEOUTS.loop, reconcile=Duration(5_000), grace=Duration(2_000), thumbs=Duration(3_000))
"""A webhook that failed during an election is fetched after seconds, not minutes."""
GROUP = Variant(replicas=3, planning_profile=PROFILE, timeouts=replace(TIMEOUTS, loop=_LIMITS))


@asynccontextmanager
async def start_runners(lab: Lab, example: Example) -> AsyncIterator[list[Runner]]:
    """Run ``ecos run`` on each machine, with a home of its own and an agent's token, until the block ends."""
    lab.profiles[PROFILE] = build_profile(example, OWNER, lab.folder) | {"reviewer": PROFILE}
    operator = lab.stage.client(get_operator_token_path(lab.folder).read_text("utf-8").strip())
    repositories = tuple(f"{OWNER}/{name}" for name in example["files"])
    async with AsyncExitStack() as stack:
        runners = []
        for machine in MACHINES:
            agent = await operator.call(ADD_AGENT, AgentRow(machine, repositories, jobs=True))
            variables = _make_home(lab, machine) | {"ECOS_TOKEN": agent.token}
            runner = lab.runner("--child", agent=PROFILE, machine=f"{machine}/runner", **variables)
            runners.append(await stack.enter_async_context(runner))
        yield runners


def _make_home(lab: Lab, machine: str) -> dict[str, str]:
    """Create the home of ``machine``. Return variables with which ecos knows only that, and the group's address."""
    home = lab.folder / machine
    return install_profile(lab.profiles[PROFILE], home) | {
        "HOME": str(home),
        "XDG_CONFIG_HOME": str(home / "config"),
        "XDG_STATE_HOME": str(home / "state"),
        "ECOS_DATA_DIR": str(home / "data"),
        "ECOS_URL": get_bot_address_path(lab.folder).read_text("utf-8").strip(),
    }
