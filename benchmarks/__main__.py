"""``python -m benchmarks NAME --json``: one JSON object on standard output; without ``--json`` a table to read."""

import argparse
import json
import os
import sys
import time
from collections.abc import Callable
from copy import replace
from functools import partial
from pathlib import Path
from tempfile import gettempdir
from typing import Any

from benchmarks import (
    against,
    agents,
    changed_files,
    checks,
    commit_test,
    comparison,
    core,
    crews,
    dashboard,
    earlier_tests,
    everywhere,
    file_history,
    fold,
    footprint,
    forecast,
    group,
    growth,
    ingest,
    look,
    messaging,
    new_work,
    pbft,
    performance,
    plan_ranking,
    plan_search,
    push_check,
    reading,
    real_repositories,
    reply,
    review_page,
    run,
    scan,
    sessions,
    short_plans,
    teams,
    whole_path,
)
from benchmarks.everyday import measurement as everyday
from benchmarks.everyday.table import format_table
from benchmarks.harness import machine
from benchmarks.harness.size import FULL, TINY, Size
from benchmarks.history import command as history
from bot.features.feature_list import register_features

BENCHMARKS: dict[str, Callable[[Size], dict[str, Any]]] = {
    "everyday": everyday.run,
    "whole-path": whole_path.run,
    "everywhere": everywhere.run,
    "look": look.run,
    "ingest": ingest.run,
    "reply": reply.run,
    "fold": fold.run,
    "core": core.run,
    "crews": crews.run,
    "footprint": footprint.run,
    "growth": growth.run,
    "reading": reading.run,
    "checks": checks.run,
    "messaging": messaging.run,
    "agents": agents.run,
    "group": group.run,
    "pbft": pbft.run,
    "sessions": sessions.run,
    "teams": teams.run,
    "dashboard": dashboard.run,
    "review-page": review_page.run,
    "performance": performance.run,
    "scan": scan.run,
    "run": run.run,
    "push-check": push_check.run,
    "changed-files": changed_files.run,
    "commit-test": commit_test.run,
    "comparison": comparison.run,
    "plan-search": plan_search.run,
    "plan-ranking": plan_ranking.run,
}
SIZES = {
    "everyday": replace(FULL, repetitions=3),
    "whole-path": replace(FULL, repetitions=1),
    "everywhere": replace(FULL, repetitions=1),
    "look": replace(FULL, repetitions=1),
    "run": replace(FULL, repetitions=1),
    "review-page": replace(FULL, repetitions=1),
    "changed-files": replace(FULL, repetitions=1),
    "plan-ranking": replace(FULL, repetitions=1),
    "scan": replace(FULL, repetitions=3),
    "dashboard": replace(FULL, repetitions=1, items=100_000, seconds=25),
    "performance": replace(FULL, repetitions=1),
    "sessions": replace(FULL, repetitions=3, commands=200),
    "agents": replace(FULL, repetitions=3),
    "pbft": replace(FULL, repetitions=3, seconds=3),
    "group": replace(FULL, repetitions=3, seconds=1.5, commands=20, tempo=0.2),
}


def main() -> int:
    if sys.argv[1:2] == ["forecast"]:
        return forecast.main(sys.argv[2:])
    if sys.argv[1:2] == ["short-plans"]:
        return short_plans.main(sys.argv[2:])
    if sys.argv[1:2] == ["earlier-tests"]:
        return earlier_tests.main(sys.argv[2:])
    if sys.argv[1:2] == ["file-history"]:
        return file_history.main(sys.argv[2:])
    if sys.argv[1:2] == ["real-repositories"]:
        return real_repositories.main(sys.argv[2:])
    if sys.argv[1:2] == ["new-work"]:
        return new_work.main(sys.argv[2:])
    if sys.argv[1:2] == ["history"]:
        return history.main(sys.argv[2:])
    said = _arguments()
    size = TINY if said.tiny else SIZES.get(said.name, FULL)
    if said.repetitions:
        size = replace(size, repetitions=said.repetitions)
    if said.folder:
        size = replace(size, folder=said.folder)
    size = replace(size, repository=said.repository, case=said.case, parts=tuple(said.parts), built=said.built)
    if said.items:
        size = replace(size, tracker_items=tuple(said.items))
    load, started = os.getloadavg()[0], time.strftime("%Y-%m-%dT%H:%M:%SZ", time.gmtime())
    measure = partial(against.run, said.name, said.against) if said.against else BENCHMARKS[said.name]
    report = measure(size)
    report |= {
        "repetitions": size.repetitions,
        "started": started,
        "load": {"before": round(load, 2), "after": round(os.getloadavg()[0], 2)},
        "machine": machine.describe(size.folder or Path(gettempdir())),
    }
    if said.name == "everyday" and not (said.json or said.against):
        print(format_table(report))
    else:
        print(json.dumps(report) if said.json else json.dumps(report, indent=2))
    return 0


def _arguments() -> argparse.Namespace:
    parser = argparse.ArgumentParser(prog="python -m benchmarks", description=__doc__)
    parser.add_argument(
        "name",
        choices=BENCHMARKS,
        help="or: forecast GIT_DIR..., earlier-tests GIT_DIR..., file-history GIT_DIR..., real-repositories CLONE..., "
        "new-work RECORDING, short-plans, history",
    )
    parser.add_argument("--json", action="store_true", help="on one line")
    parser.add_argument("--repetitions", type=int, metavar="N")
    parser.add_argument("--folder", type=Path, help="where ledgers are written; a real disk")
    parser.add_argument("--repository", type=Path, help="a clone of a uv project, for commit-test")
    parser.add_argument("--case", choices=whole_path.CASE_NAMES, help="run only this case of whole-path")
    parser.add_argument("--items", type=int, nargs="+", metavar="N", help="run everyday only with these sizes")
    parser.add_argument("--parts", choices=everyday.PARTS, nargs="+", default=(), help="run only these of everyday")
    parser.add_argument("--built", type=Path, metavar="FOLDER", help="keep and reuse the installations of everyday")
    parser.add_argument("--against", metavar="REVISION", help="run both in turn, and tell ratios")
    parser.add_argument("--tiny", action="store_true", help="only show that it runs")
    return parser.parse_args()


if __name__ == "__main__":
    register_features()
    sys.exit(main())
