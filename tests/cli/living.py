"""Runs a real bot against a small simulated GitHub, and plays a short conversation to produce a data folder."""

import asyncio
from collections.abc import AsyncIterator
from contextlib import asynccontextmanager
from copy import replace
from dataclasses import dataclass
from pathlib import Path

from bot.app.adapters import ReplicaTimeouts
from bot.app.lifecycle import Running, run_replica
from bot.basics.vocabulary import DAY, RepoName
from bot.config.research import build_sandbox_research_settings
from bot.config.settings import Settings, read_settings
from bot.lab.demo.chaos import CLIENT_TIMEOUT, HOOK, JOBS
from bot.lab.sandbox import acts, shell
from bot.lab.sandbox.stories.story import parse_story
from bot.lab.sandbox.wire import Observer
from bot.lab.sandbox.world import World
from bot.system.clock import wall_clock
from tests.lab.sandbox.client import APP_ID, SECRET, private_key, world_from

LONG_TIMEOUTS = ReplicaTimeouts(client_timeout=CLIENT_TIMEOUT, hook=HOOK, jobs=JOBS)
"""Timeouts that are long enough never to expire on a slow machine."""
WAZAA = RepoName("gerivdb", "WAZAA")
STORY = """
name: living
ecosystem:
  app: ecos
  owners:
    gerivdb: {enterprise: geri}
  users:
    anna: {}
    rita: {}
  repositories:
    gerivdb/WAZAA:
      visibility: public
      roles: {anna: admin, rita: read}
      issues:
        - {number: 29, by: anna, title: The plan, body: The plan of all.}
    gerivdb/FLUENCE:
      visibility: public
      roles: {anna: admin}
      issues:
        - {number: 20, by: anna, title: Streams}
        - {number: 21, by: anna, title: Rivers}
acts:
  - {at: 2025-03-02T09:00:00Z, by: anna, comment: "WAZAA#29", body: hello}
expect: []
"""


def build_bot_environment(folder: Path, api_url: str) -> dict[str, str]:
    """Return all environment variables that a bot needs to use the sandbox at ``api_url`` and the data folder
    ``folder``.

    Nothing is inherited from this machine's environment.
    """
    papers = build_sandbox_research_settings(api_url.removesuffix("/api"))
    return {
        "ECOS_APP_ID": str(APP_ID),
        "ECOS_PRIVATE_KEY": private_key(),
        "ECOS_WEBHOOK_SECRET": SECRET,
        "ECOS_GITHUB_API_URL": api_url,
        "ECOS_ARXIV_URL": papers.arxiv,
        "ECOS_CROSSREF_URL": papers.crossref,
        "ECOS_DATA_DIR": str(folder),
        "ECOS_PORT": "0",
        "ECOS_REQUEST_DEADLINE": "600",
    }


@dataclass(frozen=True, slots=True)
class LiveSandbox:
    """A running simulated GitHub, together with the environment variables of a bot that uses it."""

    box: shell.Sandbox
    environment: dict[str, str]

    @property
    def world(self) -> World:
        return self.box.world

    def settings(self) -> Settings:
        return read_settings(self.environment)

    def comments(self) -> list[str]:
        """Return the bodies of the App's comments, oldest first."""
        store = self.world.store
        written = sorted(store.comments.values(), key=lambda comment: comment.id)
        return [comment.body for comment in written if comment.author == store.app.user]

    def say(self, by: str, body: str) -> int:
        """Post a comment on WAZAA#29 as the user ``by``, and return the comment's id."""
        effect = self.world.act(acts.Comment(by, WAZAA, 29, body), self.box.clock())
        self.box.touched()
        return effect.id


@asynccontextmanager
async def open_live_sandbox(
    folder: Path, observer: Observer | None = None, story: str = STORY, clock: shell.Clock = wall_clock
) -> AsyncIterator[LiveSandbox]:
    """Serve a simulated GitHub with the repositories of ``story``. No bot is started."""
    world = world_from(parse_story(story, "living.yml"), observer)
    async with shell.running(world, None, folder / "journal.jsonl", clock) as box:
        yield LiveSandbox(box, build_bot_environment(folder / "data", box.api_url))


@asynccontextmanager
async def run_bot_in_sandbox(sandbox: LiveSandbox, timeouts: ReplicaTimeouts = LONG_TIMEOUTS) -> AsyncIterator[Running]:
    """Run the bot in this process, with the sandbox's webhooks pointed at it and timeouts that suit a slow machine."""
    settings = sandbox.settings()
    assert settings.crews is not None
    crews = replace(settings.crews, background=False, deadline=DAY)
    async with run_replica(replace(settings, crews=crews), timeouts) as replica:
        sandbox.box.webhook_url = f"{replica.url}/webhooks"
        yield replica


async def wait_until_bot_idle(sandbox: LiveSandbox, replica: Running) -> None:
    """Wait until the bot and the sandbox have no work in progress. If the bot stops meanwhile, raise its error."""
    while not is_bot_idle(sandbox, replica):
        if replica.has_ended:
            await replica.wait_for_failure()
        await asyncio.sleep(0.01)


def is_bot_idle(sandbox: LiveSandbox, replica: Running) -> bool:
    """Return whether the bot knows its installations and has applied its whole log, and it and the sandbox
    have no work.
    """
    state, ledger = replica.bot.state, replica.bot.ledger
    folded = state.applied_index == ledger.get_head().index and state.term > 0 and state.installations
    busy = state.waiting_causes or state.outbox or state.imports or replica.bot.replica.leader.busy
    return bool(folded) and replica.bot.shell.idle and sandbox.box.idle() and not busy


async def play_sample_conversation(folder: Path, observer: Observer | None) -> LiveSandbox:
    """Play the conversation whose ledger the CLI tests read: a link, a help command, and a refused command.

    The payload of one more comment, which the bot never receives, is saved as ``next.json``.
    """
    async with open_live_sandbox(folder, observer) as life, run_bot_in_sandbox(life) as replica:
        await wait_until_bot_idle(life, replica)
        for by, body in (("anna", "Depends on: FLUENCE#20"), ("anna", "/ecos help"), ("rita", "/ecos link FLUENCE#21")):
            life.say(by, body)
            await wait_until_bot_idle(life, replica)
    (folder / "next.json").write_bytes(_build_undelivered_webhook(life))
    return life


def _build_undelivered_webhook(sandbox: LiveSandbox) -> bytes:
    """Post one more comment after the bot has stopped, and return the body of its webhook."""
    now = wall_clock()
    sandbox.world.act(acts.Comment("anna", WAZAA, 29, "/ecos link FLUENCE#21 as part-of"), now)
    (hook,) = sandbox.world.due_webhooks(now)
    return hook.body
