"""``ecos demo`` as a newcomer runs it: a process of its own, real HTTP, and its exit code believed."""

import json
import os
import re
import shlex
import signal
import subprocess
import sys
from collections.abc import Iterator
from contextlib import contextmanager
from itertools import islice, takewhile
from pathlib import Path
from typing import Any

import httpx
import pytest

from tests.end_to_end.process import ROOT, forked

SMALL = ROOT / "tests" / "cli" / "small.yml"
DRAFTED = ROOT / "tests" / "cli" / "drafted.yml"
KEYS = [
    *("deliveries", "decided", "actions", "links", "comments", "drafts", "duplicates", "lost"),
    *("twins_healed", "parked", "engines", "state_hash", "seconds"),
]


def demo(*arguments: str | Path) -> subprocess.CompletedProcess[str]:
    return subprocess.run(
        [*forked(), "demo", *map(str, arguments)],
        cwd=ROOT,
        capture_output=True,
        text=True,
        check=False,
    )


@contextmanager
def staying(*arguments: str | Path) -> Iterator["subprocess.Popen[str]"]:
    with subprocess.Popen(
        [*forked(), "demo", *map(str, arguments)],
        cwd=ROOT,
        stdout=subprocess.PIPE,
        stderr=subprocess.PIPE,
        text=True,
    ) as process:
        try:
            yield process
        finally:
            process.kill()


def address(process: "subprocess.Popen[str]") -> str:
    """Where it says to look; all that it says before is read away."""
    assert process.stderr is not None
    for line in process.stderr:
        found = re.match(r"Look at +(\S+)", line)
        if found:
            return found[1]
    raise AssertionError("the demo never said where to look")


def printed_command(process: "subprocess.Popen[str]") -> str:
    """What it says to type in another terminal, after where to look."""
    assert process.stderr is not None
    for line in process.stderr:
        found = re.match(r"Or +(.*?)  \(", line)
        if found:
            return found[1]
    raise AssertionError("the demo never said what to type")


def report(ended: subprocess.CompletedProcess[str]) -> dict[str, Any]:
    assert ended.stdout, f"no verdict, but {ended.stderr}"
    told: dict[str, Any] = json.loads(ended.stdout)
    return told


@pytest.mark.long
def test_the_first_story_holds_to_its_last_expectation() -> None:
    ended = demo("--once", "--json", "--story", "first")

    found = report(ended)
    assert found.pop("failures") == []
    assert ended.returncode == 0
    assert list(found) == KEYS
    assert (found["duplicates"], found["lost"], found["parked"]) == (0, 0, 0)
    assert found["links"] == 12
    assert found["decided"] >= found["deliveries"] > 30
    assert re.fullmatch("[0-9a-f]{64}", found["state_hash"])


@pytest.mark.long
def test_the_ecosystem_holds_to_its_last_expectation() -> None:
    ended = demo("--once", "--json")

    found = report(ended)
    assert found.pop("failures") == []
    assert ended.returncode == 0
    assert (found["duplicates"], found["lost"], found["parked"]) == (0, 0, 0)
    assert found["decided"] >= found["deliveries"] > 400
    assert found["links"] > 300
    assert found["engines"] == {"template": found["drafts"] - 1, "session": 1}
    assert '"level"' not in ended.stderr, "nothing is worth a warning"


@pytest.mark.long
def test_agents_and_people_empty_a_plan() -> None:
    ended = demo("--once", "--json", "--story", "agents")

    assert (report(ended)["failures"], ended.returncode) == ([], 0)
    for step in (
        r"hears: \S+ is claimed by",
        "reads the note of cleo: Half done",
        "dex is refused: .* claimed by `(ada|ben)`",
        r"(?s)marie assigns herself to (\S+)\n.*marie closes \1",
        r"(?s)ben's work on (\S+)\n.*without merging.* takes \1",
        r"(?s)Filed as (\S+)\.\n.* finishes \1",
        r"(?s)ben takes (shop/mail#3), and needs the page first.*merges.*ben takes \1",
        r"ada splits off .* Filed as shop/api#",
        r"(?s)ada asks at (\S+): @marie.*ben hears: Nothing.*marie answers\n *ada takes \1",
        r"ada takes .* needs repair: checks failed\n *ada reads \(outsider\): test_balance",
        r"(?s)marie requests changes.*dex hears: Nothing.*dex takes .*dex reads \(maintainer\): Hide",
        "Nothing was done twice",
    ):
        assert re.search(step, ended.stderr), ended.stderr


@pytest.mark.long
def test_without_crewai_drafts_are_made_without_a_model(tmp_path: Path) -> None:
    (tmp_path / "bin").mkdir()
    alone = f"import sys; sys.prefix = {str(tmp_path)!r}; from bot.cli.main import main; sys.exit(main())"
    ended = subprocess.run(
        [sys.executable, "-c", alone, "demo", "--once", "--port", "0", "--story", str(DRAFTED)],
        cwd=ROOT,
        capture_output=True,
        text=True,
        check=False,
    )

    assert ended.returncode == 0, ended.stdout + ended.stderr
    assert "drafted by   ecos, without a model: 3" in ended.stdout


