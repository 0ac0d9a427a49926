"""Tests that GitHub's recorded webhook payloads, and fuzzed versions of them, never cause a crash.

Each payload is translated, ignored or rejected as malformed.
"""

import asyncio
import gzip
import json
from collections import Counter
from copy import deepcopy
from pathlib import Path
from random import Random
from typing import Any

import httpx2
import pytest
from hypothesis import given
from hypothesis import strategies as st

from bot.basics.vocabulary import DeliveryId, Index, Instant, Term, Visibility
from bot.record import codec
from bot.record.entry import Entry
from bot.record.payload import Received
from bot.webhooks.translate import EVENTS, Malformed, Texts, TranslatedDelivery, translate
from tests.webhooks.deliveries import build_signed_headers
from tests.webhooks.endpoints import EndpointHarness
from tests.webhooks.serving import serve_app

pytestmark = pytest.mark.slow

Recording = tuple[str, dict[str, Any]]


class Recordings(list[Recording]):
    def __repr__(self) -> str:
        return f"{len(self)} recordings"  # a failing test names its seed, not four megabytes


JUNK: tuple[Any, ...] = (
    *(None, True, False, 0, -1, 1, 1.5, 2**63 - 1, 2**63, 10**400, float("nan"), float("inf")),
    *("", "public", "\ud800", "\x00", "a/b/c", "x" * 70_000),
    *("0001-01-01T00:00:00+14:00", "9999-12-31T23:59:59-14:00", "2026-01-02T03:04:05"),
    *([], [[]], {}, {"id": 1}, [None], [{"id": "x"}], {"": {"": {}}}),
)

PARSED_FIELDS = {
    *("action", "archived", "body", "changes", "comment", "created_at"),
    *("enterprise", "full_name", "id", "installation", "issue", "login"),
    *("name", "number", "owner", "private", "pull_request", "repositories"),
    *("repository", "sender", "state", "title", "type", "updated_at"),
    *("user", "visibility"),
}
"""The fields that ecos reads. Half of the mutations are aimed at them."""


@pytest.fixture(scope="module")
def recordings(conformance_data: Path) -> Recordings:
    events = json.loads(gzip.decompress((conformance_data / "webhook-examples.json.gz").read_bytes()))
    return Recordings((event["name"], example) for event in events for example in event["examples"])


def encode_json(document: Any) -> bytes:
    return json.dumps(document).encode()


def try_translate(event: str, body: bytes) -> TranslatedDelivery | None:
    """Translate a webhook body, or return None if it is ignored or malformed. Any error but ``Malformed``
    propagates.
    """
    try:
        found = translate(event, DeliveryId("guid"), body, Texts(lambda: bytes(16)))
    except Malformed:
        return None
    return found if isinstance(found, TranslatedDelivery) else None


def round_trip_through_log(translated: TranslatedDelivery) -> Any:
    """Encode the translated webhook as a log entry, and return what decoding that entry gives."""
    proposal = codec.encode_as_proposal(Received(translated.inbound), "42:guid", translated.texts)
    entry = Entry(Index(1), Term(1), proposal.kind, proposal.key, proposal.payload, Instant(0))
    received = codec.decode(entry)
    assert isinstance(received, Received)
    return received.inbound


def test_recorded_webhooks_of_subscribed_events_translate_to_the_expected_types(recordings: Recordings) -> None:
    ours = [(event, example) for event, example in recordings if event in EVENTS]
    translated = [try_translate(event, encode_json(example)) for event, example in ours]

    assert len(recordings) == 329
    assert len(ours) == 135
    assert translated.count(None) == 21, (
        "reviews without words of their own, checks that nobody asked for, pushes and runs that change nothing"
    )
    assert Counter(type(t.inbound).__name__ for t in translated if t) == {
        "CommentWritten": 11,
        "CommentDeleted": 3,
        "ItemWritten": 56,
        "ItemDeleted": 1,
        "ItemTransferred": 1,
        "RepositoryChanged": 13,
        "InstallationChanged": 10,
        "CheckRerunOrActionRequested": 5,
        "MergeGroupChanged": 2,
        "CiRunEnded": 9,
        "ReviewDismissed": 1,
        "CommitsPushed": 2,
    }


def test_recorded_webhooks_of_unsubscribed_events_are_ignored(recordings: Recordings) -> None:
    for event, example in recordings:
        if event not in EVENTS:
            assert not isinstance(
                translate(event, DeliveryId("guid"), encode_json(example), Texts(lambda: bytes(16))), TranslatedDelivery
            )


def test_translated_webhooks_round_trip_through_the_log_codec(recordings: Recordings) -> None:
    for event, example in recordings:
        if translated := try_translate(event, encode_json(example)):
            assert round_trip_through_log(translated) == translated.inbound


