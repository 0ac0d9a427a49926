"""The story ``agents`` passes its audit when visitors take some issues, and the audit detects later tampering."""

import json
from copy import replace
from pathlib import Path

import pytest
import uvloop

from bot.api.arguments import JsonObject
from bot.app.operations import TOOLS
from bot.cli.lab.stories import TEAM_STORY, read_story, resolve_story_path
from bot.cli.main import main
from bot.lab.audit.teamwork import audit_team, ref_named
from bot.lab.demo.demo_report import scene_of
from bot.lab.demo.run import demo_run
from bot.lab.demo.team import PLAN, Team
from bot.lab.sandbox import acts
from bot.runner_api import agent_tools as tools
from tests.cli.lab.harness import format_audit_failures, iter_requests_with_effect
from tests.cli.played import JournalLine, PlayedStory

HELD = ("shop/db#1", "shop/billing#2")
Visited = tuple[Team, PlayedStory]


@pytest.fixture(scope="module")
def visited(tmp_path_factory: pytest.TempPathFactory) -> Visited:
    return uvloop.run(visit(tmp_path_factory.mktemp("team")))


async def visit(folder: Path) -> Visited:
    story, lines = read_story(resolve_story_path(TEAM_STORY)), list[str]()
    async with demo_run(story, folder, 0) as stage:
        team = Team(stage, lines.append, watched=True, pace=0)
        await team.gather(story.acts)
        token = lines[0].partition("ECOS_TOKEN=")[2].partition(";")[0]
        guest = stage.client(token)
        assert (await guest.call(TOOLS["next"], tools.Next()))["item"] == HELD[0]
        stage.world.act(acts.Assign("visitor", ref_named(HELD[1]).repo, 2, "visitor"), stage.clock())
        assert await team.play() == ()
        return team, PlayedStory(folder, story, scene_of(stage))


@pytest.mark.long
def test_team_audit_reports_only_issues_held_by_visitors_as_unfinished(visited: Visited) -> None:
    team, played = visited

    assert format_audit_failures(played) == ""
    assert sorted(audit_team(team.stage.world, PLAN, team.answers)) == [
        f"forgotten: {item} is still open" for item in sorted(HELD)
    ]


@pytest.mark.long
def test_performance_report_gives_team_and_worker_figures_for_agents_story(
    visited: Visited, capfd: pytest.CaptureFixture[str]
) -> None:
    """The plan has 11 issues and a discovered one. Visitors hold 2, which block 2 more, so 8 are finished."""
    main(("crewai", "--monitor-performance", "--json"), {"ECOS_DATA_DIR": str(visited[1].folder)})
    found = json.loads(capfd.readouterr().out)
    team, workers = found["teams"][PLAN], found["workers"]

    def who(figure: str) -> dict[str, int]:
        return {name: figures[figure] for name, figures in workers.items() if figures[figure]}

    assert (who("lapsed"), who("rework")) == ({"cleo": 1, "dex": 1}, {"ben": 1})
    assert who("avoided") in ({"ada": 1}, {"ben": 1})
    assert (team["finished"], team["claims"]) == (8, 8 + len(HELD))
    assert team["members"] == ["@marie", "@paul", "@visitor", "ada", "ben", "cleo", "dex", "guest"]
    assert workers["@visitor"]["unblocked"] < team["unblocked"] < workers["ben"]["unblocked"] == 1


@pytest.mark.long
@pytest.mark.parametrize(
    ("tool", "wrong", "finding"),
    [
        (tools.Claim, {"ok": True, "token": 1}, "at once"),
        (tools.Done, {"ok": True}, "without holding it"),
        (tools.Done, {"ok": True}, "finished more than once"),
        (tools.Next, {"ok": True, "token": 1, "item": HELD[1]}, "which was taken"),
        (tools.Next, {"ok": True, "token": 1, "item": "shop/api#2"}, "which was blocked"),
        (tools.Context, {"notes": []}, "did not get the notes"),
    ],
)
def test_team_audit_detects_tampered_tool_result(visited: Visited, tool: type, wrong: JsonObject, finding: str) -> None:
    team, _ = visited
    answers = [
        replace(answer, result=answer.result | wrong) if isinstance(answer.asked, tool) else answer
        for answer in team.answers
    ]

    assert finding in "\n".join(audit_team(team.stage.world, PLAN, answers, HELD))


@pytest.mark.long
@pytest.mark.parametrize("kind", ["issue-closed", "issue-opened", "assigned", "label-added"])
def test_audit_detects_extra_or_missing_github_write(visited: Visited, tmp_path: Path, kind: str) -> None:
    played = visited[1].copy(tmp_path)
    first: JournalLine = next(iter_requests_with_effect(played.journal(), kind))

    played.rewrite(lambda lines: [*lines, first | {"effect": first["effect"] | {"number": 99}}])
    assert "nobody decided" in format_audit_failures(played)
    played.rewrite(lambda lines: [line for line in lines if (line.get("effect") or {}).get("kind") != kind])
    assert "has a receipt and" in format_audit_failures(played)
