"""The tree, the board and the chart of a plan."""

import re
from collections.abc import Iterator
from copy import replace
from typing import Any

import pytest

from bot.basics.vocabulary import DAY, Instant, Relation
from bot.dashboard.filters import ItemFilters
from bot.dashboard.page import PageData, Viewer
from bot.dashboard.plan import INDIRECT_LIST, PlanPresenter
from bot.dashboard.plan_views import board, tree
from bot.dashboard.plan_views.burn_up import build_burn_up_chart
from bot.dashboard.plan_views.contents import PlanContents
from bot.dashboard.plan_views.counts import count_plan_contents
from bot.dashboard.render import convert_to_page_data
from bot.lab.sandbox import acts
from bot.orchestrator.say.audience import Audience
from tests.dashboard.forecast_harness import TODAY
from tests.dashboard.forecast_harness import Plan as ForecastScene
from tests.dashboard.masters_harness import PAGE, PLAN, TASKS
from tests.dashboard.visitor import Visitor
from tests.features.agents.claims.harness import AgentHarness
from tests.features.oversight.awareness.team import Team
from tests.features.plans.rollup.harness import PLAN as SCENE_PLAN
from tests.replica.harness import build_test_policy, parse_issue_name

ADDRESS = "https://github.com/gerivdb/WAZAA/pull/30"


@pytest.fixture(scope="module")
def visitor() -> Visitor:
    """FLUENCE#20 has three parts. WAZAA#31 waits for an item outside the plan."""
    harness = AgentHarness(policy=build_test_policy(language="fr"))
    harness.edit_body("anna", PLAN, f"{TASKS}\n- [x] Ask, see {ADDRESS}#issuecomment-5")
    for title in ("Old idea", "Cable", "Socket"):
        harness.create_issue("anna", "FLUENCE", title, "Part of #20")
    harness.act(acts.CloseIssue("anna", parse_issue_name("FLUENCE#21").repo, 21, completed=False))
    harness.comment("anna", "FLUENCE#23", "/ecos claim")
    harness.comment("anna", "WAZAA#31", "Depends on gerivdb/FLUENCE#21")
    harness.comment_and_settle("anna", "WAZAA#31", "Depends on gerivdb/ECOYSTEM#236")
    return Visitor(harness)


def name(row: PageData) -> str:
    return str(row["item"]["name"] if row["item"] else row["task"])


def lines(rows: list[PageData], level: int = 0) -> Iterator[str]:
    for row in rows:
        yield f"{'  ' * level}{name(row)}: {row['status']}"
        yield from lines(row.get("parts", []), level + 1)


def get_board_columns(visitor: Visitor, query: str = "") -> dict[str, list[str]]:
    found = visitor.json(f"{PAGE}?view=board{query}")["board"]["columns"]
    return {column["status"]: [*map(name, column["rows"])] for column in found if column["rows"]}


@pytest.mark.slow
def test_plan_tree_lists_open_work_first_and_shows_progress_for_each_parent(visitor: Visitor) -> None:
    found = visitor.json(PAGE)["tree"]
    assert [*lines(found["rows"])] == [
        "WAZAA#31: blocked",
        "FLUENCE#20: in progress",
        "  FLUENCE#22: ready",
        "  FLUENCE#23: in progress",
        "  FLUENCE#21: dropped",
        "Announce it: None",
        "Think: done",
        "Ask, see WAZAA#30: done",
    ]
    assert found["rows"][1]["progress"] == {"done": 0, "total": 2, "also_open": 0}
    assert [*map(name, found["outside"]["rows"])] == ["ECOYSTEM#236"]
    html = visitor.html(PAGE)
    for words in ("non prévue", "FLUENCE#21, abandonnée", "@anna", "hors du plan", "Terminé : 2 sur 5"):
        assert words in html
    assert len(ids := re.findall(r' id="(.*?)"', html)) == len({*ids})