def test_private_repository_in_a_recorded_webhook_is_never_parsed_as_public(recordings: Recordings) -> None:
    seen = 0
    for event, example in recordings:
        translated = try_translate(event, encode_json(example))
        private = example.get("repository", {}).get("private") or (
            example.get("repository", {}).get("visibility") == "private"
        )
        if translated and private:
            seen += 1
            source: Any = translated.inbound
            assert source.source.repository.visibility is not Visibility.PUBLIC
    assert seen == 5


def test_user_text_from_webhooks_is_not_stored_in_log_payloads(recordings: Recordings) -> None:
    for event, example in recordings:
        translated = try_translate(event, encode_json(example))
        for text in translated.texts if translated else ():
            proposal = codec.encode_as_proposal(Received(translated.inbound), "k") if translated else None
            if proposal and len(text.content) > 20:
                assert text.content.encode() not in proposal.payload


def paths(document: Any, path: tuple[Any, ...] = ()) -> list[tuple[Any, ...]]:
    """Return the path of every value that is nested in ``document``."""
    match document:
        case dict():
            children = list(document.items())
        case list():
            children = list(enumerate(document))
        case _:
            return []
    found = []
    for key, child in children:
        found += [(*path, key), *paths(child, (*path, key))]
    return found


def mutate_payload(example: dict[str, Any], dice: Random) -> bytes:
    """Return ``example`` as JSON after a few random mutations.

    Parts are dropped, replaced, swapped or nested. Then the bytes may be truncated or corrupted.
    """
    document = json.loads(encode_json(example))
    for _ in range(dice.randint(1, 4)):
        if not document:
            break
        places = paths(document)
        read = [path for path in places if PARSED_FIELDS.issuperset(path)]
        *where, key = dice.choice(read if read and dice.random() < 0.5 else places)
        place = document
        for step in where:
            place = place[step]
        match dice.randint(0, 4):
            case 0:
                del place[key]
            case 1 | 2:
                place[key] = deepcopy(dice.choice(JUNK))
            case 3:
                place[key] = {"nested": place[key]}
            case _:
                place[key] = deepcopy(document.get(dice.choice(list(document))))
    body = bytearray(encode_json(document))
    match dice.randint(0, 7):
        case 0:
            body = body[: dice.randrange(len(body))]
        case 1:
            body[dice.randrange(len(body))] = dice.randrange(256)
        case 2:
            body[-1:] = b',"action":"created","action":"edited","issue":{},"sender":null}'
        case 3:
            body[-1:] = b',"deep":' + b'{"a":[' * 5_000 + b"]}" * 5_000 + b"}"
        case _:
            pass
    return bytes(body)


@pytest.mark.long
@given(st.integers(0, 2**64))
def test_fuzzed_webhook_payloads_never_crash_the_translator(recordings: Recordings, seed: int) -> None:
    dice = Random(seed)
    ours = [recording for recording in recordings if recording[0] in EVENTS]
    for _ in range(40):
        event, example = dice.choice(ours)
        translated = try_translate(event, mutate_payload(example, dice))
        if translated:
            assert round_trip_through_log(translated) == translated.inbound


@given(st.sampled_from(sorted(EVENTS)), st.binary() | st.text().map(str.encode))
def test_random_bytes_as_webhook_body_are_rejected_without_a_crash(event: str, body: bytes) -> None:
    assert try_translate(event, body) is None


def test_webhook_endpoint_returns_202_or_204_for_every_recorded_payload(recordings: Recordings) -> None:
    house = EndpointHarness()
    with serve_app(house.build_router()) as url, httpx2.Client(base_url=url) as client:
        answers = Counter(
            client.post("/webhooks", content=body, headers=build_signed_headers(body, event)).status_code
            for event, body in ((event, encode_json(example)) for event, example in recordings)
        )

    assert answers == {202: 114, 204: 215}
    assert len(house.committed) == 114


@given(st.integers(0, 2**64))
def test_signed_fuzzed_payload_never_causes_a_server_error_at_the_webhook_endpoint(
    recordings: Recordings, seed: int
) -> None:
    dice = Random(seed)
    house = EndpointHarness()
    endpoint = house.endpoint()

    async def deliver(event: str, body: bytes) -> int:
        sent: list[Any] = []
        parts = [body[i : i + 5_000] for i in range(0, len(body), 5_000)] or [b""]

        async def receive() -> Any:
            return {"type": "http.request", "body": parts.pop(0), "more_body": bool(parts)}

        async def send(message: Any) -> None:
            sent.append(message)

        raw = [(name.encode(), value.encode()) for name, value in build_signed_headers(body, event).items()]
        await endpoint({"type": "http", "method": "POST", "headers": raw}, receive, send)
        status: int = sent[0]["status"]
        return status

    for _ in range(10):
        event, example = dice.choice(recordings)
        assert asyncio.run(deliver(event, mutate_payload(example, dice))) in {202, 204, 400}
