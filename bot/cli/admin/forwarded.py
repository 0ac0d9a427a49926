"""Runs in the bot the read-only commands that a terminal forwards: see ``bot.cli.client.forwarding``."""

import asyncio
import os
from collections.abc import Callable
from concurrent.futures import ThreadPoolExecutor
from contextvars import Context
from functools import partial
from pathlib import Path
from typing import cast

import click
import structlog

from bot.api.operator import OperatorPayload
from bot.basics.errors import EcosError, UserMistake
from bot.cli.caller import CALLER, Caller, NeedsOwnProcess, RecordedStream
from bot.cli.client.forwarding import CommandOutput, CommandRequest, describe_setting, is_forwardable
from bot.cli.terminal import Terminal
from bot.record.plain import from_plain
from bot.state.model import State

log = structlog.get_logger()

MAX_RUNNING_COMMANDS = 2
"""Each command takes time from the bot's own work. Further callers run theirs themselves."""


class ForwardedCommands:
    """Answers with what a command has printed, or with an empty object if its caller must run it."""

    def __init__(self, root: click.Context, folder: Path) -> None:
        """``root`` is click's context of the program, which has all commands."""
        self._group = cast("click.Group", root.command)
        self._folder_variable = {"ECOS_DATA_DIR": str(folder)}
        # A command calls the bot, which must not then wait for a thread that the command holds.
        self._threads = ThreadPoolExecutor(MAX_RUNNING_COMMANDS, "command")
        self._slots = asyncio.Semaphore(MAX_RUNNING_COMMANDS)

    async def answer(self, get_state: Callable[[], State], payload: OperatorPayload) -> OperatorPayload:
        try:
            request = from_plain(CommandRequest, payload)
        except ValueError as error:
            raise UserMistake(str(error)) from None
        is_same_setting = request["setting"] == describe_setting(self._folder_variable)
        if self._slots.locked() or not (is_same_setting and is_forwardable(request["words"])):
            return {}
        async with self._slots:
            run = partial(Context().run, self._run, request, get_state)
            return await asyncio.get_running_loop().run_in_executor(self._threads, run) or {}

    def _run(self, request: CommandRequest, get_state: Callable[[], State]) -> CommandOutput | None:
        writes: list[tuple[bool, str]] = []
        caller = Caller(
            RecordedStream(writes, err=False, is_terminal=request["is_stdout_terminal"]),
            RecordedStream(writes, err=True, is_terminal=request["is_stderr_terminal"]),
            os.terminal_size((request["columns"], request["lines"])),
            no_color=bool(request["variables"].get("NO_COLOR")),
            checkout=request["checkout"],
            get_state=get_state,
        )
        CALLER.set(caller)
        terminal = Terminal(request["variables"] | self._folder_variable, has_data_folder=True)
        name, *arguments = request["words"]
        parent = click.Context(self._group, info_name="ecos", obj=terminal, help_option_names=[])
        try:
            command = self._group.get_command(parent, name)
            assert command is not None, f"{name} is a command"
            with command.make_context(name, arguments, parent) as context:
                code = command.invoke(context)
        except NeedsOwnProcess, EcosError, click.ClickException:
            return None  # The caller runs it, and words the error.
        except Exception:
            log.exception("a command of the terminal failed", command=name)
            return None
        return {"writes": writes, "exit_code": code if isinstance(code, int) else 0}
