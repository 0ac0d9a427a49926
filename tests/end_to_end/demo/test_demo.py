"""``ecos demo`` as a newcomer runs it: in its own process, over real HTTP, and judged by its exit code."""

import os
import re
import shlex
import signal
import subprocess
import sys
from itertools import groupby, islice, takewhile
from pathlib import Path

import httpx2
import pytest

from tests.crews.interpreter import find_crew_python
from tests.crews.provider import Provider
from tests.end_to_end.demo.demo_harness import (
    DRAFTS_STORY,
    SMALL_STORY,
    parse_demo_report,
    read_demo_url,
    run_demo,
    start_demo,
)
from tests.end_to_end.process import ROOT, get_fork_client_command

pytestmark = pytest.mark.slow

KEYS = [
    *("deliveries", "decided", "actions", "links", "comments", "drafts", "duplicates", "lost"),
    *("twins_healed", "parked", "engines", "state_hash", "seconds"),
]


def read_suggested_command(process: subprocess.Popen[str]) -> str:
    """Return the command that the demo suggests for a second terminal. The demo prints it after its URL."""
    assert process.stderr is not None
    for line in process.stderr:
        found = re.match(r"Or +(.*?)  \(", line)
        if found:
            return found[1]
    raise AssertionError("the demo never said what to type")


@pytest.mark.long
def test_demo_of_the_first_story_meets_all_expectations() -> None:
    ended = run_demo("--once", "--json", "--story", "first")

    found = parse_demo_report(ended)
    assert found.pop("failures") == []
    assert ended.returncode == 0
    assert list(found) == KEYS
    assert (found["duplicates"], found["lost"], found["parked"]) == (0, 0, 0)
    assert found["links"] == 12
    assert found["decided"] >= found["deliveries"] > 30
    assert re.fullmatch("[0-9a-f]{64}", found["state_hash"])


def test_demo_of_the_default_story_meets_all_expectations() -> None:
    ended = run_demo("--once", "--json")

    found = parse_demo_report(ended)
    assert found.pop("failures") == []
    assert ended.returncode == 0
    assert (found["duplicates"], found["lost"], found["parked"]) == (0, 0, 0)
    assert found["decided"] >= found["deliveries"] > 400
    assert found["links"] > 300
    assert found["engines"] == {"template": found["drafts"] - 1, "session": 1}
    assert '"level"' not in ended.stderr, "nothing is worth a warning"


@pytest.mark.long
def test_demo_of_the_agents_story_shows_agents_and_people_completing_a_plan() -> None:
    ended = run_demo("--once", "--json", "--story", "agents")

    assert (parse_demo_report(ended)["failures"], ended.returncode) == ([], 0)
    for step in (
        r"hears: \S+ is claimed by",
        "reads the note of cleo: Half done",
        "dex is refused: .* claimed by `(ada|ben)`",
        r"(?s)marie assigns herself to (\S+)\n.*marie closes \1",
        r"(?s)ben's work on (\S+)\n.*without merging.* takes \1",
        r"(?s)Filed as (\S+)\.\s.* finishes \1",
        r"(?s)ben takes (shop/mail#3), and needs the page first.*merges.*ben takes \1",
        r"ada splits off .* Filed as shop/api#",
        r"(?s)ada asks at (\S+): @marie.*ben hears: Nothing.*marie answers\n *ada takes \1",
        r"ada takes .* needs repair: checks failed\n *ada reads \(outsider\): test_balance",
        r"(?s)marie requests changes.*dex hears: Nothing.*dex takes .*dex reads \(maintainer\): Hide",
        "Nothing was done twice",
    ):
        assert re.search(step, ended.stderr), ended.stderr


@pytest.mark.long
def test_demo_drafts_without_a_model_when_crewai_is_not_installed(tmp_path: Path) -> None:
    (tmp_path / "bin").mkdir()
    alone = f"import sys; sys.prefix = {str(tmp_path)!r}; from bot.cli.main import main; sys.exit(main())"
    ended = subprocess.run(
        [sys.executable, "-c", alone, "demo", "--once", "--port", "0", "--story", str(DRAFTS_STORY)],
        cwd=ROOT,
        capture_output=True,
        text=True,
        check=False,
    )

    assert ended.returncode == 0, ended.stdout + ended.stderr
    assert "drafted by   ecos, without a model: 3" in ended.stdout


