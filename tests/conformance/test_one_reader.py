"""Tests that a recorded object gives the same snapshot whether it arrives in a webhook or in a REST response."""

import gzip
import json
from collections import Counter
from itertools import product
from pathlib import Path
from typing import Any

import pytest

from bot.basics.record import replace
from bot.basics.vocabulary import DeliveryId, TextId, Visibility
from bot.github import listing, reader
from bot.github.objects import NOBODY
from bot.github.port import GitHubAnswer
from bot.record.inbound import CommentWritten, ItemWritten
from bot.record.snapshots import GHOST, Actor
from bot.webhooks.translate import Texts, TranslatedDelivery, translate
from tests.webhooks.deliveries import ISSUE, REPOSITORY

pytestmark = pytest.mark.slow

Json = dict[str, Any]
SAMPLE_INTERVAL = 10
"""Every tenth real item and comment is compared, and so are all that were written by deleted accounts."""


def ok(body: object) -> GitHubAnswer:
    return GitHubAnswer(200, body=body)


def as_in_rest(author: Actor) -> Actor:
    return GHOST if author == NOBODY else author


def compare(event: str, payload: Json) -> Counter[str]:
    """Parse the objects in ``payload`` as a webhook and as REST responses, assert that they agree, and count
    them by kind.
    """
    texts = Texts(lambda: bytes(16), is_agent=lambda bot, repo: True)
    translated = translate(event, DeliveryId("guid"), json.dumps(payload).encode(), texts)
    assert isinstance(translated, TranslatedDelivery)
    written, compared = translated.inbound, Counter[str]()
    if not isinstance(written, ItemWritten | CommentWritten):
        return compared
    ids: dict[str | None, TextId] = {text.content: text.id for text in translated.texts}
    home = written.source.repository
    assert home is not None
    assert reader.read_repository(ok(payload["repository"])) == replace(home, enterprise=None)
    if "sender" in payload:
        assert reader.read_user(ok(payload["sender"])) == written.source.sender
    if "issue" in payload:
        item = reader.read_item(ok(payload["issue"]))
        assert item is not None
        snapshot = item.to_snapshot(home.id, ids[item.title], ids.get(item.body))
        assert snapshot == replace(written.item, author=as_in_rest(written.item.author))
        compared["items"] += 1
        if isinstance(written, ItemWritten) and written.marks is not None:
            assert item.marks == written.marks
            compared["with labels"] += bool(item.labels)
    if isinstance(written, CommentWritten):
        read = listing.read_comments if "issue" in payload else listing.read_review_comments
        (comment,), heard = read(ok([payload["comment"]])), written.comment
        assert (comment.id, comment.number) == (heard.id, written.item.id.number)
        assert (comment.author, ids.get(comment.body)) == (as_in_rest(heard.author), heard.body)
        assert (comment.created_at, comment.updated_at) == (heard.created_at, heard.updated_at)
        compared["comments"] += 1
        compared["by deleted accounts"] += comment.author == GHOST
    elif "pull_request" in payload:
        (head,) = listing.read_pull_heads(ok([payload["pull_request"]]))
        assert head.commit == written.head
        if "repo" in payload["pull_request"]["base"]:  # the real recordings leave it out
            assert head.branches == written.branches
            compared["branches"] += head.branches is not None
    return +compared


def test_recorded_webhook_objects_parse_the_same_as_rest_responses(conformance_data: Path) -> None:
    events = json.loads(gzip.decompress((conformance_data / "webhook-examples.json.gz").read_bytes()))
    compared = Counter[str]()
    for event in events:
        if event["name"] in (*("issues", "issue_comment"), *("pull_request", "pull_request_review_comment")):
            for example in event["examples"]:
                compared += compare(event["name"], example)

    assert set(compared) >= {"items", "with labels", "comments", "branches"}


def test_recorded_rest_objects_parse_the_same_as_webhook_payloads(conformance_data: Path) -> None:
    file = conformance_data.parent / "real" / "bitcoin-core.json.gz"
    if not file.exists():
        pytest.skip(f"{file} is missing")
    compared = Counter[str]()
    for recorded in json.loads(gzip.decompress(file.read_bytes())).values():
        home = {"action": "edited", "repository": recorded["repository"]}
        for event, key, listed in (("issues", "issue", "issues"), ("pull_request", "pull_request", "pulls")):
            for item in sample(recorded[listed]):
                compared += compare(event, home | {key: item})
        for event, key, listed, parents in (
            ("issue_comment", "issue", "comments", "issues"),
            ("pull_request_review_comment", "pull_request", "review_comments", "pulls"),
        ):
            items = {item["number"]: item for item in recorded[parents]}
            for comment in sample(recorded[listed]):
                item = items[reader.parse_item_number(comment[f"{key}_url"])]
                compared += compare(event, home | {key: item, "comment": comment})

    assert set(compared) >= {"items", "with labels", "comments", "by deleted accounts"}


def sample(listed: list[Json]) -> list[Json]:
    return [each for nth, each in enumerate(listed) if nth % SAMPLE_INTERVAL == 0 or not each.get("user")]


@pytest.mark.parametrize(
    ("visibility", "private"), list(product(["public", "private", "internal", "new", None], [True, False, None]))
)
def test_a_repository_is_public_only_if_no_field_says_otherwise(visibility: str | None, private: bool | None) -> None:
    repository = REPOSITORY | {"visibility": visibility, "private": private}
    issue = ISSUE | {"repository_url": "https://api.github.com/repos/Stephane/WAZAA"}

    assert compare("issues", {"action": "edited", "repository": repository, "issue": issue})
    snapshot = reader.read_repository(ok(repository))
    assert snapshot is not None
    public = (visibility, private) in {("public", False), ("public", None), (None, False)}
    assert (snapshot.visibility is Visibility.PUBLIC) == public