@pytest.mark.long
def test_a_third_of_the_first_storys_expectations_is_negative() -> None:
    ended = demo("--once", "--story", "first")

    told = re.search(r"passed: (\d+) expectations \((\d+) of them negative\)", ended.stdout)
    assert told, ended.stdout + ended.stderr
    assert int(told[2]) * 3 >= int(told[1]) > 40
    assert ended.stderr.count(" s\n") == 30, "one line an act"


@pytest.mark.parametrize(
    ("sabotage", "number", "finding"),
    [
        pytest.param(
            *("drop-comment", "lost", r"lost: action \w+ \(reply on gerivdb/WAZAA#29\)"),
            marks=pytest.mark.long,
        ),
        pytest.param(
            *("double-comment", "duplicates", r"duplicate: action \w+ .* shows 2 times"),
            marks=pytest.mark.long,
        ),
        pytest.param(
            *(
                "lose-delivery",
                "lost",
                r"lost: delivery \S+ \(issue_comment created\), answered 202",
            ),
            marks=pytest.mark.long,
        ),
        ("wrong-link", None, r"coordinates gerivdb/ECOYSTEM#237 rests on .* does not name it"),
    ],
)
@pytest.mark.long
def test_sabotage_is_found(sabotage: str, number: str | None, finding: str) -> None:
    ended = demo("--once", "--json", "--story", "first", "--sabotage", sabotage)

    found = report(ended)
    assert ended.returncode == 1
    assert any(re.search(finding, failure) for failure in found["failures"]), found["failures"]
    assert any(re.match(r"line \d+: expected ", failure) for failure in found["failures"])
    if number is not None:
        assert found[number] == 1


WRONG_WAY = """
acts:
  - {at: 2026-03-02T09:00:00Z, by: anna, open: docs, number: 7, title: Chapter, body: "Part-Of: #3"}
  - {at: 2026-03-02T09:05:00Z, by: anna, rename: attic, name: loft}
  - {at: 2026-03-02T09:10:00Z, by: anna, rename: docs, name: book}
  - {at: 2026-03-02T09:15:00Z, by: anna, sub-issue: "book#4", of: "book#7"}
expect: []
"""


def test_an_act_that_sabotage_makes_impossible_is_in_the_verdict(tmp_path: Path) -> None:
    """The link is turned towards #4, and mirrored at the news of the repository: then #4 can be no child of #7."""
    story = tmp_path / "circle.yml"
    story.write_text(SMALL.read_text().partition("acts:")[0] + WRONG_WAY)

    ended = demo("--once", "--json", "--story", story, "--sabotage", "wrong-link")

    refused = [one for one in report(ended)["failures"] if "may not be its own parent" in one]
    assert refused
    assert refused[0].startswith("line ")
    assert ended.returncode == 1


def test_sabotage_that_breaks_nothing_is_no_success(tmp_path: Path) -> None:
    story = tmp_path / "quiet.yml"
    story.write_text(
        re.sub(r"(?m)^.*/ecos.*$", "", SMALL.read_text()).partition("expect:")[0] + "expect: []\n"
    )

    ended = demo("--once", "--json", "--story", story, "--sabotage", "drop-comment")

    assert report(ended)["failures"] == ["drop-comment found nothing to break in this story"]
    assert ended.returncode == 1


@pytest.mark.parametrize(
    ("found", "put", "sentence"),
    [
        (
            "kind: no-reply,",
            "kind: no-rumour,",
            "wrong.yml, line LINE: expect: kind: must be one of",
        ),
        (
            "by: anna, comment:",
            "by: anna, komment:",
            "wrong.yml, line LINE: acts: an act has exactly one",
        ),
        ("by: anna, comment:", "by: nobody, comment:", "wrong.yml, line LINE: "),
        (
            'on: "attic#1"',
            'on: "cellar#1"',
            "wrong.yml, line LINE: cellar names 0 repositories",
        ),
        ("master_issues", "master_isues", "unknown key 'master_isues'"),
    ],
)
def test_a_wrong_story_is_refused_with_its_line(
    tmp_path: Path, found: str, put: str, sentence: str
) -> None:
    story = tmp_path / "wrong.yml"
    whole = SMALL.read_text()
    assert found in whole
    line = whole.partition(found)[0].count("\n") + 1
    story.write_text(whole.replace(found, put, 1))

    ended = demo("--once", "--story", story)

    assert ended.returncode == 2
    assert ended.stdout == ""
    assert sentence.replace("LINE", str(line)) in ended.stderr.splitlines()[-1]
    assert "Traceback" not in ended.stderr


