"""Prints each new entry of what needs the user, since GitHub tells nobody what was written in their name."""

import asyncio
import time
from collections.abc import Collection

from bot.app import Bot
from bot.cli.output.formatting import one_line, unmarked, visible
from bot.features.awareness.needs import describe_entry, list_needs
from bot.orchestrator.say.audience import Audience
from bot.system.terminal import substitute_program_name
from bot.vocabulary import RepoId

LINES = 7
"""Of entries that appear together."""
SHORTEST_PAUSE = 0.5
LONGEST_PAUSE = 60
"""Seconds between two looks. An entry may also appear because time has passed."""
REST = 10
LONGEST_REST = 10
"""A pause lasts this many times as long as the look before it, which reads every item; and at most these seconds."""


class NeedsPrinter:
    """A part for the bot's supervisor."""

    def __init__(self, bot: Bot) -> None:
        self.fault: str | None = None
        self._bot = bot
        self._known: set[str] = set()
        self._read: set[RepoId] = set()

    async def run(self) -> None:
        bot = self._bot
        while True:
            state = bot.state
            began = time.monotonic()
            ports = bot.calls.ports
            audience = Audience(state, ports.history.text, bot.settings.github_url, now=ports.now())
            self._read |= self._find_fresh()
            self._known, lines = await asyncio.to_thread(
                describe_news, audience, self._known, self._read
            )
            self.fault = None
            for line in lines:
                tell(f"Needs you: {line}")
            await asyncio.sleep(min(REST * (time.monotonic() - began), LONGEST_REST))
            while bot.state is state and time.monotonic() < began + LONGEST_PAUSE:
                if self._find_fresh() - self._read:
                    break
                await asyncio.sleep(SHORTEST_PAUSE)

    def _find_fresh(self) -> set[RepoId]:
        why_stale = self._bot.replica.freshness.explain_staleness
        return {repo for repo in self._bot.state.repositories if not why_stale(repo)}


def describe_news(
    audience: Audience, known: Collection[str], read: Collection[RepoId]
) -> tuple[set[str], list[str]]:
    """Return the keys of the entries, and lines for those that are not ``known``.

    Only repositories that were ``read`` count: what waited in the others may have ended while ecos was off.
    """
    entries = [entry for entry in list_needs(audience) if not entry.item or entry.item.repo in read]
    new = [entry for entry in entries if entry.key not in known]
    lines = [one_line(unmarked(describe_entry(entry, audience))) for entry in new[:LINES]]
    if new[LINES:]:
        lines.append(f"{len(new[LINES:])} more, which `ecos brief --all` lists.")
    return {entry.key for entry in entries}, lines


def tell(line: str) -> None:
    """Print ``line`` with the time. Only with ``print`` does it stay above the runner's table."""
    print(f"{time.strftime('%H:%M:%S')}  {visible(substitute_program_name(line))}", flush=True)