@pytest.mark.long
@pytest.mark.skipif(not find_crew_python().exists(), reason="no crew environment: make setup")
def test_demo_says_that_it_waits_for_crewai_and_then_for_a_slow_model(monkeypatch: pytest.MonkeyPatch) -> None:
    with Provider() as provider:
        provider.behaviour = provider.hang
        for name, value in provider.environment.items():
            monkeypatch.setenv(name, value)
        with start_demo("--once", "--port", "0", "--story", DRAFTS_STORY) as process:
            assert process.stderr is not None
            notices = (line for line in process.stderr if line.startswith(("Waiting", "nothing has happened")))
            first_notices = [*islice((notice for notice, _ in groupby(notices)), 2)]

    assert first_notices == [
        "Waiting for CrewAI to start, for a draft in docs#8…\n",
        "Waiting for the model, for a draft in docs#8 (call 1)…\n",
    ]


@pytest.mark.long
def test_first_demo_story_has_at_least_a_third_negative_expectations() -> None:
    ended = run_demo("--once", "--story", "first")

    told = re.search(r"passed: (\d+) expectations \((\d+) of them negative\)", ended.stdout)
    assert told, ended.stdout + ended.stderr
    assert int(told[2]) * 3 >= int(told[1]) > 40
    assert re.findall(r"(\d+)% after \d+ s\n", ended.stderr) == ["20", "40", "60", "80", "100"]


@pytest.mark.parametrize(
    ("sabotage", "number", "finding"),
    [
        pytest.param(
            *("drop-comment", "lost", r"lost: action \w+ \(reply on gerivdb/WAZAA#29\)"), marks=pytest.mark.long
        ),
        pytest.param(
            *("double-comment", "duplicates", r"duplicate: action \w+ .* shows 2 times"), marks=pytest.mark.long
        ),
        pytest.param(
            *("lose-delivery", "lost", r"lost: delivery \S+ \(issue_comment created\), answered 202"),
            marks=pytest.mark.long,
        ),
        ("wrong-link", None, r"coordinates gerivdb/ECOYSTEM#237 rests on .* does not name it"),
    ],
)
@pytest.mark.long
def test_demo_audit_detects_each_injected_bug(sabotage: str, number: str | None, finding: str) -> None:
    ended = run_demo("--once", "--json", "--story", "first", "--sabotage", sabotage)

    found = parse_demo_report(ended)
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


@pytest.mark.long
def test_demo_reports_a_story_step_made_impossible_by_an_injected_bug(tmp_path: Path) -> None:
    """The link is turned towards #4, and mirrored at the news of the repository: then #4 can be no child of #7."""
    story = tmp_path / "circle.yml"
    story.write_text(SMALL_STORY.read_text().partition("acts:")[0] + WRONG_WAY)

    ended = run_demo("--once", "--json", "--story", story, "--sabotage", "wrong-link")

    refused = [failure for failure in parse_demo_report(ended)["failures"] if "may not be its own parent" in failure]
    assert refused
    assert refused[0].startswith("line ")
    assert ended.returncode == 1


@pytest.mark.long
def test_demo_fails_when_the_sabotage_option_finds_nothing_to_break(tmp_path: Path) -> None:
    story = tmp_path / "quiet.yml"
    story.write_text(re.sub(r"(?m)^.*/ecos.*$", "", SMALL_STORY.read_text()).partition("expect:")[0] + "expect: []\n")

    ended = run_demo("--once", "--json", "--story", story, "--sabotage", "drop-comment")

    assert parse_demo_report(ended)["failures"] == ["drop-comment found nothing to break in this story"]
    assert ended.returncode == 1


@pytest.mark.long
@pytest.mark.parametrize(
    ("found", "put", "sentence"),
    [
        ("kind: no-reply,", "kind: no-rumour,", "wrong.yml, line LINE: expect: kind: must be one of"),
        ("by: anna, comment:", "by: anna, komment:", "wrong.yml, line LINE: acts: an act has exactly one"),
        ("by: anna, comment:", "by: nobody, comment:", "wrong.yml, line LINE: "),
        ('on: "attic#1"', 'on: "cellar#1"', "wrong.yml, line LINE: cellar names 0 repositories"),
        ("master_issues", "master_isues", "unknown key 'master_isues'"),
    ],
)
def test_demo_rejects_an_invalid_story_file_with_the_line_number(
    tmp_path: Path, found: str, put: str, sentence: str
) -> None:
    story = tmp_path / "wrong.yml"
    whole = SMALL_STORY.read_text()
    assert found in whole
    line = whole.partition(found)[0].count("\n") + 1
    story.write_text(whole.replace(found, put, 1))

    ended = run_demo("--once", "--story", story)

    assert ended.returncode == 2
    assert ended.stdout == ""
    assert sentence.replace("LINE", str(line)) in ended.stderr.splitlines()[-1]
    assert "Traceback" not in ended.stderr


@pytest.mark.long
def test_demo_rejects_a_missing_story_file(tmp_path: Path) -> None:
    ended = run_demo("--once", "--story", tmp_path / "none.yml")

    assert ended.returncode == 2
    assert "none.yml cannot be read" in ended.stderr