@pytest.mark.slow
def test_board_matches_the_tree_items_and_the_status_counts_in_the_header(visitor: Visitor) -> None:
    found, counts = get_board_columns(visitor), visitor.json(PAGE)["counts"]["statuses"]
    assert {status: len(found.get(status, ())) for status in counts} == counts
    rows = visitor.json(PAGE)["tree"]
    listed = map(str.strip, lines(rows["rows"] + rows["outside"]["rows"]))
    assert {f"{item_name}: {status}" for status in found for item_name in found[status]} == {*listed}
    assert "hors du plan" in visitor.html(f"{PAGE}?view=board")


def test_status_counts_are_explained_include_nested_items_and_ignore_filters(visitor: Visitor) -> None:
    words = " ".join(visitor.html(PAGE).replace("&nbsp;", " ").split())
    assert "2 sous-tâches ouvertes" in words
    assert "Rien ne correspond" in visitor.html(f"{PAGE}?under=gerivdb/WAZAA%2331")

    scene = ForecastScene(0)
    scene.part(of=scene.left[0], closed=1)
    found = count_plan_contents(PlanContents(plan_of(scene), ItemFilters(q="nothing")))["done"]
    assert {name: count for name, count in found.items() if count} == {"count": 1, "below": 1}


@pytest.mark.slow
def test_plan_filters_keep_the_parents_of_matches_and_persist_across_tabs(visitor: Visitor) -> None:
    found = visitor.json(f"{PAGE}?worker=anna")["tree"]
    assert [*lines(found["rows"])] == ["FLUENCE#20: in progress", "  FLUENCE#23: in progress"]
    assert not found["rows"][0]["matches"]
    assert not found["outside"]["rows"]
    assert get_board_columns(visitor, "&worker=anna") == {"in progress": ["FLUENCE#23"]}
    assert get_board_columns(visitor, "&q=ANNOUNCE") == {None: ["Announce it"]}
    assert get_board_columns(visitor, "&status=done") == {"done": ["Think", "Ask, see WAZAA#30"]}
    html = visitor.html(f"{PAGE}?q=nothing")
    assert "Rien ne correspond" in html
    assert f'href="{PAGE}?view=board&amp;q=nothing#views"' in html


def test_filters_stay_inside_an_inner_plan_and_the_graph_says_if_nothing_matches(visitor: Visitor) -> None:
    inner = visitor.html(f"{PAGE}?under=gerivdb/FLUENCE%2320")
    assert 'action="#views"' in inner
    assert 'name="under" value="gerivdb/FLUENCE#20"' in inner
    assert "Rien ne correspond" in visitor.html(f"{PAGE}?view=graph&q=nothing")


def test_graph_leads_to_the_dashboard_and_its_file_to_github(visitor: Visitor) -> None:
    link = 'href="/issues/gerivdb/WAZAA/31" data-node'
    assert link in visitor.html(f"{PAGE}?view=graph")
    assert 'href="/issues/' not in visitor.get(f"{PAGE}.svg").text


@pytest.mark.slow
def test_graph_lists_an_issue_with_a_missing_blocker_as_blocked() -> None:
    harness = AgentHarness()
    issue = harness.create_issue("anna", "WAZAA", "Cable", "Part of #29\n\nDepends on #999")
    harness.settle()

    graph = Visitor(harness).json(f"{PAGE}?view=graph")["graph"]

    assert [*map(name, graph["blocked"]["rows"])] == [issue]
    assert issue not in map(name, graph["others"]["rows"])


def test_the_filter_offers_only_the_repositories_of_the_plan(visitor: Visitor) -> None:
    offered = visitor.json(PAGE)["filters"]["repositories"]
    assert {*offered} < {*visitor.json("/search")["filters"]["repositories"]}
    assert "gerivdb/FLUENCE" in offered


@pytest.mark.long
def test_pagination_links_reach_items_truncated_from_the_tree_and_the_board(
    visitor: Visitor, monkeypatch: pytest.MonkeyPatch
) -> None:
    for module, limit in (
        (tree, "TOP_LINES_PER_PAGE"),
        (tree, "MAX_LINES_PER_ITEM"),
        (board, "MAX_CARDS_PER_COLUMN"),
        (board, "CARDS_PER_FILTERED_PAGE"),
    ):
        monkeypatch.setattr(module, limit, 1)
    for start in ("?page=1&view=tree&q=e", "?view=board&q=e"):
        due, texts = [PAGE + start], []
        for address in due:
            texts.append(visitor.html(address))
            cut = re.findall(r'(?:class="more"><a|rel="next") href="(/m.*?)[#"]', texts[-1])
            due += {link.replace("&amp;", "&") for link in cut} - {*due}
        assert "Socket" not in texts[0]
        for title in ("Cable", "Socket", "Old idea", "Announce it"):
            assert title in "".join(texts)
    assert visitor.get(f"{PAGE}?under=gerivdb/Vault%237").status_code == 404


