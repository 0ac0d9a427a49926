"""``ecos demo --pbft``: one of four replica processes lies, and the result is the same."""

from pathlib import Path

import pytest

from tests.end_to_end.demo.demo_harness import SMALL_STORY, parse_demo_report, run_demo
from tests.end_to_end.demo.demo_of_pbft_harness import FIELDS


@pytest.mark.long
@pytest.mark.parametrize("story", [SMALL_STORY, "first", "agents", "ecosystem"])
def test_pbft_demo_keeps_its_result_and_identifies_the_lying_replica(story: str | Path) -> None:
    ended = run_demo("--pbft", "--once", "--json", "--story", story)

    zeros = dict.fromkeys(("duplicates", "lost", "twins_healed", "parked"), 0)
    wanted = {**zeros, "replicas": 4, "lied": "b", "agree": True, "failures": []}
    assert {name: parse_demo_report(ended)[name] for name in wanted} == wanted
    assert FIELDS - {"equal"} <= parse_demo_report(ended).keys()
    assert parse_demo_report(ended).get("equal") is (None if story == "agents" else True)
    assert (ended.returncode, "Traceback" in ended.stderr) == (0, False)


@pytest.mark.long
@pytest.mark.parametrize("other", [("--replicas", "3"), ("--chaos", "1")])
def test_pbft_demo_rejects_the_replicas_and_chaos_options(other: tuple[str, str]) -> None:
    assert run_demo("--pbft", "--once", *other).returncode == 2
