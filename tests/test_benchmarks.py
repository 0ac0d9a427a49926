"""Every benchmark runs, in its smallest size, and prints one object of the promised shape. Figures are not judged."""

import json
import os
import re
import subprocess
import sys
from collections.abc import Iterator
from contextlib import ExitStack
from pathlib import Path
from statistics import mean
from typing import Any

import httpx2
import pytest

from benchmarks import new_work
from benchmarks.__main__ import SIZES
from benchmarks.against import build_command
from benchmarks.everyday.table import format_table
from benchmarks.harness.claimants import Held, doubles
from benchmarks.harness.report import Rows
from benchmarks.harness.size import TINY
from benchmarks.inputs.generated import Shape, generate
from benchmarks.push_check import run_git
from benchmarks.reading import TEXTS
from benchmarks.servers.github import READER_TOKEN, GitHub, serving
from tests.cluster import etcd_servers
from tests.messaging import redis_servers

pytestmark = pytest.mark.slow

ROOT = Path(__file__).parents[1]
EVERYDAY_READS = ("status", "status PLAN", "brief", "why ITEM", "graph PLAN", "plan PLAN")
EVERYDAY_ACTS = ("split", "approve", "run", "stop", "repair", "drop", "merge", "revert", "docs", "doctor")
EVERYDAY_PAGES = ("home", "plan as a tree", "plan as a board", "plan as a graph", "issue", "review", "search")
EVERYDAY_ROWS = (
    *(f"ecos {name}{suffix}" for name in EVERYDAY_READS for suffix in ("", ", no bot")),
    *(
        f"ecos {name}"
        for name in (*EVERYDAY_ACTS, "ready", "ready PLAN", "answer", "up", "scan", "scan, again", "demo")
    ),
    *(f"/ecos {name}" for name in (*EVERYDAY_ACTS, "status", "ready", "why", "graph", "plan")),
    *(f"page: {name}" for name in (*EVERYDAY_PAGES, "activity", "runs", "map")),
)
ROWS = {
    "everyday": {f"{row} @ 30" for row in EVERYDAY_ROWS},
    "whole-path": {
        "plain",
        "planner and reviewer",
        "pin",
        "three slots",
        "one-line fix",
        "remark on documents",
        "remark on code",
    },
    "everywhere": {"2, no limits", "2, real limits"},
    "look": {"file, 2", "text, 2", "copy, 2", "script, 2"},
    "ingest": {"door", "river"},
    "agents": {"3 agents, one in 2 s", "3 agents, one a second", "3 agents, no pause"},
    "reply": {"reply"},
    "sessions": {"sync", "conflict", "100 offline edits", "2 notes", "20 notes", "200 notes"},
    "group": {
        *(
            f"{system}, {case}"
            for system in ("Raft", *(("ecos on etcd",) if etcd_servers.program() else ()))
            for case in ("1 in flight", "64 in flight", "256 in flight", "fail-over")
        ),
        "Raft with 5 members, 64 in flight",
        "reply, one replica",
        "reply, three replicas, to the leader",
        "reply, three replicas, to a follower",
    },
    "pbft": {f"PBFT {n}, {flying} in flight" for n in (4, 7) for flying in (1, 64)},
    "fold": {"facts in memory", "facts in memory, old states stay whole", "entries from the ledger"},
    "core": {
        "3 members, 1 at once",
        "3 members, 64 at once",
        "3 members, 256 at once",
        "5 members, 64 at once",
        "7 members, 64 at once",
    },
    "crews": {
        "first draft",
        "next drafts",
        "20 drafts at once",
        "door",
        "door, crews beside it",
        "door at ease",
        "door at ease, crews beside it",
    },
    "teams": {"cold", "warm", "greedy", "capacity 3", "capacity 1000", "team", "heuristic"},
    "run": {"time", "writes", "together", "separate"},
    "push-check": {"2 of 10 files", "2 of 100 files", "10 of 100 files"},
    "changed-files": {
        "2 edited",
        "2 with doubtful links",
        "2 with deletions",
        "10 edited",
        "10 with deletions",
        "100 with deletions",
    },
    "review-page": {"plan", "ten times the lines"},
    "commit-test": {"runner"},
    "comparison": {"read and compare"},
    "plan-search": {"without dashboard", "with dashboard"},
    "plan-ranking": {"5 repositories", "200 repositories"},
    "performance": {"200 entries", "2,000 entries"},
    "dashboard": {"no requests", "all pages in turn", "as of", "as of, again"}
    | {"new searches", "before adoption"}
    | {
        f"overview {how}{viewer}"
        for how in ("after changes", "from scratch")
        for viewer in ("", ", hidden repositories")
    }
    | {first + page for first in ("first ", "") for page in ("board", "graph", "map", "search")}
    | {f"a change on {page}" for page in ("overview", "master issue", "map", "search")}
    | {
        first + page + viewer
        for first in ("first ", "")
        for page in ("overview", "master issue")
        for viewer in ("", ", hidden repositories")
    },
    "scan": {"first scan", "second scan", "scan with delay", "2 repositories", "4 repositories"},
    "footprint": {"ecos serve", "first command"},
    "reading": set(TEXTS),
    "checks": {"first checks of all", "the issue is closed: checks of its dependants"},
    "growth": {"after 1,000 events", "roll-up of 2,000 children"},
    "messaging": {
        f"{name}, 3 readers"
        for name in (
            "memory, same process",
            "SQLite, same process",
            "SQLite",
            "GET /events",
            "GET /events, from the comment",
            *(("Redis", "Redis Cluster") if redis_servers.program() else ()),
        )
    },
}