@pytest.mark.long
def test_every_plan_view_handles_cycles_duplicate_entries_and_empty_plans() -> None:
    harness = AgentHarness()
    for _ in range(5):
        harness.create_issue("anna", "WAZAA", "Work")
    bodies = "- [ ] #33\n- [ ] #34", "- [ ] #32\n- [ ] #35", "Depends on #35", "Depends on #34"
    for number, body in enumerate(bodies, 32):
        harness.edit_body("anna", f"WAZAA#{number}", body)
    harness.edit_body("anna", PLAN, "- [ ] One: #30\n- [ ] Two: #30")
    for number in (32, 33, 36):
        harness.comment_and_settle("anna", f"WAZAA#{number}", "/ecos track")
    visitor = Visitor(harness)

    assert "WAZAA#36" in visitor.html("/")
    assert "WAZAA#36" in visitor.html("/map")
    for number in (29, 32, 33, 36):
        assert f"WAZAA#{number}" in visitor.html(f"/map?plan=gerivdb/WAZAA/{number}")
        for end in ("", "?view=board", "?view=graph", ".svg", ".json", "/work"):
            assert visitor.get(f"/masters/gerivdb/WAZAA/{number}{end}").status_code == 200
    assert "in a cycle" in visitor.html("/masters/gerivdb/WAZAA/32")
    assert "has no work yet" in visitor.html("/masters/gerivdb/WAZAA/36?view=board")
    assert visitor.json(PAGE)["counts"]["open"]["own"] == 1, "two lines name one item"
    assert "open subtask" in visitor.html("/masters/gerivdb/WAZAA/32")
    harness.edit_body("anna", PLAN, "- [ ] Open\n- [ ] #31\n- [ ] #34, #35")
    for number in (31, 34, 35):
        harness.act_and_settle(acts.CloseIssue, "anna", f"WAZAA#{number}")
    assert visitor.json(PAGE)["counts"]["done"]["shared"] == 1
    for view in ("tree", "board"):
        assert " = " not in visitor.html(f"{PAGE}?view={view}")


def plan_of(scene: ForecastScene) -> PlanPresenter:
    audience = Audience(scene.state, scene.titles.get, "", now=Instant(TODAY * DAY))
    unused: Any = None
    return PlanPresenter(SCENE_PLAN, Viewer(None, False, frozenset(), audience, unused))


def test_deep_plan_tree_with_a_cycle_stops_at_the_depth_limit() -> None:
    scene = ForecastScene(0)
    last = scene.left[0]
    for _ in range(tree.MAX_DEPTH + 1):
        last = scene.part(of=last)
    scene.link(scene.left[0], Relation.PART_OF, last)
    contents = PlanContents(plan_of(scene), ItemFilters())

    row = tree.build_tree(contents, None, 1)["rows"][0]
    for _ in range(tree.MAX_DEPTH - 1):
        (row,) = row["parts"]
    assert (row["parts"], row["more"]) == ([], 1)
    (again,) = tree.build_tree(contents, last, 1)["rows"]
    assert (convert_to_page_data(again)["item"]["number"], again["parts"]) == (scene.left[0].number, [])


def test_closed_item_with_open_sub_issues_is_not_collapsed_in_the_tree() -> None:
    scene = ForecastScene(2)
    scene.part(of=scene.done[3])
    scene.part(of=scene.done[2], closed=1)

    rows = tree.build_tree(PlanContents(plan_of(scene), ItemFilters()), None, 1)["rows"]

    assert [row["finished"] for row in rows] == [False] * 11 + [True] * 3
    assert (rows[0]["status"], rows[0]["parts"][0]["status"]) == ("done", "ready")
    assert (rows[-1]["parts"], rows[-1]["more"]) == ([], 1)


