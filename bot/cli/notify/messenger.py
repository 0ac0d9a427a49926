"""Sends the messages that are due, in the background. Each address has its own outbox, so none holds up another."""

import asyncio
from collections.abc import Collection, Mapping, Sequence
from contextlib import suppress

import structlog

from bot.basics.vocabulary import Instant, RepoId
from bot.cli.notify.address import select_sender_variables
from bot.cli.notify.outbox import Outbox
from bot.cli.notify.record import AddressRecord, hash_address, load_records, save_records
from bot.cli.notify.wording import render_message
from bot.config.notify import read_notify_addresses
from bot.config.variables import get_data_dir
from bot.features.oversight.awareness.needs import Entry
from bot.features.oversight.awareness.news.events import TURNED_ON, Event, list_events
from bot.orchestrator.say.audience import Audience
from bot.system.network.messages import Request, run_apprise
from bot.system.tasks import cancel_and_wait

CLOSE_TIMEOUT_SECONDS = 5
"""How long a stop waits for the messages that are on their way."""


class Messenger:
    """Tells the addresses in ``settings`` of each event once. ``dashboard`` is an address without a key."""

    def __init__(self, settings: Mapping[str, str], dashboard: str, now: Instant) -> None:
        self._folder = get_data_dir(settings)
        self._variables = select_sender_variables(settings)
        self._dashboard = dashboard
        saved = load_records(self._folder)
        self._outboxes = {
            address: Outbox(saved.get(hash_address(address)) or AddressRecord(now))
            for address in read_notify_addresses(settings)
        }
        self._senders: dict[str, asyncio.Task[None]] = {}
        self._audience: Audience
        """The view of the last check."""
        # This forgets an address that was removed, so it gets no backlog if it comes back.
        self._save_records()

    def announce(self, needs: Sequence[Entry], audience: Audience, synced_repos: Collection[RepoId]) -> None:
        """Begin to send what is new among ``needs`` and the merges, and what failed to go out earlier."""
        if not self._outboxes:
            return
        self._audience = audience
        events = list_events(needs, audience)
        for address, outbox in self._outboxes.items():
            greeting = Event(TURNED_ON, frozenset({TURNED_ON}), since=outbox.record.since)
            outbox.observe([greeting, *events], synced_repos, self._now)
            if address in self._senders and self._senders[address].done():
                self._senders.pop(address).result()  # The caller's supervisor reports a bug.
            if address not in self._senders:
                self._senders[address] = asyncio.create_task(self._send_due(address, outbox))
        self._save_records()

    def has_message(self) -> bool:
        """Return whether a message is on its way, or will be due if its event lasts."""
        is_sending = not all(sender.done() for sender in self._senders.values())
        return is_sending or any(outbox.has_untold_event() for outbox in self._outboxes.values())

    async def aclose(self) -> None:
        for outbox in self._outboxes.values():
            outbox.close()
        if self._senders:
            await asyncio.wait(self._senders.values(), timeout=CLOSE_TIMEOUT_SECONDS)
        await cancel_and_wait(*self._senders.values())

    @property
    def _now(self) -> Instant:
        return self._audience.now or self._audience.state.recorded_at

    async def _send_due(self, address: str, outbox: Outbox) -> None:
        while events := outbox.take_next(self._now):
            title, body = render_message(events, self._audience, self._dashboard)
            self._save_records()  # First, so that a crash cannot repeat the message.
            failure = await run_apprise(Request(address, title, body), self._variables)
            is_new_failure = failure and failure != outbox.record.failure
            if failure:
                outbox.record_failure(events, failure, self._now)
            else:
                outbox.record_success()
            self._save_records()
            if is_new_failure:
                structlog.get_logger().warning(f"A message did not go out: {failure}. ecos tries again later.")

    def _save_records(self) -> None:
        records = {hash_address(address): box.record for address, box in self._outboxes.items()}
        # A full disk is itself worth a message. The next check saves again.
        with suppress(OSError):
            save_records(self._folder, records)
