"""Runs ``ecos demo`` with small stories, and reads its address and its report."""

import json
import re
import subprocess
from collections.abc import Iterator
from contextlib import contextmanager
from pathlib import Path
from typing import Any

from tests.end_to_end.process import ROOT, get_fork_client_command

SMALL_STORY = ROOT / "tests" / "cli" / "small.yml"
DRAFTS_STORY = ROOT / "tests" / "cli" / "drafted.yml"


def run_demo(*arguments: str | Path) -> subprocess.CompletedProcess[str]:
    """Run ``ecos demo`` until it exits, and return the captured result."""
    return subprocess.run(
        [*get_fork_client_command(), "demo", *map(str, arguments)],
        cwd=ROOT,
        capture_output=True,
        text=True,
        check=False,
    )


@contextmanager
def start_demo(*arguments: str | Path) -> Iterator[subprocess.Popen[str]]:
    """Run ``ecos demo`` in the background during the ``with`` block, and kill it at the end."""
    with subprocess.Popen(
        [*get_fork_client_command(), "demo", *map(str, arguments)],
        cwd=ROOT,
        stdout=subprocess.PIPE,
        stderr=subprocess.PIPE,
        text=True,
    ) as process:
        try:
            yield process
        finally:
            process.kill()


def read_demo_url(process: subprocess.Popen[str]) -> str:
    """Return the URL that the demo tells the user to open, and discard its earlier output."""
    assert process.stderr is not None
    for line in process.stderr:
        found = re.match(r"Look at +(\S+)", line)
        if found:
            return found[1]
    raise AssertionError("the demo never said where to look")


def parse_demo_report(ended: subprocess.CompletedProcess[str]) -> dict[str, Any]:
    assert ended.stdout, f"no verdict, but {ended.stderr}"
    told: dict[str, Any] = json.loads(ended.stdout)
    return told
