"""Runs ``ecos demo`` together with an HTTP client that visits its pages."""

import re
import subprocess
from collections.abc import Iterator
from contextlib import contextmanager
from dataclasses import dataclass
from itertools import takewhile

import httpx2

from tests.end_to_end.demo.demo_harness import start_demo


@dataclass
class RunningDemo:
    """A process of ``ecos demo``, and an HTTP client that visits its pages."""

    process: subprocess.Popen[str]
    printed: str
    """All lines that the demo printed before it loaded the story."""
    visitor: httpx2.Client

    @property
    def addresses(self) -> list[str]:
        """The addresses of the start, the roll-up, the gate, the draft and the dashboard."""
        return re.findall(r"http://[^\s,]+", self.printed)

    def wait(self) -> None:
        assert self.process.stderr is not None
        assert self.process.stderr.readline() == "Ready. Ctrl-C ends it.\n"

    def opened(self, address: str) -> tuple[str, str]:
        """The page that ``address`` leads to, and its text from where the browser scrolls to."""
        answer = self.visitor.get(address)
        page, _, anchor = str(answer.url).partition("#")
        return page, answer.text.partition(f'id="{anchor}"')[2].partition("</article>")[0]

    def until(self, page: str, text: str) -> None:
        """Wait until ``text`` is on the page, above any comments."""
        while text not in self.visitor.get(page).text.partition('id="issuecomment')[0]:
            assert self.process.poll() is None


@contextmanager
def run_demo() -> Iterator[RunningDemo]:
    with (
        start_demo("--port", "0") as process,
        httpx2.Client(trust_env=False, follow_redirects=True, timeout=None) as visitor,
    ):
        assert process.stderr is not None
        printed = "".join(takewhile(lambda line: line != "Loading…\n", process.stderr))
        yield RunningDemo(process, printed, visitor)
