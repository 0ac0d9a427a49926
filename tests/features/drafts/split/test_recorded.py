"""From prose to merged pull requests, with real CrewAI, git and runner. The answers of the model are recorded."""

from pathlib import Path

import pytest
import yaml

from tests.crews.provider import Provider
from tests.crews.split.script import in_turn, text_of
from tests.features.drafts.split.wazaa_lab import FOLDER, PLAN, filed, say, wazaa_lab

pytestmark = [pytest.mark.anyio, pytest.mark.long]

TURNS = yaml.safe_load((FOLDER / "recording.yml").read_text("utf-8"))
PROPOSED = TURNS[-1]["answer"]["issues"]
COORDINATED = "gerivdb/ECOYSTEM#236"


async def test_a_plan_in_prose_is_split_approved_and_merged(tmp_path: Path) -> None:
    with Provider(in_turn(one["answer"] for one in TURNS)) as provider:
        async with wazaa_lab(tmp_path, provider) as lab:
            proposal = await say(lab, "/ecos split")

            for turn, request in zip(TURNS, map(text_of, provider.asked), strict=True):
                assert request.startswith(f"You are {turn['agent']}.")
                assert [one for one in turn["saw"] if one not in request] == []
            assert "openai/recorded" in proposal
            assert [one["title"] for one in PROPOSED if one["title"] not in proposal] == []
            assert filed(lab) == {}

            await say(lab, "/ecos approve")

            items = {one["key"]: filed(lab)[one["title"]] for one in PROPOSED}
            assert len(filed(lab)) == len(PROPOSED)
            for one in PROPOSED:
                assert items[one["key"]].startswith(f"gerivdb/{one['repository']}#")

            async with lab.runner(PLAN, "--slots", "3") as runner:
                await lab.until(lambda: lab.is_closed(COORDINATED, *items.values()), runner)
            await lab.stage.rest()

            pulls = {item: its[0] for item, its in lab.pulls().items()}
            assert lab.faults() == []
            assert {item for item in pulls if pulls[item].merged_at} == {
                COORDINATED,
                *items.values(),
            }
            for first, then in ((items["N1"], items["N2"]), (COORDINATED, items["N3"])):
                assert (pulls[first].merged_at or 0) <= pulls[then].created_at
            assert "le nombre de messages perdus" in lab.scripts.starts(items["N4"])[0].prompt
            (roll_up,) = (one for one in lab.comments(PLAN) if "<!-- ecos:links" in one)
            assert "7 of 7 done" in roll_up  # six lines, and the coordinated issue