def test_a_story_that_is_not_there_is_refused(tmp_path: Path) -> None:
    ended = demo("--once", "--story", tmp_path / "none.yml")

    assert ended.returncode == 2
    assert "none.yml cannot be read" in ended.stderr


def test_kept_files_are_never_written_over(tmp_path: Path) -> None:
    first = demo("--once", "--story", SMALL, "--keep", tmp_path / "kept")
    second = demo("--once", "--story", SMALL, "--keep", tmp_path / "kept")

    assert first.returncode == 0, first.stdout + first.stderr
    assert (tmp_path / "kept" / "ledger.sqlite").exists()
    assert second.returncode == 2
    assert "is there already" in second.stderr
    assert f"ECOS_DATA_DIR={tmp_path / 'kept'} ecos status" in first.stderr


def test_a_file_is_no_folder_to_keep_things_in() -> None:
    ended = demo("--once", "--story", SMALL, "--keep", SMALL)

    assert ended.returncode == 2
    assert "--keep: cannot make the folder" in ended.stderr


@pytest.mark.long
def test_two_demos_at_once_live_side_by_side_and_end_on_ctrl_c() -> None:
    with staying("--story", SMALL) as one, staying("--story", SMALL) as other:
        pages = [address(one), address(other)]

        assert pages[0] != pages[1]
        for page in pages:
            assert "/ecos help" in httpx.get(page, trust_env=False).text
        for process in (one, other):
            process.send_signal(signal.SIGINT)
            out, err = process.communicate()
            assert process.returncode == 0, out + err
            assert out.startswith("All checks passed")
            assert "Traceback" not in err


def test_a_visitor_is_answered() -> None:
    with staying("--story", SMALL) as process:
        page = address(process)
        said = {"as": "rita", "body": "/ecos status", "do": "comment"}
        with httpx.Client(trust_env=False, follow_redirects=True) as visitor:
            before = visitor.get(page).text.count("ecos[bot]")
            answer = visitor.post(page, data=said)
            assert answer.status_code == 200, answer.text
            while visitor.get(page).text.count("is <strong>open</strong>") < 1:
                assert process.poll() is None
            assert visitor.get(page).text.count("ecos[bot]") > before


def test_closing_the_issue_that_it_names_turns_a_check_green(tmp_path: Path) -> None:
    story = tmp_path / "gated.yml"
    pull = '- {at: 2026-03-02T08:00:00Z, by: anna, open-pull: docs, title: Page, body: "Depends-On: #4"}'
    gated = SMALL.read_text().replace("blocked_label: waiting", "checks: gate")
    story.write_text(gated.replace("acts:\n", f"acts:\n  {pull}\n"))
    with staying("--story", story) as process, httpx.Client(trust_env=False) as visitor:
        assert process.stderr is not None
        lines = takewhile(lambda line: "Ctrl-C" not in line, process.stderr)
        told = (re.match(r"(?:Or close|and see) +(\S+)", line) for line in lines)
        issue, page = islice((found[1] for found in told if found), 2)
        assert "Waits for docs#4" in visitor.get(page).text
        visitor.post(issue, data={"as": "anna", "do": "close"})
        while "All checks have passed" not in visitor.get(page).text:
            assert process.poll() is None


@pytest.mark.long
def test_the_command_that_it_prints_works_on_the_running_bot() -> None:
    with staying("--story", SMALL) as process:
        address(process)
        printed = printed_command(process)
        setting, name, *words = shlex.split(printed)
        folder = setting.removeprefix("ECOS_DATA_DIR=")
        for told in (words, ["link", "docs#4", "from", "docs#3"], ["why", words[-1]]):
            ran = subprocess.run(
                [*forked(), *told],
                cwd=ROOT,
                env={**os.environ, "ECOS_DATA_DIR": folder},
                capture_output=True,
                text=True,
                check=False,
            )
            assert ran.returncode == 0, ran.stdout + ran.stderr
            assert "docs#3" in ran.stdout

    assert name == "ecos"
    assert words == ["status", "docs#3"]
    assert printed.endswith("status 'docs#3'"), "some shells read # as a pattern"


def test_ctrl_c_before_the_audit_ends_it_without_a_verdict() -> None:
    with staying("--once", "--json") as process:
        assert process.stderr is not None
        process.stderr.readline()
        process.send_signal(signal.SIGINT)
        out, err = process.communicate()

    assert process.returncode == 130
    assert out == ""
    assert "Traceback" not in err


def test_nothing_stays_behind(tmp_path: Path) -> None:
    environment = {**os.environ, "TMPDIR": str(tmp_path)}
    subprocess.run(
        [*forked(), "demo", "--once", "--story", str(SMALL)],
        cwd=ROOT,
        env=environment,
        capture_output=True,
        check=True,
    )

    assert list(tmp_path.iterdir()) == []
