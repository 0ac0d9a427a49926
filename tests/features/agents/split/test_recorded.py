"""From prose to merged pull requests, with real CrewAI, git and runner. The answers of the model are recorded."""

from pathlib import Path

import pytest
import yaml

from bot.basics.vocabulary import RepoName
from bot.lab.runs.lab import USER
from bot.lab.sandbox import acts
from tests.crews.provider import Provider
from tests.crews.split.script import join_message_contents, reply_in_order
from tests.features.agents.split.wazaa_lab import FOLDER, PLAN, comment_on_plan, map_filed_issues, open_wazaa_lab

pytestmark = pytest.mark.anyio

TURNS = yaml.safe_load((FOLDER / "recording.yml").read_text("utf-8"))
PROPOSED = TURNS[-1]["answer"]["issues"]
COORDINATED = "gerivdb/ECOYSTEM#236"


@pytest.mark.long
async def test_a_plan_in_prose_is_split_approved_and_merged(tmp_path: Path) -> None:
    with Provider(reply_in_order(turn["answer"] for turn in TURNS)) as provider:
        async with open_wazaa_lab(tmp_path, provider) as lab:
            proposal = await comment_on_plan(lab, "/ecos split")

            for turn, request in zip(TURNS, map(join_message_contents, provider.asked), strict=True):
                assert request.startswith(f"You are {turn['agent']}.")
                assert [phrase for phrase in turn["saw"] if phrase not in request] == []
            assert "openai/recorded" in proposal
            assert [issue["title"] for issue in PROPOSED if issue["title"] not in proposal] == []
            assert map_filed_issues(lab) == {}

            await comment_on_plan(lab, "/ecos approve")

            items = {issue["key"]: map_filed_issues(lab)[issue["title"]] for issue in PROPOSED}
            assert len(map_filed_issues(lab)) == len(PROPOSED)
            for issue in PROPOSED:
                assert items[issue["key"]].startswith(f"gerivdb/{issue['repository']}#")

            # Only the issues that the split has filed have the label.
            lab.act(acts.AddLabel(USER, RepoName("gerivdb", "ECOYSTEM"), 236, "agent-ready"))
            async with lab.runner(PLAN, "--slots", "3") as runner:
                await lab.until(lambda: lab.is_closed(COORDINATED, *items.values()), runner)
            await lab.stage.rest()

            pulls = {item: its[0] for item, its in lab.pulls().items()}
            assert lab.faults() == []
            assert {item for item in pulls if pulls[item].merged_at} == {COORDINATED, *items.values()}
            for first, then in ((items["N1"], items["N2"]), (COORDINATED, items["N3"])):
                assert (pulls[first].merged_at or 0) <= pulls[then].created_at
            assert "le nombre de messages perdus" in lab.scripts.starts(items["N4"])[0].prompt
            (roll_up,) = (comment for comment in lab.comments(PLAN) if "<!-- ecos:links" in comment)
            assert "3 of 3 done" in roll_up  # two lines, and the coordinated issue
            assert "Ticked tasks without an issue: 4" in roll_up
