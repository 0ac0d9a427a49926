"""Prints each new thing that needs the user's attention, and hands it to the messenger.

GitHub cannot do this, since it notifies nobody of what was written in their own name.
"""

import asyncio
import time
from collections.abc import Collection, Sequence

from bot.app.wiring import Bot
from bot.basics.vocabulary import RepoId
from bot.cli.notify.messenger import Messenger
from bot.cli.output.formatting import (
    lay_out_message,
    replace_hidden_characters,
    requote_code_spans,
)
from bot.features.agents.runs.turns.live_facts import LiveFacts
from bot.features.oversight.awareness.need_texts import describe_entry
from bot.features.oversight.awareness.needs import Entry, NeedKind, list_needs
from bot.features.oversight.awareness.signal import AwarenessRuleId
from bot.orchestrator.say.audience import Audience
from bot.state.feature_tables.attempts import AGENT_RUNS
from bot.state.feature_tables.merges import is_awaiting_merge
from bot.system.terminal import substitute_program_name

MAX_LINES_AT_ONCE = 7
"""The most entries that are printed when several appear together."""
POLL_INTERVAL_SECONDS = 0.5
"""How often the printer looks whether the bot's state has changed."""
MAX_CHECK_INTERVAL_SECONDS = 60
"""The longest time between two checks for new entries. An entry may also appear just because time has passed."""
MESSAGE_CHECK_INTERVAL_SECONDS = 10
"""The longest time between two checks while a message waits to be due."""
COOLDOWN_FACTOR = 10
"""The pause after a check lasts this many times as long as the check itself, which reads every item."""
MAX_COOLDOWN_SECONDS = 10
"""The upper limit of the pause after a check."""


class NeedsTracker:
    """Remembers what the user has been told, so that each thing that needs them is announced once."""

    def __init__(self) -> None:
        self.needs: list[Entry] = []
        """Everything that needed the user at the last check."""
        self._known_keys: set[str] = set()
        self._announced_heads: dict[str, list[str | None]] = {}
        """For the key of each review that was announced, the newest commits while it was known."""

    def describe_new_needs(self, audience: Audience, live: LiveFacts, synced_repos: Collection[RepoId]) -> list[str]:
        """Return the message of each entry that needs a person and has not been announced.

        Only the repositories in ``synced_repos`` count, since what waited in the others may have ended while
        ecos was off.
        """
        self.needs = list_needs(audience, live)
        entries = [
            entry
            for entry in self.needs
            if not entry.item or entry.item.repo in synced_repos
            if entry.key in self._known_keys or self._is_news(entry, audience)
        ]
        new_entries = self._select_new_entries(entries, audience)
        self._known_keys = {entry.key for entry in entries}
        for entry in entries:
            if entry.rule is NeedKind.REVIEW and entry.item:
                self._announced_heads[entry.key] = _list_heads(entry, audience)
        lines = [
            requote_code_spans(lay_out_message(describe_entry(entry, audience)))
            for entry in new_entries[:MAX_LINES_AT_ONCE]
        ]
        if new_entries[MAX_LINES_AT_ONCE:]:
            lines.append(f"{len(new_entries[MAX_LINES_AT_ONCE:])} more.\n  List all: `ecos brief --all`")
        return lines

    def _select_new_entries(self, entries: Sequence[Entry], audience: Audience) -> list[Entry]:
        """Select the unannounced ``entries``. Of the repositories that wait for one program, only the first counts."""
        told_programs = {_find_awaited_program(entry, audience) for entry in entries if entry.key in self._known_keys}
        new_entries = []
        for entry in entries:
            program = _find_awaited_program(entry, audience)
            if entry.key not in self._known_keys and (program is None or program not in told_programs):
                new_entries.append(entry)
                told_programs.add(program)
        return new_entries

    def _is_news(self, entry: Entry, audience: Audience) -> bool:
        """Return whether ``entry``, which the last check did not have, is worth a line now.

        A pull request that waits for a review again is news only if it has a new commit.
        """
        if entry.rule is NeedKind.REVIEW and entry.item and is_awaiting_merge(entry.item, audience.state):
            return False  # The user has just asked for that merge.
        if entry.item and entry.key in self._announced_heads:
            return _list_heads(entry, audience) != self._announced_heads[entry.key]
        return True


def _find_awaited_program(entry: Entry, audience: Audience) -> tuple[str, str] | None:
    """Return the profile and the hidden or missing program for which the repository of ``entry`` waits, if it does."""
    if entry.rule is not AwarenessRuleId.RUNNER or entry.item is None:
        return None
    run = AGENT_RUNS.of(audience.state).get(entry.item)
    attempt = next((past for past in reversed(run.attempts) if past.ending), None) if run else None
    if attempt is None or attempt.set_up_fault is None:
        return None
    text = attempt.set_up_fault.hidden_program or attempt.set_up_fault.missing_program
    program = audience.words(text) if text else None
    return (attempt.profile, program) if program else None


def _list_heads(review: Entry, audience: Audience) -> list[str | None]:
    return [audience.state.head_commits.get(pull) for pull in review.pulls or [review.item] if pull]


class NeedsPrinter:
    """A background worker, run by the bot's supervisor, that prints each new thing that needs the user."""

    def __init__(self, bot: Bot, messenger: Messenger) -> None:
        self.fault: str | None = None
        self._bot = bot
        self._messenger = messenger
        self._tracker = NeedsTracker()
        self._synced_repos: set[RepoId] = set()

    async def run(self) -> None:
        bot = self._bot
        while True:
            state = bot.state
            started_at = time.monotonic()
            ports = bot.calls.ports
            audience = Audience(state, ports.history.get_text, bot.settings.github_url, now=ports.now())
            live = bot.runs.collect_live_facts()
            self._synced_repos |= self._find_newly_synced_repos()
            lines = await asyncio.to_thread(self._tracker.describe_new_needs, audience, live, self._synced_repos)
            for line in lines:
                print_with_time(f"Needs you: {line}".replace("\n", "\n" + " " * len("00:00:00  ")))
            self._messenger.announce(self._tracker.needs, audience, self._synced_repos)
            self.fault = None
            await asyncio.sleep(min(COOLDOWN_FACTOR * (time.monotonic() - started_at), MAX_COOLDOWN_SECONDS))
            is_message_coming = self._messenger.has_message()
            interval = MESSAGE_CHECK_INTERVAL_SECONDS if is_message_coming else MAX_CHECK_INTERVAL_SECONDS
            while bot.state is state and time.monotonic() < started_at + interval:
                if self._find_newly_synced_repos() or bot.runs.collect_live_facts() != live:
                    break
                await asyncio.sleep(POLL_INTERVAL_SECONDS)

    def _find_newly_synced_repos(self) -> set[RepoId]:
        why_stale = self._bot.replica.freshness.explain_staleness
        return {repo for repo in self._bot.state.repositories if repo not in self._synced_repos and not why_stale(repo)}


def print_with_time(line: str) -> None:
    """Print ``line`` with the current time. It uses ``print``, since only then does it stay above the
    runner's table.
    """
    print(f"{time.strftime('%H:%M:%S')}  {replace_hidden_characters(substitute_program_name(line))}", flush=True)