def test_burn_up_forecast_band_runs_from_today_to_the_p50_and_p85_dates() -> None:
    scene = ForecastScene()
    began = Instant((TODAY - 153) * DAY)
    master = replace(scene.state.items[SCENE_PLAN], created_at=began)
    scene.state.items = scene.state.items.set(master.id, master)

    chart = build_burn_up_chart(plan_of(scene))

    assert chart is not None
    assert (str(chart["from"])[:10], str(chart["to"])[:10], chart["top"]) == ("2024-05-03", "2024-11-19", 50)
    assert chart["band"] == "77,20 95,0 100,0", "40 of 50 are done; 154, 190 and 200 days"
    assert chart["done"].split()[:: len(chart["done"].split()) - 1] == ["0,100", "77,20"]
    scene.state.items = scene.state.items.delete(master.id)
    assert build_burn_up_chart(plan_of(scene)) is None, "in the past, parts may be known before their plan"


def plan_in(team: Team) -> PlanPresenter:
    unused: Any = None
    return PlanPresenter(team.get_item_id("WAZAA#29"), Viewer(None, False, frozenset(), team.audience(), unused))


@pytest.mark.slow
def test_pull_request_fixing_a_sub_issue_counts_as_inside_the_plan_in_all_views() -> None:
    team = Team()
    solved = team.add("A")
    words = f"Part of #29\n\nFixes gerivdb/{solved}"
    pull = f"WAZAA#{team.act(acts.OpenPull('anna', parse_issue_name(solved).repo, 'P', words)).number}"
    waiting = team.add("B", f"Part of #29\n\nDepends on {pull}")
    plan = plan_in(team)
    contents = PlanContents(plan, ItemFilters())

    assert contents.outside_items == plan.list_items_with_status(INDIRECT_LIST) == []
    assert [*map(name, convert_to_page_data(tree.build_tree(contents, None, 1))["rows"])] == [solved, waiting, pull]
    assert plan.rollup.count.total == count_plan_contents(contents)["open"]["own"] == 2


@pytest.mark.slow
def test_open_sub_issue_of_a_dropped_item_counts_as_outside_the_plan_in_all_views() -> None:
    team = Team()
    dropped, waiting = team.add("A"), team.add("B")
    part = team.add("C", f"Part of {dropped}")
    team.add("D", f"Part of {dropped}")
    team.comment("anna", waiting, f"Depends on {part}")
    team.act(acts.CloseIssue("anna", parse_issue_name(dropped).repo, parse_issue_name(dropped).number, completed=False))
    team.run_until_idle()
    plan = plan_in(team)

    assert (
        PlanContents(plan, ItemFilters()).outside_items
        == plan.list_items_with_status(INDIRECT_LIST)
        == [team.get_item_id(part)]
    )
    assert plan.forecast.details == (
        "Open tasks: 1.",
        "Blockers outside the plan: 1.",
        "2 items must be finished one after another.",
    )


@pytest.mark.slow
def test_graph_board_and_needs_you_list_include_items_of_a_nested_plan() -> None:
    harness = AgentHarness()
    harness.comment_and_settle("anna", "ECOYSTEM#236", "/ecos link WAZAA#29 as part-of")
    done, dropped, waiting = (
        harness.create_issue("anna", "ECOYSTEM", title, words)
        for title, words in (("Done", "Part of #236"), ("Old", ""), ("Waits", "Part of #236"))
    )
    harness.comment_and_settle("anna", waiting, f"Depends on {dropped}")
    harness.act_and_settle(acts.CloseIssue, "anna", done)
    harness.act(
        acts.CloseIssue("anna", parse_issue_name(dropped).repo, parse_issue_name(dropped).number, completed=False)
    )
    harness.settle()
    visitor = Visitor(harness)

    graph = visitor.json(f"{PAGE}?view=graph&status=done")["graph"]["others"]["rows"]
    assert [*map(name, graph)] == get_board_columns(visitor)["done"] == [done]
    assert graph[0]["status"] == "done"
    needs = (visitor.json(PAGE)["needs"], visitor.json("/"))
    assert [[*map(name, page_needs["dropped"]["rows"])] for page_needs in needs] == [[waiting]] * 2
