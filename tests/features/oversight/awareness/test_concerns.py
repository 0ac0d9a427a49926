"""When each awareness rule must raise a signal and when it must not, tested through the real replica."""

import random

import pytest

from bot.basics.vocabulary import DAY, Instant, IssueId, RepoId
from bot.features.oversight.awareness.ranking import (
    find_critical_path,
    list_plan_signals,
    list_signals,
    select_brief_lines,
)
from bot.features.oversight.awareness.signal import AwarenessRuleId, AwarenessSignal
from bot.state.cycles import find_strongly_connected_components
from bot.work.graph import find_reachable
from bot.work.status import build_work_for_readers
from tests.choice import mark_long_except
from tests.features.oversight.awareness.team import PLAN, Team

pytestmark = pytest.mark.slow


@pytest.mark.parametrize(("words", "said"), [("Depends on", "is blocked by"), ("Part of", "is part of")])
def test_cycle_warning_counts_only_confirmed_links_between_open_items(words: str, said: str) -> None:
    team = Team()
    other = team.add("B", f"{words} #31")
    team.comment("stranger", "WAZAA#31", f"{words} {other}")
    team.run_until_idle()
    assert not team.render_signals_of_rule("circle")
    team.do("comment", "WAZAA#31", body=f"{words} {other}")
    assert team.render_signals_of_rule("circle") == [
        f"WAZAA#31 `A chore` {said} itself, through {other}. Remove one of the links."
    ]
    team.do("close", other)
    assert not team.render_signals_of_rule("circle")


def test_critical_path_warning_appears_while_the_first_item_is_unassigned_or_idle() -> None:
    team = Team()
    first = team.add("A")
    assert not team.render_signals_of_rule("critical-path"), "nothing waits"
    second = team.add("B", f"Depends on {first}")
    third = team.add("C", f"Part of {PLAN}\nDepends on {second}\nDepends on #31")
    path = find_critical_path(team.get_item_id(PLAN), team.audience())
    assert [*map(team.format_issue_name, path)] == [first, second, third]
    assert team.render_signals_of_rule("critical-path") == [
        f"{first} `A` is first on the critical path of {PLAN}, and nobody works on it. It blocks {second}, {third}."
    ]
    found = list_signals(team.audience(4))
    assert [team.format_issue_name(signal.item) for signal in found] == [first, "WAZAA#31"], "each once"
    assert list_plan_signals(team.get_item_id(PLAN), team.audience(4)) == found
    team.do("assign", first)
    assert not team.render_signals_of_rule("critical-path", 6)
    assert "has not moved for over a week" in team.render_signals_of_rule("critical-path", 8)[0]


@pytest.mark.parametrize("is_plan_held", [True, False])
def test_critical_path_warning_leaves_out_work_that_is_on_hold(is_plan_held: bool) -> None:
    team = Team()
    first = team.add("A")
    team.add("B", f"Part of {PLAN}\nDepends on {first}")
    assert team.render_signals_of_rule("critical-path")

    team.do("label", PLAN if is_plan_held else first, name="on hold")

    assert not team.render_signals_of_rule("critical-path")


def test_unblocked_warning_appears_for_an_issue_idle_since_its_dependency_was_merged() -> None:
    team = Team()
    item = team.add("A", "Depends on #30")
    team.add("Still blocked", "Depends on #30\nDepends on #31")
    assert team.list_labels(item) == ["blocked"]
    assert not team.render_signals_of_rule("unblocked", 9)
    team.do("merge", "WAZAA#30")
    merged = team.state.in_state_since[team.get_item_id("WAZAA#30")]
    assert not team.render_signals_of_rule("unblocked", 2)
    assert team.render_signals_of_rule("unblocked", 4) == [
        f"{item} `A` has not moved since its last dependency, WAZAA#30, was done 4 days ago."
    ]
    assert list_signals(team.audience(4))[0].since == merged + 3 * DAY
    team.skip(1)
    team.do("comment", item, body="On it.")
    assert not team.render_signals_of_rule("unblocked", 9)


def test_dropped_dependency_raises_no_unblocked_warning() -> None:
    team = Team()
    team.add("A", "Depends on #30")
    team.add("B", "Depends on #31")
    team.do("close", "WAZAA#30")
    team.do("close", "WAZAA#31", completed=False)
    assert not team.render_signals_of_rule("unblocked", 9)


