"""Runs one benchmark on two revisions in turn, on one machine. Compare the ratios, not the absolute figures."""

import compileall
import json
import os
import subprocess
import sys
import tempfile
from collections.abc import Iterator
from contextlib import contextmanager
from pathlib import Path
from typing import Any

from benchmarks.harness.peers import PEERS
from benchmarks.harness.report import Rows
from benchmarks.harness.size import Size

ROOT = Path(__file__).parents[1]


def run(name: str, revision: str, size: Size) -> dict[str, Any]:
    """``ratios``: this working tree divided by ``revision``, by row and measure, from runs made one after the other."""
    rows = Rows()
    with checked_out(revision) as before:
        for place in (before, ROOT):  # Compiling would count as time and memory of the first start.
            compileall.compile_dir(place / "bot", quiet=1)
        for _ in range(size.repetitions):
            for place, label in ((before, revision), (ROOT, "this tree")):
                for row, measures in _once(place, name, size).items():
                    rows.add(f"{row}, {label}", measures)
    rows_here = [row for row in rows.samples if row.endswith(", this tree")]
    return {
        "name": name,
        "ecos": rows.table(rows.samples),
        "ratios": {
            row: {
                measure: rows.ratio(row, row.replace(", this tree", f", {revision}"), measure)
                for measure in rows.samples[row][0]
            }
            for row in rows_here
        },
    }


def build_command(name: str, size: Size) -> list[str]:
    """Build the command for one repetition of a benchmark, which either revision can run."""
    command = [sys.executable, "-m", "benchmarks", name, "--json", "--repetitions", "1"]
    if size.is_tiny:
        command.append("--tiny")
    if size.folder:
        command += ["--folder", str(size.folder)]
    return command


def _once(place: Path, name: str, size: Size) -> dict[str, dict[str, float]]:
    """The medians of one run in ``place``, in its own process."""
    command = build_command(name, size)
    environment = {**os.environ, "PYTHONPATH": str(place)}
    told = subprocess.run(command, cwd=place, env=environment, stdout=subprocess.PIPE, check=True)
    report = json.loads(told.stdout)
    return {
        row: {measure: figure["median"] for measure, figure in measures.items()}
        for row, measures in (report["ecos"] | report["peers"]).items()
        if isinstance(measures, dict)
    }


@contextmanager
def checked_out(revision: str) -> Iterator[Path]:
    with tempfile.TemporaryDirectory(prefix="revision-") as folder:
        place = Path(folder, "tree")
        git = ["git", "-C", str(ROOT), "worktree"]
        subprocess.run([*git, "add", "--quiet", "--detach", str(place), revision], check=True)
        try:
            (place / PEERS.name).symlink_to(PEERS)
            (place / "tests/__init__.py").touch()  # Without it, Python would prefer the tests of this tree.
            yield place
        finally:
            subprocess.run([*git, "remove", "--force", str(place)], check=True)
