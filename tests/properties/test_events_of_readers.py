"""P6 for events: two worlds that differ only in what a reader may not see give that reader the same bytes."""

import pytest
from hypothesis import example, given
from hypothesis import strategies as st

from bot.basics.record import replace
from bot.basics.vocabulary import IssueId, Relation, RepoId
from bot.messaging.events.event import FeedEvent
from bot.messaging.events.record import EventRecord
from bot.orchestrator.say.audience import Audience
from bot.record.clients import ApiTokenGrant
from bot.record.link import Link
from bot.state.model import State
from tests.messaging.heard import make_user_grant, parse_events, request_events
from tests.properties.hidden_traffic_harness import (
    DOINGS,
    FOLLOWS,
    OPENLY,
    Turn,
    World,
    does,
    doings,
    hidden,
    opened,
    played,
    says,
)
from tests.properties.who_may_know_harness import VisibleSetup
from tests.replica.harness import ReplicaHarness

pytestmark = pytest.mark.slow

LINKING = tuple(text for text in OPENLY if "#" in text)
openly = st.lists(doings(DOINGS, (29, 30, 7), LINKING), min_size=2, max_size=4).map(tuple)
FREED = ((), says("Depends on #7"), does("close", 7))
PROGRESS = ((), says("Part of #29", 7), ())
PART = (says("Part of WAZAA#29", 7), (), ())
BLOCKER = (says("Needed-By: WAZAA#30", 7), (), does("close", 7, after=700))
BETWEEN = ((), (*does("part", 7, other=7), *says("Contains WAZAA#30", 7)), ())
"""Makes an issue a part of its own blocker, through a hidden one."""


def received(harness: ReplicaHarness) -> list[bytes]:
    user, repository = (
        make_user_grant(harness, "rita"),
        ApiTokenGrant("r", repository=harness.get_item_id("WAZAA#29").repo),
    )
    asked = ((user, ""), (repository, ""), (user, "after=now"), (user, "repository=Vault"))
    return [request_events(harness, grant, query).content for grant, query in asked]


def check_that_events_add_up_to_the_state(harness: ReplicaHarness) -> None:
    links, blocked = set[Link](), set[IssueId]()
    for event in parse_events(request_events(harness, query="type=linked,unlinked,blocked,free")):
        item, other = (IssueId(end.repository_id, end.number) for end in (event.item, event.other) if end)
        if event.type.endswith("linked"):
            link = Link(item, Relation(str(event.data["relation"])), other)
            assert (link in links) == (event.type == "unlinked")
            links ^= {link}
        elif event.item.repository.endswith("WAZAA"):
            assert (item in blocked) == (event.type == "free")
            blocked ^= {item}
    state = harness.state
    here = (item for item in state.items if item.repo == harness.get_item_id("WAZAA#29").repo)
    assert links == {link for link, record in state.links.items() if record.is_confirmed}
    work = Audience(state, harness.history.get_text, "").work
    assert blocked == {
        item
        for item in here
        if work.find_unmet_dependencies(item)
        or any(found.is_unresolved(work.sees) for found in work.find_possibly_unresolved_blocker_references(item))
    }


@given(opened, openly, hidden, hidden, st.booleans())
@example(VisibleSetup(), FREED, BLOCKER, (), False)
@example(VisibleSetup(), (says("Depends on #7"), (), does("close", 7)), BETWEEN, (), False)
@example(VisibleSetup(), ((), (), says("Depends on #7")), BETWEEN, (), False)
@example(VisibleSetup(), FOLLOWS, ((), says("Part of WAZAA#29", 7), (), does("close", 7)), (), False)
def test_event_stream_is_identical_regardless_of_activity_hidden_from_reader(
    opened: VisibleSetup, turns: tuple[Turn, ...], world: World, other_world: World, exists: bool
) -> None:
    first = played(opened, turns, world, exists=True)

    assert received(first) == received(played(opened, turns, other_world, exists=exists))
    check_that_events_add_up_to_the_state(first)


@pytest.mark.long
@pytest.mark.parametrize("leak", ["index", "sums", "blockers"])
def test_event_stream_comparison_detects_injected_leak_of_private_data(
    leak: str, monkeypatch: pytest.MonkeyPatch
) -> None:
    real = EventRecord.build_event

    def leaking(record: EventRecord, visible: frozenset[RepoId], state: State) -> FeedEvent | None:
        event, whole = real(record, visible, state), real(record, None, state)
        if event is None or whole is None:
            return None if leak == "blockers" else event
        fields = {"index": {"sequence": whole.sequence}, "sums": {"data": whole.data}}
        return replace(event, **fields.get(leak, {}))  # type: ignore[arg-type]

    monkeypatch.setattr(EventRecord, "build_event", leaking)
    turns, world = (PROGRESS, PART) if leak == "sums" else (FREED, BLOCKER)
    with_hidden, without_hidden = (played(VisibleSetup(), turns, world, exists=exists) for exists in (True, False))

    assert received(with_hidden) != received(without_hidden)