def test_closed_parent_warning_lasts_while_a_sub_issue_is_open() -> None:
    team = Team()
    parent = team.add("A")
    part = team.add("B", f"Part of {parent}")
    assert not team.render_signals_of_rule("closed-parent")
    team.do("close", parent)
    assert team.render_signals_of_rule("closed-parent") == [f"{parent} `A` is closed, but has an open part: {part}."]
    assert list_plan_signals(team.get_item_id(PLAN), team.audience()) == list_signals(team.audience())
    team.do("close", part)
    assert not team.render_signals_of_rule("closed-parent")


def test_unowned_warning_appears_only_for_high_priority_issues_that_nobody_works_on() -> None:
    team = Team()
    item = team.add("A")
    assert not team.render_signals_of_rule("unowned", 30)
    team.do("label", item, name="P1")
    assert not team.render_signals_of_rule("unowned", 2)
    assert team.render_signals_of_rule("unowned", 4) == [
        f"{item} `A` can start, and nobody works on it. It has high priority."
    ]
    team.do("open-pull", "WAZAA", title="Do it", body=f"Closes {item}")
    assert not team.render_signals_of_rule("unowned", 4)


def hold_up(team, item, obstacle):
    """Keep ``item`` from being free to take, and return the function that ends that."""
    match obstacle:
        case "assignee":
            team.do("assign", item)
            return lambda: team.do("unassign", item)
        case "claim":
            team.do("comment", item, body="/ecos claim")
            return lambda: team.do("comment", item, body="/ecos release")
        case "on hold" | "blocked":
            team.do("label", item, name=obstacle)
            return lambda: team.do("unlabel", item, name=obstacle)
        case "pull request":
            team.do("open-pull", "WAZAA", title="Do it", body=f"Closes {item}")
            pull = team.format_issue_name(max(team.state.head_commits))
            return lambda: team.do("close", pull)
        case "dependency":
            comment = team.comment("anna", item, "Depends on #31")
            team.run_until_idle()
            return lambda: team.edit_comment("anna", comment, "Never mind.")
        case _:
            team.do("comment", PLAN, body="Depends on FLUENCE#20")
            return lambda: team.do("close", "FLUENCE#20")


@pytest.mark.parametrize(
    "obstacle",
    mark_long_except(
        ["assignee", "claim", "on hold", "blocked", "pull request", "dependency", "parent's blocker"], "claim"
    ),
)
def test_issue_counts_as_waiting_only_since_its_last_obstacle_ended(obstacle):
    team = Team()
    item = team.add("A")
    team.do("label", item, name="P1")
    team.skip(10)
    end_obstacle = hold_up(team, item, obstacle)
    team.skip(1)
    assert item not in "".join(team.render_signals_of_rule("unowned"))
    end_obstacle()
    team.run_until_idle()
    (signal,) = (found for found in list_signals(team.audience(4)) if found.item == team.get_item_id(item))
    assert signal.rule == "unowned"
    assert round((signal.since - team.now) / DAY) == 3


def test_scope_warning_does_not_take_the_last_update_of_an_imported_issue_for_its_joining():
    before = Team()
    parts = [before.add("Old") for _ in range(6)]
    before.skip(60)
    for part in parts[:4]:
        before.do("comment", part, body="Any news?")
    team = Team(store=before.world.store)
    team.now = before.now
    team.run_until_idle()
    assert not team.render_signals_of_rule("scope")

    team.skip(1)
    for item in ("WAZAA#31", "FLUENCE#20"):
        team.do("comment", item, body=f"Part of {PLAN}")
    team.add("New")
    (warning,) = team.render_signals_of_rule("scope")
    assert "3 items added" in warning


def test_scope_warning_appears_when_a_plan_gains_issues_faster_than_they_are_closed() -> None:
    team = Team()
    old = [team.add("Old") for _ in range(3)]
    assert not team.render_signals_of_rule("scope"), "a new plan"
    team.skip(30)
    for _ in range(4):
        team.add("New")
    new = "WAZAA#38, WAZAA#37, WAZAA#36 and 1 more"
    assert team.render_signals_of_rule("scope") == [
        f"{PLAN} `The plan` is growing: 4 items added and 0 closed in four weeks. New: {new}."
    ]
    assert not team.render_signals_of_rule("scope", 29)
    for item in old[:2]:
        team.do("close", item)
    assert not team.render_signals_of_rule("scope")


