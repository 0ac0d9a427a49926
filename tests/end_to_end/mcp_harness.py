"""Registers an agent with a running bot, and returns the agent's environment."""

from bot.app.lifecycle import Running
from tests.cli.living import LiveSandbox, wait_until_bot_idle
from tests.end_to_end.process import ecos


async def register_agent(life: LiveSandbox, replica: Running) -> dict[str, str]:
    """Register a new agent, and return its environment variables."""
    await wait_until_bot_idle(life, replica)
    code, token, said = await ecos(life.environment, "agent", "add", "a", "--repositories=FLUENCE")
    assert code == 0, said
    kept = {name: life.environment[name] for name in ("ECOS_DATA_DIR", "ECOS_REQUEST_DEADLINE")}
    return kept | {"ECOS_TOKEN": token.strip()}
