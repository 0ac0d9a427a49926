"""``ecos demo --chaos`` ends in the same state as a run without faults, whatever fails on the way."""

import sqlite3
from contextlib import closing
from pathlib import Path
from typing import Any
from urllib.parse import urljoin

import httpx2
import pytest

from tests.end_to_end.demo.demo_harness import (
    DRAFTS_STORY,
    SMALL_STORY,
    parse_demo_report,
    read_demo_url,
    run_demo,
    start_demo,
)


def run_chaos_demo(seed: int, story: Path = SMALL_STORY) -> dict[str, Any]:
    ended = run_demo("--once", "--json", "--port", "0", "--story", story, "--chaos", str(seed))

    found = parse_demo_report(ended)
    assert found["failures"] == [], f"seed {seed}"
    assert (found["chaos"], found["kills"], found["equal"]) == (seed, 20, True)
    assert 3 < found["power_losses"] < 17, "about half of the kills"
    assert "ERROR" not in ended.stderr
    assert (found["duplicates"], found["lost"], found["parked"]) == (0, 0, 0)
    assert ended.returncode == 0, ended.stderr
    return found


@pytest.mark.long
def test_chaos_demo_ends_in_the_same_state_as_a_fault_free_run() -> None:
    run_chaos_demo(1)


@pytest.mark.long
def test_chaos_demo_produces_each_draft_exactly_once() -> None:
    found = run_chaos_demo(2, DRAFTS_STORY)

    assert found["drafts"] == 3, "whoever dies, nothing is drafted twice"


@pytest.mark.long
@pytest.mark.parametrize("seed", range(2, 6))
def test_chaos_demo_matches_a_fault_free_run_for_several_seeds(seed: int) -> None:
    run_chaos_demo(seed)


FAILURE_BY_SABOTAGE = {
    "drop-comment": "and was never written",
    "double-comment": "shows 2 times",
    "lose-delivery": "is not in the database",
    "wrong-link": "which does not name it",
    "lying-disk": "",  # what it leaves may be anything from nothing to a torn file
}


@pytest.mark.long
@pytest.mark.parametrize("sabotage", FAILURE_BY_SABOTAGE)
def test_demo_audit_detects_injected_bugs_in_chaos_mode(sabotage: str) -> None:
    ended = run_demo(
        *("--once", "--json", "--port", "0", "--story", SMALL_STORY), *("--chaos", "7", "--sabotage", sabotage)
    )

    found = parse_demo_report(ended)
    assert ended.returncode == 1, sabotage
    # the import finds the words of a lost delivery all the same, so the play may end alike
    assert found["equal"] is False or sabotage == "lose-delivery"
    assert any(FAILURE_BY_SABOTAGE[sabotage] in failure for failure in found["failures"]), found["failures"]


def count_terms(folder: Path) -> int:
    """Return the number of leader terms in the ledger, which is how often the bot has started."""
    with closing(sqlite3.connect(folder / "ledger.sqlite")) as db:
        (count,) = db.execute("SELECT count(*) FROM entries WHERE kind = 'term-started'").fetchone()
    return int(count)


@pytest.mark.long
def test_demo_kill_button_restarts_the_bot_and_commands_are_answered_again(tmp_path: Path) -> None:
    with (
        start_demo("--story", SMALL_STORY, "--keep", tmp_path) as process,
        httpx2.Client(trust_env=False, follow_redirects=True) as visitor,
    ):
        page = read_demo_url(process)
        assert count_terms(tmp_path) == 1
        killed = visitor.post(urljoin(page, "/break"), data={"do": "kill"})
        assert killed.status_code == 200, killed.text
        while count_terms(tmp_path) < 2:
            assert process.poll() is None

        answered = visitor.get(page).text.count("is <strong>open</strong>")
        while visitor.get(page).text.count("is <strong>open</strong>") == answered:
            say_until_heard(visitor, page)
            assert process.poll() is None


def say_until_heard(visitor: httpx2.Client, page: str) -> None:
    """GitHub does not send again what nobody took: while the new life is not up yet, say it once more."""
    while True:
        visitor.post(page, data={"as": "rita", "body": "/ecos status", "do": "comment"})
        while (last := attempts(visitor, page)[-1]["status"]) is None:
            continue
        if last == 202:
            return


def attempts(visitor: httpx2.Client, page: str) -> list[dict[str, int | None]]:
    deliveries = visitor.get(urljoin(page, "/_sandbox/deliveries")).json()
    tried: list[dict[str, int | None]] = deliveries[-1]["attempts"]
    return tried or [{"status": None}]
