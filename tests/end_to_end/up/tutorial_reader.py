"""Follows a page of the manual as its reader would.

The page says what to do:

- In a ``console`` block, a line after ``$`` is a command, and the lines below are its output. What follows a
  question in its line is typed as the answer.
- A ``console`` block without a command shows what a command that still runs prints later.
- A comment above a block says more: ``<!-- keeps running -->``, or ``<!-- type into LABEL -->`` for a box of the
  dashboard.
- "Press **NAME**" presses a button or follows a link there, and a quotation is text that the open page shows.
"""

import asyncio
import re
import time
from contextlib import AsyncExitStack
from pathlib import Path

import httpx2

from tests.end_to_end.text_browser import PATIENCE_SECONDS, TextBrowser

MANUAL = Path(__file__).parents[3] / "docs"
STEP = re.compile(
    r"(?ms)^(?:<!-- (?P<instruction>[^\n]+) -->\n)?```(?P<language>\w*)\n(?P<block>.*?)^```"
    r"|[Pp]ress\s\*\*(?P<button>[^*]+)\*\*"
    r"|^> (?P<quotation>[^\n]+)"
)
VARYING = (r"\b\d\d:\d\d(?::\d\d)?\b", r"127\.0\.0\.1:\d+", r"\b[0-9a-f]{6,40}\b", r"\b\d+(?:\.\d)? m?s\b")
"""Times of day, ports, hashes and durations: each matches any other of its kind."""
NAMES_WITHOUT_SCRIPT = {"Send feedback (1)": "Send feedback"}
"""The buttons that JavaScript renames while a person types."""


def read_sections(name, first, end):
    """Return a page of the manual from the heading ``first`` up to the heading ``end``, with any free port."""
    page = (MANUAL / name).read_text("utf-8")
    sections = page[page.index(f"## {first}") : page.index(f"## {end}")]
    return sections.replace("$ ecos sandbox --up", "$ ecos sandbox --up --port 0")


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


async def follow_page(page, start_command, run_to_its_end=None):
    """Do what ``page`` says, in order, and compare each output and quotation with what ecos shows.

    Both functions get a command and the output that the page shows. ``start_command`` is a context manager for one
    that keeps running, and its value has the ``output`` so far.
    """
    running = []
    async with AsyncExitStack() as stack:
        client = httpx2.Client(follow_redirects=True, trust_env=False, timeout=None)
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
                        command = await stack.enter_async_context(start_command(line, shown))
                        running.append(command)
                        await wait_for_output([command], shown)
                        await asyncio.to_thread(browser.open, re.findall(r"Dashboard: (\S+)", command.output)[0])
                    else:
                        await run_to_its_end(line, shown)


async def follow_tutorial(start_command):
    tutorial = read_sections("plan-to-merge.md", "1.", "With your own repositories")
    assert tutorial.count("\n$ ") == 1
    await follow_page(tutorial, start_command)