def add_uv_to_path() -> dict[str, str]:
    folders = (str(ROOT / ".venv" / "bin"), os.environ["PATH"])
    return os.environ | {"PATH": os.pathsep.join(folders)}


def measured(name: str, folder: Path, *options: str) -> dict[str, Any]:
    command = [sys.executable, "-m", "benchmarks", name, "--json", "--tiny", "--folder", str(folder), *options]
    told = subprocess.run(command, cwd=ROOT, capture_output=True, text=True, check=False, env=add_uv_to_path())
    assert told.returncode == 0, told.stderr
    report: dict[str, Any] = json.loads(told.stdout)
    return report


@pytest.mark.long
@pytest.mark.parametrize("name", ROWS)
def test_benchmark_prints_json_report_with_expected_rows(name: str, tmp_path: Path) -> None:
    report = measured(name, tmp_path)

    assert report["name"] == name
    assert set(report["ecos"]) == ROWS[name]
    assert {"peers", "floor", "ratios", "machine", "load", "repetitions"} <= report.keys()
    figures = [figure for row in report["ecos"].values() for figure in row.values()]
    assert all(figure["min"] <= figure["median"] <= figure["max"] for figure in figures)
    assert list(tmp_path.iterdir()) == [], "a ledger was left behind"


@pytest.mark.parametrize("case", [pytest.param("remark on documents", marks=pytest.mark.long), "remark on code"])
def test_issue_with_a_remark_runs_a_passing_command_three_times_and_one_without_its_program_once(
    case: str, tmp_path: Path
) -> None:
    runs = measured("whole-path", tmp_path, "--case", case)["ecos"][case]

    assert (runs["passing_runs"]["max"], runs["missing_runs"]["max"]) == (3, 1)


def test_everyday_table_marks_missed_aims_and_cpu_that_grows_faster_than_the_items() -> None:
    rows = Rows()
    rows.add("ecos status @ 2000", {"wall_s": 0.31, "client_cpu_s": 0.1, "bot_cpu_s": 0.1})
    rows.add("ecos status @ 20000", {"wall_s": 0.9, "client_cpu_s": 0.9, "bot_cpu_s": 1.3})
    rows.add("page: home @ 2000", {"wall_s": 0.1, "bot_cpu_s": 0.1})
    rows.add("page: home @ 20000", {"wall_s": 0.9, "bot_cpu_s": 0.9})
    report = {"ecos": rows.table(rows.samples), "peers": {}, "ratios": {}, "load": {}, "machine": {}}

    status, home = format_table(report).splitlines()[2:4]

    assert re.findall(r"\S+!", status) == ["0.310!", "11.0!"]
    assert re.findall(r"\S+!", home) == ["0.900!"]


@pytest.mark.parametrize("name", SIZES)
def test_comparison_of_revisions_is_tiny_only_when_asked(name: str) -> None:
    assert "--tiny" not in build_command(name, SIZES[name])
    assert "--tiny" in build_command(name, TINY)


def test_overlapping_claims_on_same_item_are_counted_as_double_claims() -> None:
    apart = [Held("a", 1, 6), Held("a", 7, 8), Held("b", 2, 3)]

    assert doubles(apart) == 0
    assert doubles([*apart, Held("a", 2, 3), Held("a", 4, 5)]) == 2


@pytest.mark.long
def test_generated_repositories_match_statistics_of_real_repositories() -> None:
    data = generate(Shape()).values()
    items = [item for repo in data for item in repo.items.values()]
    kinds = {
        (2_703, 750, 0.42): [item.body for item in items],
        (14_569, 425, 0.20): [comment.body for repo in data for comment in repo.comments],
        (8_326, 210, 0.08): [comment.body for repo in data for comment in repo.review_comments],
    }

    for real, texts in kinds.items():
        referring = mean(bool(re.search(r"(#|/issues/|/pull/)\d", text)) for text in texts)
        assert (len(texts), mean(map(len, texts)), referring) == pytest.approx(real, rel=0.1)
        assert "§" not in "".join(texts), "the revision that is compared with stops at it"
    assert mean(item.pull for item in items) == pytest.approx(2 / 3, rel=0.1)
    assert mean(item.open for item in items) == pytest.approx(0.11, rel=0.15)


