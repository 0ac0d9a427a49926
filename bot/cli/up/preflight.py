"""Lets the bot of ``ecos up`` check this machine for a preflight, and prints the results that come later."""

import asyncio
from collections.abc import Sequence
from typing import TYPE_CHECKING

from bot.cli.terminal import Terminal
from bot.cli.up.needs import print_with_time
from bot.features.preflight.report import BaseTest, CommandChange, CommandOffer, CommandSearch, Preflight

if TYPE_CHECKING:
    from bot.cli.preflight.machine import LocalMachine


class LazyMachine:
    """Stands for a ``LocalMachine``, whose code is imported only for the first preflight."""

    def __init__(self, terminal: Terminal) -> None:
        self._terminal = terminal
        self._environment = terminal.load_settings()
        self._machine: LocalMachine | None = None
        self._accepting = asyncio.Lock()

    async def add_checks(self, preflight: Preflight, *, test_bases: bool) -> Preflight:
        machine = await self._load_machine()
        return await machine.add_checks(preflight, test_bases=test_bases)

    async def change_commands(self, change: CommandChange) -> None:
        machine = await self._load_machine()
        async with self._accepting:
            await machine.change_commands(change)

    def list_searches(self) -> tuple[CommandSearch, ...]:
        return self._machine.list_searches() if self._machine else ()

    def list_base_tests(self) -> tuple[BaseTest, ...]:
        return self._machine.list_base_tests() if self._machine else ()

    async def offer_tests(self, repositories: Sequence[str]) -> CommandOffer:
        from bot.cli.preflight.command_offers import fetch_offer  # noqa: PLC0415

        return await asyncio.to_thread(fetch_offer, self._terminal, repositories)

    async def accept_tests(self, repositories: Sequence[str], version: str) -> bool:
        from bot.cli.preflight.command_offers import accept_offer  # noqa: PLC0415

        async with self._accepting:
            return await asyncio.to_thread(accept_offer, self._terminal, repositories, version)

    async def aclose(self) -> None:
        if self._machine:
            await self._machine.aclose()

    async def _load_machine(self) -> "LocalMachine":
        machine_type = await asyncio.to_thread(_import_machine)
        self._machine = self._machine or machine_type(self._environment, self._print_line)
        return self._machine

    def _print_line(self, line: str) -> None:
        print_with_time(self._terminal.redaction(line))


def _import_machine() -> "type[LocalMachine]":
    from bot.cli.preflight.machine import LocalMachine  # noqa: PLC0415

    return LocalMachine
