"""Runs the manual's commands on terminals of the simulated laptop, and answers their questions."""

import asyncio
import os
import re
import shlex
import signal
import time
from contextlib import asynccontextmanager, suppress
from dataclasses import dataclass

from tests.end_to_end.process import get_fork_client_command
from tests.end_to_end.text_browser import PATIENCE_SECONDS
from tests.end_to_end.up.tutorial_reader import matches_output, wait_for

QUESTION = r"\? \[[^\]\n]*\]:?"
READING_COMMANDS = ("ecos status", "ecos plan")
HOME_ON_THE_PAGE = "~"


@dataclass
class Command:
    """A command on a terminal of its own, with all that it has printed so far."""

    process: asyncio.subprocess.Process
    keyboard: int
    answers: list[str]
    home: str
    received: bytes = b""

    @property
    def output(self):
        return self.received.decode(errors="replace").replace(self.home, HOME_ON_THE_PAGE)

    def read_and_answer(self):
        """Read what is new on the terminal, and type the next answer if that ends with a question."""
        with suppress(BlockingIOError):
            while chunk := os.read(self.keyboard, 65536):
                self.received += chunk
                if self.answers and re.search(rf"{QUESTION} \Z", self.output):
                    os.write(self.keyboard, f"{self.answers.pop(0)}\n".encode())


@asynccontextmanager
async def start_command(laptop, line, shown):
    """Start the command ``line``, and end it with Ctrl-C if it still runs at the end of the block."""
    program, *arguments = shlex.split(line)
    assert program == "ecos", line
    keyboard, terminal = os.openpty()
    os.set_blocking(keyboard, False)
    process = await asyncio.create_subprocess_exec(
        *await asyncio.to_thread(get_fork_client_command),
        *arguments,
        env=laptop.environment | {"TERM": "dumb", "COLUMNS": "120", "ECOS_KEEP_AWAKE": "no"},
        stdin=terminal,
        stdout=terminal,
        stderr=terminal,
    )
    answers = re.findall(rf"(?m){QUESTION} ?(.*)$", shown)
    command = Command(process, keyboard, answers, laptop.environment["HOME"])
    loop = asyncio.get_running_loop()
    loop.add_reader(keyboard, command.read_and_answer)
    try:
        yield command
    finally:
        if process.returncode is None:
            process.send_signal(signal.SIGINT)
        await process.wait()
        loop.remove_reader(keyboard)
        os.close(keyboard)
        os.close(terminal)
        print(f"$ {line}\n{command.output}")


async def run_to_its_end(laptop, line, shown):
    """Run the command ``line``, and check that it succeeds and prints ``shown``.

    A command that only reads is repeated until it does, since the test is quicker than the bot.
    """
    deadline = time.monotonic() + PATIENCE_SECONDS
    while True:
        async with start_command(laptop, line, shown) as command:
            await wait_for(lambda: command.process.returncode is not None, shown)
            command.read_and_answer()
        assert command.process.returncode == 0, line
        if matches_output(shown, command.output):
            return
        may_repeat = line.startswith(READING_COMMANDS) and time.monotonic() < deadline
        assert may_repeat, f"`{line}` did not print:\n{shown}"