def test_generated_repositories_are_deterministic_per_seed() -> None:
    assert generate(Shape(items=20)) == generate(Shape(items=20))
    assert generate(Shape(items=20)) != generate(Shape(items=20, seed=2))


@pytest.fixture
def github() -> Iterator[GitHub]:
    with serving(Shape(items=30)) as served:
        yield served


@pytest.fixture
def client(github: GitHub) -> Iterator[httpx2.Client]:
    with httpx2.Client(base_url=f"{github.url}/repos/acme/repo-1", trust_env=False) as made:
        yield made


def test_fake_github_paginates_lists_and_counts_requests(github: GitHub, client: httpx2.Client) -> None:
    first = client.get("/issues?state=all&direction=asc&per_page=20")
    second = client.get(first.links["next"]["url"])
    again = client.get(second.url, headers={"if-none-match": second.headers["etag"]})
    reader = client.get("/collaborators", headers={"authorization": f"Bearer {READER_TOKEN}"})
    written = client.post("/issues/1/comments", json={"body": "hello"})

    assert [issue["number"] for issue in first.json() + second.json()] == [*github.data["repo-1"].items]
    assert "next" not in second.links
    assert [response.status_code for response in (again, reader, written)] == [304, 403, 403]
    counts = github.take_counts()
    assert (counts.requests, counts.not_get, counts.not_modified, len(counts.pages)) == (5, 1, 1, 3)
    assert counts.most_at_a_time == 1


def test_fake_github_records_peak_of_concurrent_requests(github: GitHub) -> None:
    with ExitStack() as running:
        for _ in range(3):
            running.enter_context(github.counting("GET", "/user"))
    with github.counting("GET", "/user"):
        assert github.counts.most_at_a_time == 3


def test_fake_github_serves_edited_relations_and_new_comments(github: GitHub, client: httpx2.Client) -> None:
    def numbers(path: str) -> list[int]:
        return [issue["number"] for issue in client.get(path).json()]

    since = "since=2025-01-01T00:00:00Z"
    a, b, c = [item.number for item in github.data["repo-1"].items.values() if not item.pull][-3:]
    assert numbers(f"/issues?state=all&{since}") == []

    github.edit("repo-1", a, parent=("repo-1", b), blockers=(("repo-1", c),))
    github.comment("repo-2", 1, "person-1", f"Needs acme/repo-1#{a}")

    assert numbers(f"/issues?state=all&{since}") == numbers(f"/issues/{b}/sub_issues") == [a]
    assert numbers(f"/issues/{a}/dependencies/blocked_by") == [c]
    assert client.get(f"/issues/{a}/parent").json()["sub_issues_summary"]["total"] == 1
    sources = [event["source"]["issue"]["url"] for event in client.get(f"/issues/{a}/timeline").json()]
    assert f"{github.url}/repos/acme/repo-2/issues/1" in sources
    said = client.get(f"{github.url}/repos/acme/repo-2/issues/comments?{since}").json()
    assert [comment["body"] for comment in said] == [f"Needs acme/repo-1#{a}"]


@pytest.mark.long
def test_earlier_tests_flags_the_commit_that_changes_an_expected_value(tmp_path: Path) -> None:
    run_git(tmp_path, "init", "--quiet")
    for rate, condition in ((1, "== 1"), (2, "== 2"), (2, "> 1")):
        (tmp_path / "tax.py").write_text(f"RATE = {rate}\n")
        (tmp_path / "test_tax.py").write_text(f"import tax\nassert tax.RATE {condition}\n")
        run_git(tmp_path, "add", "--all")
        run_git(tmp_path, "commit", "--quiet", "--message=Change")
    arguments = ("earlier-tests", tmp_path, "--test", f"'{sys.executable}' test_tax.py")
    output = subprocess.check_output([sys.executable, "-m", "benchmarks", *arguments], cwd=ROOT)
    assert [row["outcome"] for row in json.loads(output)["commits"]] == ["pass", "fail"]


@pytest.mark.long
def test_file_history_names_the_commit_that_breaks_a_file_and_finds_its_own_breaks(tmp_path: Path) -> None:
    run_git(tmp_path, "init", "--quiet")
    for text in ('{"a": 1}', '{"a": 1, "a": 2}', '{"a": 2}'):
        (tmp_path / "a.json").write_text(text)
        run_git(tmp_path, "add", "--all")
        run_git(tmp_path, "commit", "--quiet", "--message=Change")

    output = subprocess.check_output([sys.executable, "-m", "benchmarks", "file-history", tmp_path], cwd=ROOT)

    report = json.loads(output)
    assert [*report["findings"].values()] == [["a.json:1 doubled-key a"]]
    assert report["found_breaks"] == {"mark in JSON: a.json": True, "cut JSON: a.json": True}


