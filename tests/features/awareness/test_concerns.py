"""Each awareness rule, through the real replica: where it must speak, and where it must not."""

import random

import pytest

from bot.features.awareness.ranking import (
    find_critical_path,
    list_plan_signals,
    list_signals,
    select_brief_lines,
)
from bot.features.awareness.signal import Concern, Signal
from bot.state.cycles import find_strongly_connected_components
from bot.vocabulary import DAY, Instant, IssueId, RepoId
from bot.work.graph import find_reachable
from bot.work.status import build_work_for_readers
from tests.features.awareness.team import PLAN, Team


@pytest.mark.parametrize(
    ("words", "said"), [("Depends on", "waits for"), ("Part of", "is part of")]
)
def test_a_circle_is_one_of_confirmed_links_between_open_items(words: str, said: str) -> None:
    team = Team()
    other = team.add("B", f"{words} #31")
    team.say("stranger", "WAZAA#31", f"{words} {other}")
    team.flow()
    assert not team.hears("circle")
    team.do("comment", "WAZAA#31", body=f"{words} {other}")
    assert team.hears("circle") == [
        f"WAZAA#31 `A chore` {said} itself, through {other}. Remove one of the links."
    ]
    team.do("close", other)
    assert not team.hears("circle")


def test_the_critical_path_speaks_unless_its_first_item_advances() -> None:
    team = Team()
    first = team.add("A")
    assert not team.hears("critical-path"), "nothing waits"
    second = team.add("B", f"Depends on {first}")
    third = team.add("C", f"Part of {PLAN}\nDepends on {second}\nDepends on #31")
    path = find_critical_path(team.id(PLAN), team.audience())
    assert [*map(team.written, path)] == [first, second, third]
    assert team.hears("critical-path") == [
        f"{first} `A` is first on the critical path of {PLAN}, and nobody works on it. It holds up {second}, {third}."
    ]
    found = list_signals(team.audience(4))
    assert [team.written(one.item) for one in found] == [first, "WAZAA#31"], "each once"
    assert list_plan_signals(team.id(PLAN), team.audience(4)) == found
    team.do("assign", first)
    assert not team.hears("critical-path", 6)
    assert "has not moved for over a week" in team.hears("critical-path", 8)[0]


def test_a_dependent_that_has_not_moved_since_the_merge() -> None:
    team = Team()
    item = team.add("A", "Depends on #30")
    team.add("Still blocked", "Depends on #30\nDepends on #31")
    assert team.labels(item) == ["blocked"]
    assert not team.hears("unblocked", 9)
    team.do("merge", "WAZAA#30")
    merged = team.state.since[team.id("WAZAA#30")]
    assert not team.hears("unblocked", 2)
    assert team.hears("unblocked", 4) == [
        f"{item} `A` has not moved since its last dependency, WAZAA#30, was done 4 days ago."
    ]
    assert list_signals(team.audience(4))[0].since == merged + 3 * DAY
    team.skip(1)
    team.do("comment", item, body="On it.")
    assert not team.hears("unblocked", 9)


def test_a_dependency_that_was_given_up_is_not_done() -> None:
    team = Team()
    team.add("A", "Depends on #30")
    team.add("B", "Depends on #31")
    team.do("close", "WAZAA#30")
    team.do("close", "WAZAA#31", completed=False)
    assert not team.hears("unblocked", 9)


def test_a_closed_parent_speaks_while_it_has_open_parts() -> None:
    team = Team()
    parent = team.add("A")
    part = team.add("B", f"Part of {parent}")
    assert not team.hears("closed-parent")
    team.do("close", parent)
    assert team.hears("closed-parent") == [f"{parent} `A` is closed, but has an open part: {part}."]
    assert list_plan_signals(team.id(PLAN), team.audience()) == list_signals(team.audience())
    team.do("close", part)
    assert not team.hears("closed-parent")