def test_stale_warning_threshold_follows_the_usual_closing_time_of_the_repository() -> None:
    team = Team()
    done = [team.create_issue("anna", "WAZAA", "Slow") for _ in range(10)]
    team.run_until_idle()
    team.skip(39.5)
    for issue in done:
        team.do("close", issue)
    item = team.add("A")
    team.add("In a repository without history", repo="FLUENCE")
    assert not team.render_signals_of_rule("stale", 39)
    assert team.render_signals_of_rule("stale", 41) == [
        f"{item} `A` has not moved for 41 days. Its repository closes 85 % of such items within 40 days."
    ]


def test_orphan_warning_appears_only_where_most_issues_belong_to_a_master_issue() -> None:
    team = Team()
    team.add("A")
    team.add("B")
    assert not team.render_signals_of_rule("orphan", 8)
    team.add("C")
    assert team.render_signals_of_rule("orphan", 8) == [
        "WAZAA#31 `A chore` belongs to no plan, unlike 3 of the 4 open issues in its repository."
    ]
    team.do("edit", PLAN, body="- [ ] #31")
    assert not team.render_signals_of_rule("orphan", 8)


def test_brief_shows_at_most_seven_signals_and_counts_the_omitted_ones() -> None:
    found = [
        AwarenessSignal(rule, IssueId(RepoId(1), number), Instant(number))
        for rule in (AwarenessRuleId.CIRCLE, AwarenessRuleId.SCOPE, AwarenessRuleId.STALE)
        for number in range(200)
    ]
    assert [line.more for line in select_brief_lines(found)] == [0, 0, 197, 0, 198, 0, 198]
    assert [line.more for line in select_brief_lines(found[:200])] == [0, 0, 197]
    assert [line.signal for line in select_brief_lines(found, Instant(199))] == found[199::200]


def test_strongly_connected_components_match_mutual_reachability_in_random_graphs() -> None:
    dice, items = random.Random(1), [IssueId(RepoId(1), number) for number in range(9)]
    for _ in range(100):
        steps = {item: dice.sample(items, dice.randrange(3)) for item in items}.__getitem__
        reach = {item: {item, *find_reachable(item, steps)} for item in items}
        seen: list[IssueId] = []
        for group in find_strongly_connected_components(items, steps, {}):
            seen += group
            assert {*group} == {item for item in reach[group[0]] if group[0] in reach[item]}
            assert reach[group[0]] <= {*seen}
        assert sorted(seen) == items


@pytest.mark.parametrize("parent", [PLAN, "WAZAA#31"])
@pytest.mark.parametrize(
    ("words", "stuck"),
    [
        ("Part of {0}\nDepends on {0}", False),
        ("Part of {0}\nCoordinates {0}", True),
        ("Part of {0}\nBlocks {0}", False),
        ("Implements {0}\nDepends on {0}", False),
    ],
)
def test_cycle_of_mixed_link_types_is_reported_only_if_it_blocks_the_item_forever(
    parent: str, words: str, stuck: bool
) -> None:
    team = Team()
    item = team.add("A", words.format(parent))
    assert len(team.state.links_of[team.get_item_id(item)]) == 2
    assert not stuck or build_work_for_readers(team.state, None).find_reasons_against_closing(team.get_item_id(item))
    assert [f"itself, through {item}." in line for line in team.render_signals_of_rule("circle")] == [True] * stuck


@pytest.mark.parametrize("step", [1, -1])
def test_cycle_warning_is_attached_to_an_issue_outside_the_archived_repository(step: int) -> None:
    team, (archived, other) = Team(), ["FLUENCE#20", "DevTools#162"][::step]
    team.do("comment", archived, body=f"Depends on {other}")
    team.do("comment", other, body=f"Depends on {archived}")
    team.do("archive", archived.partition("#")[0])
    assert [line.split()[0] for line in team.render_signals_of_rule("circle")] == [other]
