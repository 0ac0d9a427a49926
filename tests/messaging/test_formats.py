"""Tests the conversion of GitHub's webhooks to events, and of events between all formats.

``REWRITE=1`` rewrites the golden files.
"""

import json
import os
from functools import cache
from itertools import product
from pathlib import Path

import pytest
from cloudevents.core.formats.json import JSONFormat
from cloudevents.core.v1.event import CloudEvent
from hypothesis import given
from hypothesis import strategies as st

from bot.basics.errors import UserMistake
from bot.basics.record import replace
from bot.basics.vocabulary import Instant
from bot.features.agents.claims.offers import Offer, OfferSet, StaffingChanged
from bot.features.agents.claims.paths import ClaimPaths, PathsReported, digest_path
from bot.messaging.events.event import FeedEvent, list_event_types
from bot.messaging.events.formats import CLOUD_EVENTS, FORMATS
from bot.record.payload import Received
from bot.runner_api.agent_tools import Ask
from bot.state.feature_tables.claims import CLAIMS
from tests.features.agents.repairs.repair_harness import ISSUE, RepairHarness
from tests.messaging.harness import close_issue, make_harness_with_bodies
from tests.messaging.heard import parse_events, request_events

GOLDEN = Path(__file__).with_name("golden")


@cache
def build_example_events() -> list[FeedEvent]:
    """Return one example event of each type: the last that a scripted scenario emits.

    Ids, times and indexes depend on the whole replica, so they are replaced with fixed values.
    """
    harness = make_harness_with_bodies(
        ("WAZAA#29", "- [ ] Network protocols (FLUENCE#20)\n\nCoordinates FLUENCE#20"),
        ("WAZAA#30", "Depends-On: FLUENCE#20"),
    )
    close_issue(harness, "FLUENCE#20")
    harness.edit_body("anna", "WAZAA#30", "")
    for command in ("docs --link-theory", "approve"):
        harness.comment("anna", "WAZAA#29", f"/ecos {command}")
        harness.wait(60_000)
    offer = OfferSet(harness.get_item_id("WAZAA#31"), Offer("@tom", Instant(1_900_000_000_000)))
    harness.propose(Received(StaffingChanged((offer,))), "call:offer")
    harness.wait(60_000)
    for by, where, text in (
        ("tom", "WAZAA#31", "/ecos claim"),
        ("anna", "WAZAA#31", "Depends on Extension#1"),
        ("tom", "WAZAA#30", "/ecos link #31 as closes"),
        ("anna", "WAZAA#30", "Looks good."),
        ("tom", "WAZAA#29", "/ecos session create\n/ecos session close"),
    ):
        harness.comment(by, where, text)
        harness.wait(60_000)
    harness.edit_body("anna", "WAZAA#31", "Another text")
    other = harness.create_issue("anna", "WAZAA", "Another chore")
    harness.comment("anna", other, "/ecos claim")
    harness.wait(60_000)
    for item, claim in sorted(CLAIMS.of(harness.state).items()):
        paths = ClaimPaths(claim.token, harness.state.items[item].title, (digest_path(["src"]),))
        harness.propose(Received(PathsReported(item, paths)), f"call:paths-{item.number}")
        harness.wait(60_000)
    events = (*_events_of_an_ended_plan(), *_events_of_a_repair(), *parse_events(request_events(harness)))
    last = {event.type: event for event in events}
    return [
        replace(event, id=f"{n:024}", time=Instant(1_772_442_000_250), sequence=f"{n:012}-000000")
        for n, event in enumerate((last[name] for name in list_event_types()), 1)
    ]


def _events_of_an_ended_plan() -> list[FeedEvent]:
    harness = make_harness_with_bodies(("WAZAA#29", "- [ ] Network protocols (FLUENCE#20)"))
    for command in ("docs --link-theory", "reject"):
        harness.comment("anna", "WAZAA#29", f"/ecos {command}")
        harness.wait(60_000)
    close_issue(harness, "WAZAA#29")
    return [*parse_events(request_events(harness))]


def _events_of_a_repair() -> list[FeedEvent]:
    shift = RepairHarness()
    shift.deliver()
    shift.fail()
    shift.call("ada", Ask(ISSUE, "Is the test wrong?", shift.next()["token"]))
    shift.comment_and_settle("anna", ISSUE, "Yes")
    return [*parse_events(request_events(shift))]


def read_golden_lines(name: str) -> list[bytes]:
    path = GOLDEN / f"{name}.jsonl"
    if os.environ.get("REWRITE"):
        path.write_bytes(b"".join(FORMATS[name].encode(event) + b"\n" for event in build_example_events()))
    return path.read_bytes().splitlines()


@pytest.mark.slow
@pytest.mark.parametrize(("source", "target"), [*product(FORMATS, FORMATS)])
def test_events_convert_between_every_pair_of_formats_as_in_the_golden_files(source: str, target: str) -> None:
    events = [*map(FORMATS[source].decode, read_golden_lines(source))]

    assert events == build_example_events()
    assert [*map(FORMATS[target].encode, events)] == read_golden_lines(target)


def test_repository_dispatch_webhook_is_parsed_into_the_original_event() -> None:
    for line, event in zip(read_golden_lines("github"), build_example_events(), strict=True):
        request = json.loads(line)
        webhook = {"action": request["event_type"], "client_payload": request["client_payload"]}
        assert FORMATS["github"].decode(json.dumps(webhook | {"branch": "main"})) == event


def test_events_survive_a_round_trip_through_the_cloudevents_library() -> None:
    for line, event in zip(read_golden_lines("cloudevents"), build_example_events(), strict=True):
        assert CLOUD_EVENTS.decode(JSONFormat().write(JSONFormat().read(CloudEvent, line))) == event


@given(st.sampled_from([*FORMATS]), st.text(), st.integers(0, 2**42))
def test_event_with_arbitrary_text_serializes_to_a_single_line_and_round_trips(
    name: str, text: str, time: Instant
) -> None:
    event = replace(build_example_events()[0], data={"by": text}, time=time, sequence=None)
    (line,) = FORMATS[name].encode(event).splitlines()

    assert FORMATS[name].decode(line) == event


@pytest.mark.parametrize("name", FORMATS)
def test_every_event_format_rejects_malformed_input(name: str) -> None:
    line = read_golden_lines(name)[0]
    changes = ((b"ecos.", b"com."), (b"250Z", b"250"), (b'"item"', b'"x"'), (b'"1.0"', b'"0.3"'))
    for wrong in (b"", b"\xff", b"[]", b"[" * 99_999, *(line.replace(*replacement) for replacement in changes)):
        with pytest.raises(UserMistake, match="no event of ecos"):
            FORMATS[name].decode(wrong)