def test_urgent_work_without_anybody_speaks_and_the_backlog_does_not() -> None:
    team = Team()
    item = team.add("A")
    assert not team.hears("unowned", 30)
    team.do("label", item, name="P1")
    assert not team.hears("unowned", 2)
    assert team.hears("unowned", 4) == [
        f"{item} `A` can start, and nobody works on it. It has high priority."
    ]
    team.do("open-pull", "WAZAA", title="Do it", body=f"Closes {item}")
    assert not team.hears("unowned", 4)


def test_scope_grows_when_more_is_added_than_closed() -> None:
    team = Team()
    old = [team.add("Old") for _ in range(3)]
    assert not team.hears("scope"), "a new plan"
    team.skip(30)
    for _ in range(4):
        team.add("New")
    new = "WAZAA#38, WAZAA#37, WAZAA#36 and 1 more"
    assert team.hears("scope") == [
        f"{PLAN} `The plan` is growing: 4 items added and 0 closed in four weeks. New: {new}."
    ]
    assert not team.hears("scope", 29)
    for item in old[:2]:
        team.do("close", item)
    assert not team.hears("scope")


def test_stale_is_measured_by_the_habit_of_the_repository() -> None:
    team = Team()
    done = [team.open("anna", "WAZAA", "Slow") for _ in range(10)]
    team.flow()
    team.skip(39.5)
    for one in done:
        team.do("close", one)
    item = team.add("A")
    team.add("In a repository without history", repo="FLUENCE")
    assert not team.hears("stale", 39)
    assert team.hears("stale", 41) == [
        f"{item} `A` has not moved for 41 days. Its repository closes 85 % of such items within 40 days."
    ]


def test_an_orphan_is_one_only_where_issues_are_usually_planned() -> None:
    team = Team()
    team.add("A")
    team.add("B")
    assert not team.hears("orphan", 8)
    team.add("C")
    assert team.hears("orphan", 8) == [
        "WAZAA#31 `A chore` belongs to no master issue, unlike 3 of the 4 open issues in its repository."
    ]
    team.do("edit", PLAN, body="- [ ] #31")
    assert not team.hears("orphan", 8)


def test_the_brief_has_seven_lines_and_counts_the_rest() -> None:
    found = [
        Signal(rule, IssueId(RepoId(1), number), Instant(number))
        for rule in (Concern.CIRCLE, Concern.SCOPE, Concern.STALE)
        for number in range(200)
    ]
    assert [one.more for one in select_brief_lines(found)] == [0, 0, 197, 0, 198, 0, 198]
    assert [one.more for one in select_brief_lines(found[:200])] == [0, 0, 197]
    assert [one.signal for one in select_brief_lines(found, Instant(199))] == found[199::200]


def test_components_are_the_items_that_reach_one_another() -> None:
    dice, items = random.Random(1), [IssueId(RepoId(1), number) for number in range(9)]
    for _ in range(100):
        steps = {one: dice.sample(items, dice.randrange(3)) for one in items}.__getitem__
        reach = {one: {one, *find_reachable(one, steps)} for one in items}
        seen: list[IssueId] = []
        for group in find_strongly_connected_components(items, steps, {}):
            seen += group
            assert {*group} == {one for one in reach[group[0]] if group[0] in reach[one]}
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
def test_a_mixed_circle_is_one_that_is_never_ready(parent: str, words: str, stuck: bool) -> None:
    team = Team()
    item = team.add("A", words.format(parent))
    assert len(team.state.links_of[team.id(item)]) == 2
    assert not stuck or build_work_for_readers(team.state, None).find_reasons_against_closing(
        team.id(item)
    )
    assert [f"waits for itself, through {item}." in one for one in team.hears("circle")] == [
        True
    ] * stuck


@pytest.mark.parametrize("step", [1, -1])
def test_a_circle_is_told_at_a_member_that_is_not_archived(step: int) -> None:
    team, (archived, other) = Team(), ["FLUENCE#20", "DevTools#162"][::step]
    team.do("comment", archived, body=f"Depends on {other}")
    team.do("comment", other, body=f"Depends on {archived}")
    team.do("archive", archived.partition("#")[0])
    assert [one.split()[0] for one in team.hears("circle")] == [other]
