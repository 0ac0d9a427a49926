"""Activity in a hidden repository, at any moment, does not change what ecos does in a visible repository.

The tests compare not only the final result, but each write, its order, and whether it came at once, batched
with others, or only with a sweep.

All repositories share GitHub's rate limits, so under these limits a hidden write delays a visible one, which
a more urgent write may then overtake. The property leaves out the pause between writes, so that any
difference is a leak.
"""

import re
from collections import defaultdict
from collections.abc import Iterator
from types import ModuleType

import pytest
from hypothesis import example, given
from hypothesis import strategies as st

from bot.basics.vocabulary import Visibility
from bot.features.plans.labels import blocked_label as labels
from bot.lab.sandbox.journal import Acted, Requested
from bot.orchestrator.act.write_table import get_write_kind
from bot.orchestrator.inputs import visibility
from bot.orchestrator.say import audience
from bot.record.payload import Decided
from tests.lab.sandbox.client import START
from tests.properties.hidden_traffic_harness import (
    DOINGS,
    FOLLOWS,
    OPENLY,
    TURN,
    UNPACED,
    Turn,
    World,
    does,
    doings,
    hidden,
    move_repository_changes_between_decisions,
    opened,
    played,
    says,
)
from tests.properties.who_may_know_harness import VisibleSetup, disable_visibility_checks
from tests.replica.harness import ReplicaHarness
from tests.replica.virtual import SimulationSettings

pytestmark = pytest.mark.slow

AT_ONCE, TOGETHER = 15_000, 60_000
"""Milliseconds after somebody did something in the open within which its consequences come, if nothing holds them
back; and if a roll-up was written just before."""


CONTENT = {
    "comment-created", "comment-edited",
    "sub-issue-added", "sub-issue-removed", "blocker-added", "blocker-removed",
}  # fmt: skip


def writes(harness: ReplicaHarness) -> dict[str, list[str]]:
    """The writes in the open repository by what they take their turn with; how soon each came, and what it says.

    All that creates content takes turns, for GitHub counts it together; any other kind does so with its like in its
    thread. Between two of these the order tells how fast GitHub let ecos go, of which all that it does has a part.
    """
    here, found, last = harness.get_item_id("WAZAA#29").repo, defaultdict[str, list[str]](list), START
    for entry in harness.world.journal:
        if not isinstance(entry, Requested | Acted) or entry.effect is None:
            continue
        effect = entry.effect
        if effect.repo == here and isinstance(entry, Acted):
            last = entry.at
        elif effect.repo == here:
            since = entry.at - last
            soon = "at once" if since < AT_ONCE else "together" if since < TOGETHER else "later"
            # These marks are digests of the ids of comments, which GitHub counts across repositories.
            content = re.sub("(ecos:reply|ecos:counted)( [0-9a-f]+)+", r"\1", effect.content)
            content = re.sub("`[0-9a-f]{8}`|approve [0-9a-f]{8}|reject [0-9a-f]{8}", "", content)
            place = f"{effect.kind} #{effect.number}"
            queue = "content" if effect.kind in CONTENT else place
            found[queue].append(f"{soon}: {place}: {content}")
    return found


def decided(harness: ReplicaHarness) -> list[str]:
    """All that was decided to be done in the open repository, kind and target, in order."""
    here = harness.get_item_id("WAZAA#29").repo
    return [
        get_write_kind(action).target(action)
        for payload in harness.list_payloads()
        if isinstance(payload, Decided)
        for action in payload.actions
        if action.item.repo == here
    ]


openly = st.lists(doings(DOINGS, (29, 30, 7), OPENLY), min_size=1, max_size=4).map(tuple)


def differences(first: ReplicaHarness, second: ReplicaHarness) -> Iterator[tuple[object, object]]:
    for look in (writes, decided):
        yield look(first), look(second)


HAS_ANOTHER_PARENT = (does("part", other=7) + says("Part of #29", after=3_000), ())
"""GitHub shows no second one, so ecos tries again whenever that may have changed."""


def names_beside_a_roll_up(name: str) -> tuple[Turn, ...]:
    """The reply comes before or after the roll-up, depending on how long ecos takes to look up ``name``."""
    asks = says(f"/ecos status\n\nPart of {name}", 29, by="rita", after=3_000)
    return (does("title", 29) + says("- [ ] a step (#30)\n- [x] Vault#7", 29, after=3_000) + asks,)


