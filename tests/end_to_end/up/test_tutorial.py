"""The commands of docs/plan-to-merge.md print what that page shows."""

import pytest

from bot.lab.runs.scripts import Step
from bot.lab.sandbox import acts
from tests.end_to_end.process import ROOT
from tests.end_to_end.up.laptop import AGENT
from tests.end_to_end.up.tutorial_reader import follow_page, matches_output

QUESTION = "Should the chart show grams or kilograms?"


def install_scripted_kilo(laptop):
    """Make the scripted agent the laptop's only agent, under the name that the tutorial uses."""
    (laptop.folder / "bin" / AGENT).rename(laptop.folder / "bin/kilo")
    profiles = laptop.folder / "home/.config/ecos/profiles.yml"
    profiles.parent.mkdir(parents=True)
    profiles.write_text("kilo: {command: [kilo], acp: false, output: claude}")


@pytest.mark.anyio
async def test_tutorial_leads_from_a_plan_to_its_merge_and_shows_the_real_output(laptop):
    install_scripted_kilo(laptop)
    laptop.install("make", "exit 0")
    for repository in ("core", "app"):
        laptop.act(acts.WriteFile, repository, "Makefile", "test:\n")
    laptop.scripts.set("noor/app#1", Step(write={}, ask=QUESTION), Step())

    await follow_page(laptop, (ROOT / "docs/plan-to-merge.md").read_text("utf-8"))

    assert "with one decimal" in laptop.scripts.starts("noor/app#1")[-1].prompt
    pulls = laptop.list_pulls("core") + laptop.list_pulls("app")
    assert [pull.open for pull in pulls] == [False, False]
    assert laptop.git.forbidden == []


@pytest.mark.parametrize(
    ("shown", "printed", "is_match"),
    [
        ("a\n…\nd", "a\nb\nc\nd", True),
        ("a\n…\nd", "a\nd", True),
        ("a\nd", "a\nb\nd", False),
        ("a", "a\nb", False),
        ("21:04:10 127.0.0.1:8030 at 5d1c0aa", "09:00:00 127.0.0.1:41 at 9b07e44", True),
        ("2 of 3 done", "3 of 3 done", False),
    ],
)
def test_only_ellipses_times_ports_and_hashes_match_other_text(shown, printed, is_match):
    assert matches_output(shown, printed) is is_match