@pytest.mark.long
@pytest.mark.parametrize(("broken_line", "is_guarded"), [("RATE = 3", True), ("RATE = 1 + 1", False)])
def test_real_repositories_counts_as_guarded_only_if_the_break_is_stopped(
    tmp_path: Path, broken_line: str, is_guarded: bool
) -> None:
    clone = tmp_path / "shop"
    patches = tmp_path / "patches"
    run_git(tmp_path, "init", "--quiet", clone.name)
    (clone / "tax.py").write_text("RATE = 2\n")
    (clone / "Makefile").write_text("test:\n\tpython3 -c 'import tax; assert tax.RATE == 2'\n")
    run_git(clone, "add", "--all")
    run_git(clone, "commit", "--quiet", "--message=Begin")
    (patches / clone.name).mkdir(parents=True)
    for name, line in (("harmless", "RATE = 2  # in percent"), ("break", broken_line)):
        (clone / "tax.py").write_text(f"{line}\n")
        (patches / clone.name / f"{name}.patch").write_text(run_git(clone, "diff") + "\n")
    arguments = ("real-repositories", clone, "--patches", patches)
    trial = json.loads(subprocess.check_output([sys.executable, "-m", "benchmarks", *arguments], cwd=ROOT))
    assert (trial["test"], trial["is_guarded"]) == (["make test"], is_guarded)


@pytest.mark.long
def test_history_passes_a_sound_commit_stops_a_break_and_keeps_its_rows(tmp_path: Path) -> None:
    clone = tmp_path / "history/acme/shop"
    run_git(tmp_path, "init", "--quiet", str(clone))
    (clone / "Makefile").write_text("test:\n\tpython3 -B -c 'import tax; assert tax.compute_rate() == 2'\n")
    (clone / "tax.py").write_text("def compute_rate():\n    return 2\n")
    for text in ("Tax", "The rate of the tax"):
        (clone / "README.md").write_text(f"# {text}\n")
        run_git(clone, "add", "--all")
        run_git(clone, "commit", "--quiet", "--message=Describe the tax")
    listed = {
        "commits": [{"commit": run_git(clone, "rev-parse", "HEAD"), "label": "sound"}],
        "breaks": {"code": [{"change": "break-function", "path": "tax.py", "function": "compute_rate"}]},
    }
    (tmp_path / "list.yml").write_text(json.dumps({"acme/shop": listed}))
    arguments = ("history", "--list", tmp_path / "list.yml", "--rows", tmp_path / "rows.jsonl")

    def run_history(*more: str) -> dict[str, Any]:
        command = [sys.executable, "-m", "benchmarks", *map(str, arguments), *more]
        environment = os.environ | {"ECOS_CONFORMANCE_DATA": str(tmp_path)}
        report: dict[str, Any] = json.loads(subprocess.check_output(command, cwd=ROOT, env=environment))
        return report

    report = run_history()
    assert report["outcomes"] == {"sound": {"nothing-found": 1}, "doubtful": {}, "breaks": {"stopped": 1}}
    assert (report["sound_with_nothing_found"], report["misses"]) == (1, {})

    clone.rename(tmp_path / "gone")
    assert run_history("--case", "shop", "breaks")["outcomes"] == {
        "sound": {},
        "doubtful": {},
        "breaks": {"stopped": 1},
    }


def test_replay_of_new_work_hides_references_and_links_a_part_only_after_judging_it() -> None:
    def record_issue(number: int, title: str, body: str = "") -> dict[str, Any]:
        opened = f"2026-{number:02}-01T00:00:00Z"
        return {"number": number, "title": title, "body": body, "created_at": opened, "user": {"id": 1, "login": "a"}}

    issues = [
        record_issue(1, "Winter", "- [ ] Store gift cards\n- [ ] Print paper labels\n- [ ] Rotate signing keys #3"),
        record_issue(2, "Store gift cards"),
        record_issue(3, "Rotate signing keys"),
        record_issue(4, "Zebra"),
        record_issue(5, "Print paper labels"),
        record_issue(6, "Rotate signing keys", "Closes #3") | {"pull_request": {}},
    ]

    report = new_work.measure({"shop": {"issues": issues, "relations": {"part-of": [[2, 1], [3, 1], [4, 1]]}}})

    assert (report["arrivals"], report["precision"], report["recall"]) == (4, 0.5, 0.333)
    assert report["pull_requests"]["suggested_for_the_right_issue"] == 1