@given(opened, openly, hidden, hidden, st.booleans())
@example(VisibleSetup(), ((), does("close")), (says("Depends on WAZAA#30\n\nUses WAZAA#29", 7),), (), False)
@example(VisibleSetup(), ((), does("close")), (says("Needed-By: WAZAA#30", 7),), (), False)
@example(VisibleSetup(), (says("/ecos mute"), says("/ecos unmute")), (says("Needed-By: WAZAA#30", 7),), (), False)
@example(VisibleSetup(), HAS_ANOTHER_PARENT, (says("See WAZAA#30", 7), does("rename")), (), False)
@example(VisibleSetup(), HAS_ANOTHER_PARENT, (does("part", 7, other=30), does("no part", 7, other=30)), (), False)
@example(
    VisibleSetup(),
    (says("Depends on #7"), (), ()),
    (says("Needed-By: WAZAA#30", 7), does("leave"), does("come")),
    (),
    False,
)
@example(
    VisibleSetup(),
    HAS_ANOTHER_PARENT,
    (says("Needed-By: WAZAA#30", 7), says("/ecos mute", 7) + says("/ecos unmute", 7, after=9_000)),
    (),
    False,
)
@example(
    VisibleSetup(adopted=False),
    (says("Part of #29"), (), says("Uses #30", 29)),
    ((), does("take in", 7, other=30)),
    (),
    False,
)
@example(VisibleSetup(), FOLLOWS, ((), (), (), says("Part of WAZAA#29", 7), does("close", 7)), (), False)
@example(
    VisibleSetup(),
    ((), ()),
    (says("/ecos link WAZAA#29 as depends-on", 7), does("leave", 7) + does("come", 7)),
    (),
    False,
)
@example(
    VisibleSetup(), (says("Depends on #29"), (), ()), ((), says("Depends on WAZAA#29", 7), does("leave", 7)), (), False
)
@example(VisibleSetup(hidden_master=True), names_beside_a_roll_up("gerivdb/Vault#7"), (), (), False)
@pytest.mark.long
def test_hidden_activity_does_not_change_writes_or_decisions_in_a_visible_repository(
    opened: VisibleSetup, turns: tuple[Turn, ...], world: World, other_world: World, exists: bool
) -> None:
    first = played(opened, turns, world, exists=True)
    second = played(opened, turns, other_world, exists=exists)
    for left, right in differences(first, second):
        assert left == right


def test_hidden_writes_reorder_visible_writes_only_through_the_shared_rate_limit() -> None:
    opened = VisibleSetup(Visibility.INTERNAL, alias=True, hidden_master=True)
    turns = (says("Depends on #30", 29, after=250) + says("/ecos unlink #30", 7, after=700),)
    hidden = (says("/ecos unlink WAZAA#29\n\nNeeded-By: WAZAA#29", 7, after=250),)

    def list_writes(course: SimulationSettings, *, exists: bool) -> list[str]:
        return writes(played(opened, turns, hidden, exists=exists, course=course))["content"]

    assert list_writes(UNPACED, exists=True) == list_writes(UNPACED, exists=False)
    assert sorted(list_writes(SimulationSettings(), exists=True)) == sorted(
        list_writes(SimulationSettings(), exists=False)
    )


def test_archiving_a_hidden_repository_during_a_decision_changes_only_the_order_of_writes() -> None:
    opened = VisibleSetup(Visibility.PUBLIC, Visibility.PRIVATE, alias=True)
    turns = (says("/ecos unmute\n\n/ecos doctor", 29) + does("part", after=250, other=7),)
    during = does("archive", 7, after=1)
    between = move_repository_changes_between_decisions(during)

    def list_writes(hidden: Turn) -> list[str]:
        return writes(played(opened, turns, (hidden,), exists=True))["content"]

    undisturbed = list_writes(())
    assert list_writes(between) == undisturbed
    assert sorted(list_writes(during)) == sorted(undisturbed)


@pytest.mark.parametrize("number", [7, 8], ids=["a known item", "no such item"])
def test_looking_up_hidden_and_nonexistent_repositories_makes_the_same_api_calls(number: int) -> None:
    turns = (says(f"/ecos status gerivdb/Vault#{number}", by="rita"),)
    for exists in (True, False):
        journal = played(VisibleSetup(), turns, (), exists=exists).world.journal
        paths = [entry.path for entry in journal if isinstance(entry, Requested) and entry.at > START + TURN]
        assert [path for path in paths if "Vault" in path] == [
            "/repos/gerivdb/Vault",
            f"/repos/gerivdb/Vault/issues/{number}",
        ]


def test_auto_updated_section_is_redrafted_when_its_linked_issue_closes() -> None:
    harness = played(VisibleSetup(), FOLLOWS, (), exists=True)
    approved, anew = writes(harness)["issue-edited #29"]
    assert "0 done, 1 still open" in approved
    assert "later" in anew
    assert "is closed" in anew


@pytest.mark.long
@pytest.mark.parametrize("where", [labels, visibility, audience])
def test_comparison_of_writes_detects_a_planted_leak_of_hidden_activity(
    where: ModuleType, monkeypatch: pytest.MonkeyPatch
) -> None:
    """Each case disables the visibility check in another place: the labels, the rules or the texts."""
    opened, turns = VisibleSetup(), (says("/ecos mute"), says("/ecos unmute"), does("close"), ())
    hidden = (says("Needed-By: WAZAA#30\n\nUses WAZAA#29", 7), (), (), does("title", 7))

    def worlds() -> list[bool]:
        pair = [played(opened, turns, hidden, exists=exists) for exists in (True, False)]
        return [left == right for left, right in differences(*pair)]

    assert worlds() == [True, True]
    disable_visibility_checks(where, monkeypatch)
    assert worlds() != [True, True]
