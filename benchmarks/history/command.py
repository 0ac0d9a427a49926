"""Replays real commits and planted breaks through ecos with its own proposals, and counts the verdicts.

It runs the repositories' code as you, unless you give --bubblewrap. Their clones are in history/OWNER/NAME, below the
folder that ECOS_CONFORMANCE_DATA names.
"""

import argparse
import asyncio
import json
import os
import sys
from collections.abc import Sequence
from itertools import groupby
from pathlib import Path
from tempfile import TemporaryDirectory

import structlog

from benchmarks.history.cases import read_cases, select_cases
from benchmarks.history.replay import replay_cases
from benchmarks.history.rows import Row, read_rows, summarise_rows
from bot.system.event_loop import new_event_loop

CASES = Path(__file__).parents[1] / "inputs/real_commits.yml"


def main(arguments: Sequence[str]) -> int:
    parser = _build_parser()
    options = parser.parse_args(arguments)
    try:
        cases = select_cases([*read_cases(options.list)], options.case)
    except ValueError as error:
        parser.error(str(error))
    known = {row.case: row for row in read_rows(options.rows)} if options.rows else {}
    missing = [case for case in cases if case.name not in known]
    clones = Path(os.environ.get("ECOS_CONFORMANCE_DATA", ""), "history").absolute()
    for case in missing:
        if not (clones / case.repository).is_dir():
            parser.error(f"{clones / case.repository} is missing: clone it there, or set ECOS_CONFORMANCE_DATA")

    def report_row(row: Row) -> None:
        known[row.case] = row
        print(row.format_json(), file=sys.stderr, flush=True)
        if options.rows:
            with options.rows.open("a", encoding="utf-8") as file:
                file.write(row.format_json() + "\n")

    structlog.configure(wrapper_class=structlog.make_filtering_bound_logger("critical"))
    for repository, its_cases in groupby(missing, lambda case: case.repository):
        with TemporaryDirectory(prefix="bench-") as folder, asyncio.Runner(loop_factory=new_event_loop) as loop:
            clone, isolated = clones / repository, options.bubblewrap
            loop.run(replay_cases([*its_cases], clone, Path(folder), options.logs, report_row, isolated=isolated))
    print(json.dumps(summarise_rows([known[case.name] for case in cases]), indent=2))
    return 0


def _build_parser() -> argparse.ArgumentParser:
    parser = argparse.ArgumentParser(prog="python -m benchmarks history", description=__doc__)
    parser.add_argument(
        "--case",
        action="extend",
        nargs="+",
        default=[],
        metavar="WORD",
        help="only these repositories, and only commits, breaks, a label or a case's name",
    )
    parser.add_argument("--rows", type=Path, metavar="FILE", help="add each row to it, and skip the cases that it has")
    parser.add_argument("--logs", type=Path, metavar="FOLDER", help="where proposals and the runner's logs are kept")
    parser.add_argument("--bubblewrap", action="store_true", help="isolate the agent and the commands")
    parser.add_argument("--list", type=Path, default=CASES, metavar="FILE", help="another list of commits and breaks")
    return parser