def test_demo_keep_option_refuses_to_overwrite_existing_data(tmp_path: Path) -> None:
    first = run_demo("--once", "--story", SMALL_STORY, "--keep", tmp_path / "kept")
    second = run_demo("--once", "--story", SMALL_STORY, "--keep", tmp_path / "kept")

    assert first.returncode == 0, first.stdout + first.stderr
    assert (tmp_path / "kept" / "ledger.sqlite").exists()
    assert second.returncode == 2
    assert "is there already" in second.stderr
    assert f"ECOS_DATA_DIR={tmp_path / 'kept'} ecos status" in first.stderr


def test_demo_keep_option_rejects_a_path_to_a_regular_file() -> None:
    ended = run_demo("--once", "--story", SMALL_STORY, "--keep", SMALL_STORY)

    assert ended.returncode == 2
    assert "--keep: cannot make the folder" in ended.stderr


@pytest.mark.long
def test_two_demos_run_concurrently_and_exit_cleanly_on_ctrl_c() -> None:
    with start_demo("--story", SMALL_STORY) as first, start_demo("--story", SMALL_STORY) as other:
        pages = [read_demo_url(first), read_demo_url(other)]

        assert pages[0] != pages[1]
        for page in pages:
            assert "/ecos help" in httpx2.get(page, trust_env=False).text
        for process in (first, other):
            process.send_signal(signal.SIGINT)
            out, err = process.communicate()
            assert process.returncode == 0, out + err
            assert out.startswith("All checks passed")
            assert "Traceback" not in err


def test_demo_bot_replies_to_a_command_posted_on_the_sandbox_page() -> None:
    with start_demo("--story", SMALL_STORY) as process:
        page = read_demo_url(process)
        said = {"as": "rita", "body": "/ecos status", "do": "comment"}
        with httpx2.Client(trust_env=False, follow_redirects=True) as visitor:
            before = visitor.get(page).text.count("ecos[bot]")
            answer = visitor.post(page, data=said)
            assert answer.status_code == 200, answer.text
            while visitor.get(page).text.count("is <strong>open</strong>") < 1:
                assert process.poll() is None
            assert visitor.get(page).text.count("ecos[bot]") > before


@pytest.mark.long
def test_closing_the_issue_suggested_by_the_demo_turns_a_check_green(tmp_path: Path) -> None:
    story = tmp_path / "gated.yml"
    pull = '- {at: 2026-03-02T08:00:00Z, by: anna, open-pull: docs, title: Page, body: "Depends-On: #4"}'
    gated = SMALL_STORY.read_text().replace("blocked_label: waiting", "checks: gate")
    story.write_text(gated.replace("acts:\n", f"acts:\n  {pull}\n"))
    with start_demo("--story", story) as process, httpx2.Client(trust_env=False) as visitor:
        assert process.stderr is not None
        lines = takewhile(lambda line: "Ctrl-C" not in line, process.stderr)
        told = (re.match(r"(?:Or close|and see) +(\S+)", line) for line in lines)
        issue, page = islice((found[1] for found in told if found), 2)
        assert "Waits for docs#4" in visitor.get(page).text
        visitor.post(issue, data={"as": "anna", "do": "close"})
        while "All checks have passed" not in visitor.get(page).text:
            assert process.poll() is None


@pytest.mark.long
def test_command_suggested_by_the_demo_works_against_the_running_bot() -> None:
    with start_demo("--story", SMALL_STORY) as process:
        read_demo_url(process)
        printed = read_suggested_command(process)
        setting, name, *words = shlex.split(printed)
        folder = setting.removeprefix("ECOS_DATA_DIR=")
        for told in (words, ["link", "docs#4", "from", "docs#3"], ["why", words[-1]]):
            ran = subprocess.run(
                [*get_fork_client_command(), *told],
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


@pytest.mark.long
def test_ctrl_c_before_the_demo_audit_exits_with_130_and_no_report() -> None:
    with start_demo("--once", "--json") as process:
        assert process.stderr is not None
        process.stderr.readline()
        process.send_signal(signal.SIGINT)
        out, err = process.communicate()

    assert process.returncode == 130
    assert out == ""
    assert "Traceback" not in err


@pytest.mark.long
def test_demo_leaves_no_temporary_files(tmp_path: Path) -> None:
    environment = {**os.environ, "TMPDIR": str(tmp_path)}
    subprocess.run(
        [*get_fork_client_command(), "demo", "--once", "--story", str(SMALL_STORY)],
        cwd=ROOT,
        env=environment,
        capture_output=True,
        check=True,
    )

    assert list(tmp_path.iterdir()) == []
