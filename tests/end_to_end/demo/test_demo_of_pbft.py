"""``ecos demo --pbft``: one of four replica processes lies, and the result is the same."""

from pathlib import Path

import pytest

from tests.end_to_end.demo.test_demo import SMALL, demo, report

pytestmark = pytest.mark.long

FIELDS = {"replicas", "lied", "views", "agree", "equal"}


@pytest.mark.parametrize("story", [SMALL, "first", "agents", "ecosystem"])
def test_the_story_ends_the_same_and_the_liar_is_named(story: str | Path) -> None:
    ended = demo("--pbft", "--once", "--json", "--story", story)

    zeros = dict.fromkeys(("duplicates", "lost", "twins_healed", "parked"), 0)
    wanted = {**zeros, "replicas": 4, "lied": "b", "agree": True, "failures": []}
    assert {name: report(ended)[name] for name in wanted} == wanted
    assert FIELDS - {"equal"} <= report(ended).keys()
    assert report(ended).get("equal") is (None if story == "agents" else True)
    assert (ended.returncode, "Traceback" in ended.stderr) == (0, False)


@pytest.mark.parametrize("other", [("--replicas", "3"), ("--chaos", "1")])
def test_other_variants_are_refused(other: tuple[str, str]) -> None:
    assert demo("--pbft", "--once", *other).returncode == 2
