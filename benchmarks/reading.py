"""``reading``: CPU time to find links and commands in texts of the maximum length on GitHub."""

import time
from collections.abc import Callable
from typing import Any

from markdown_it import MarkdownIt

from benchmarks.harness import machine
from benchmarks.harness.report import Rows
from benchmarks.harness.size import Size
from bot.commands.parser import parse_commands
from bot.text.links import read_links
from bot.text.markdown.reader import MAX_SOURCE_CHARS, parse_markdown
from bot.text.relations import build_grammar_settings

TEXTS = {
    "a long plan": lambda nth: f"- [ ] Part {nth}, depends on #{nth} and #{nth + 1}\n",
    "prose": lambda nth: f"This has to wait until the new buckets from #{nth} exist. Nobody knows when. ",
    "nothing but items": lambda nth: f"needs #{nth} x ",
    "items with remarks": lambda nth: f"#{nth} for the server, ",
    "a table": lambda nth: f"| #{nth} | blocked by #{nth + 1} |\n{'|-|-|' if nth == 1 else ''}\n"[:-1],
    "HTML": lambda nth: f"<li>needs <a href='https://github.com/o/r/issues/{nth}'>this</a></li>\n",
    "signs": lambda nth: "[*_`<a " if nth % 2 else "](x) **",
}  # fmt: skip
PLAIN, PEER = "a long plan", "a long plan, markdown-it alone"
_GRAMMAR = build_grammar_settings()


def run(size: Size) -> dict[str, Any]:
    rows = Rows()
    machine.pin(machine.SERVER_CORE)
    for _ in range(size.repetitions):
        for name, line in TEXTS.items():
            rows.add(name, {"ms": _timed(_read, _long(line))})
        rows.add(PEER, {"ms": _timed(MarkdownIt("commonmark").parse, _long(TEXTS[PLAIN]))})
    return {
        "name": "reading",
        "ecos": rows.table([*TEXTS]),
        "peers": rows.table([PEER]),
        "floor": {},
        "ratios": {f"{PLAIN} / {PEER}": rows.ratio(PLAIN, PEER, "ms")},
        "notes": {"code points": MAX_SOURCE_CHARS},
    }


def _long(line: Callable[[int], str]) -> str:
    text = "".join(line(nth) for nth in range(1, MAX_SOURCE_CHARS // 6))
    return text[:MAX_SOURCE_CHARS]


def _read(text: str) -> None:
    document = parse_markdown(text)
    read_links(document, _GRAMMAR, description=True)
    parse_commands(document, _GRAMMAR)


def _timed(work: Callable[[str], object], text: str) -> float:
    start = time.process_time()
    work(text)
    return (time.process_time() - start) * 1000
