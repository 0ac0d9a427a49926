"""Follows a page of the manual on the simulated laptop, as its reader would.

The page says what to do:

- In a ``console`` block, a line after ``$`` is a command, and the lines below are its output. What follows a
  question in its line is typed as the answer.
- A ``console`` block without a command shows what a command that still runs prints later.
- A comment above a block says more: ``<!-- keeps running -->``, or ``<!-- type into LABEL -->`` for a box of the
  dashboard.
- "Press **NAME**" presses a button or follows a link there, and a quotation is text that the open page shows.
"""

import asyncio
import os
import re
import shlex
import signal
import time
from contextlib import AsyncExitStack, asynccontextmanager, suppress
from dataclasses import dataclass

import httpx

from tests.end_to_end.process import get_fork_client_command
from tests.end_to_end.text_browser import PATIENCE_SECONDS, TextBrowser

STEP = re.compile(
    r"(?ms)^(?:<!-- (?P<instruction>[^\n]+) -->\n)?```(?P<language>\w*)\n(?P<block>.*?)^```"
    r"|[Pp]ress\s\*\*(?P<button>[^*]+)\*\*"
    r"|^> (?P<quotation>[^\n]+)"
)
QUESTION = r"\? \[[^\]\n]*\]:?"
VARYING = (r"\b\d\d:\d\d(?::\d\d)?\b", r"127\.0\.0\.1:\d+", r"\b[0-9a-f]{6,40}\b", r"\b\d+(?:\.\d)? m?s\b")
"""Times of day, ports, hashes and durations: each matches any other of its kind."""
READING_COMMANDS = ("ecos status", "ecos plan")
NAMES_WITHOUT_SCRIPT = {"Send 1 remark": "Send remarks"}
"""The buttons that JavaScript renames while a person types."""
HOME_ON_THE_PAGE = "~"


def normalize(output):
    """Remove from ``output`` what a reader does not see: colours, empty lines and the width of spaces."""
    plain = re.sub(r"\x1b\[[\d;?]*[a-zA-Z]", "", output)
    lines = (" ".join(line.split()) for line in plain.splitlines())
    return "".join(f"{line}\n" for line in lines if line)


def compile_output(shown):
    """Build the pattern for the output that the page shows. ``…`` matches anything, also several lines."""
    pattern = ""
    for part in re.split(f"(?m)(^…\n|…|{'|'.join(VARYING)})", normalize(shown)):
        kinds = [kind for kind in VARYING if re.fullmatch(kind, part)]
        if part.strip() == "…":
            pattern += ".*?"
        else:
            pattern += kinds[0] if kinds else re.escape(part)
    return re.compile(pattern, re.DOTALL)


def matches_output(shown, printed):
    """Return whether ``printed`` is, as a whole, the output that the page shows."""
    return bool(compile_output(shown).fullmatch(normalize(printed)))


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


async def wait_for(condition, shown):
    """Wait until ``condition`` is true, and fail with the page's text ``shown`` if that takes too long."""
    deadline = time.monotonic() + PATIENCE_SECONDS
    while not condition():
        assert time.monotonic() < deadline, f"ecos did not print:\n{shown}"
        await asyncio.sleep(0.1)


async def wait_for_output(commands, shown):
    """Wait until one of the running ``commands`` has printed ``shown``."""
    pattern = compile_output(shown)
    await wait_for(lambda: any(pattern.search(normalize(command.output)) for command in commands), shown)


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


async def follow_page(laptop, page):
    """Do what ``page`` says, in order, and compare each output and quotation with what ecos shows."""
    running = []
    async with AsyncExitStack() as stack:
        client = httpx.Client(follow_redirects=True, trust_env=False, timeout=None)
        browser = TextBrowser(stack.enter_context(client))
        for instruction, language, block, button, quotation in STEP.findall(page):
            if button:
                name = " ".join(button.split())
                await asyncio.to_thread(browser.press, NAMES_WITHOUT_SCRIPT.get(name, name))
            elif quotation:
                await asyncio.to_thread(browser.wait_for_text, quotation.replace("`", "").replace("**", ""))
            elif instruction.startswith("type into "):
                await asyncio.to_thread(browser.type_into, instruction.removeprefix("type into "), block.strip())
            elif language == "console" and not block.startswith("$ "):
                await wait_for_output(running, block)
            elif language == "console":
                for example in re.split(r"(?m)^\$ ", block)[1:]:
                    line, _, shown = example.partition("\n")
                    if instruction == "keeps running":
                        command = await stack.enter_async_context(start_command(laptop, line, shown))
                        running.append(command)
                        await wait_for_output([command], shown)
                        await asyncio.to_thread(browser.open, re.findall(r"Dashboard: (\S+)", command.output)[0])
                    else:
                        await run_to_its_end(laptop, line, shown)
