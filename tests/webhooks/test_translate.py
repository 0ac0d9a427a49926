"""Tests of translating GitHub's webhook payloads into the inbound events of ecos."""

from calendar import timegm
from copy import replace
from typing import Any

import pytest
from hypothesis import given
from hypothesis import strategies as st

from bot.basics.vocabulary import (
    CommentId,
    DeliveryId,
    InstallationId,
    Instant,
    IssueId,
    ItemKind,
    ItemState,
    Relation,
    RepoId,
    RepoName,
    UserId,
    Visibility,
)
from bot.record.comment import CommentKind, make_comment_id
from bot.record.inbound import (
    Actor,
    CommentDeleted,
    CommentSnapshot,
    CommentWritten,
    InstallationChange,
    InstallationChanged,
    ItemChange,
    ItemDeleted,
    ItemSnapshot,
    ItemTransferred,
    ItemWritten,
    RelationChanged,
    RepositoryChange,
    RepositoryChanged,
    RepositorySnapshot,
    Source,
)
from bot.record.link import Link
from bot.record.text import make_salted_text
from bot.text.section import set_section
from bot.webhooks.translate import IgnoredDelivery, Malformed, TranslatedDelivery
from tests.webhooks.deliveries import (
    COMMENT,
    GUID,
    HELPER_BOT,
    INSTALLATION,
    ISSUE,
    LISTED_REPOSITORY,
    PULL_REQUEST,
    REPOSITORY,
    build_payload,
)
from tests.webhooks.harness import translate_to_inbound, translate_webhook

MAYA = Actor(UserId(7), "maya")
WAZAA = RepositorySnapshot(RepoId(100), RepoName("Stephane", "WAZAA"), UserId(1), Visibility.PUBLIC)
SOURCE = Source(DeliveryId(GUID), InstallationId(9), WAZAA, MAYA)


def nth(ordinal: int, content: str) -> Any:
    """The id of ``content`` when it was the ``ordinal``-th text to be salted."""
    return make_salted_text(content, ordinal.to_bytes(16)).id


def plan(**changed: Any) -> ItemSnapshot:
    fields: dict[str, Any] = {
        "id": IssueId(RepoId(100), 29),
        "kind": ItemKind.ISSUE,
        "state": ItemState.OPEN,
        "title": nth(0, "The plan"),
        "body": nth(1, "Depends-On: FLUENCE#20"),
        "author": MAYA,
        "created_at": Instant(1767323045000),
        "updated_at": Instant(1767323046000),
    }
    return ItemSnapshot(**(fields | changed))


@pytest.mark.parametrize(("action", "edited"), [("created", False), ("edited", True)])
def test_comment_webhook_yields_event_with_text_ids_and_separate_texts(action: str, edited: bool) -> None:
    translated = translate_webhook("issue_comment", build_payload(action, issue=ISSUE, comment=COMMENT))

    assert isinstance(translated, TranslatedDelivery)
    assert translated.inbound == CommentWritten(
        SOURCE,
        plan(),
        CommentSnapshot(CommentId(555), MAYA, nth(2, "/ecos help"), Instant(1767323047000), Instant(1767323048000)),
        edited,
    )
    assert [text.content for text in translated.texts] == ["The plan", "Depends-On: FLUENCE#20", "/ecos help"]


def test_deleted_comment_event_carries_comment_id_without_text() -> None:
    document = build_payload("deleted", issue=ISSUE, comment=COMMENT)

    assert translate_to_inbound("issue_comment", document) == CommentDeleted(SOURCE, plan(), CommentId(555))


REVIEW = {"id": 555, "body": "/ecos help", "user": COMMENT["user"], "submitted_at": COMMENT["created_at"]}


def test_reviews_and_review_comments_become_comments_with_kind_specific_ids() -> None:
    parts = {"pull_request": PULL_REQUEST, "comment": COMMENT, "review": REVIEW}
    told = {
        kind: translate_to_inbound(event, build_payload(action, **parts))
        for kind, event, action in (
            (CommentKind.REVIEW, "pull_request_review", "submitted"),
            (CommentKind.REVIEW_COMMENT, "pull_request_review_comment", "created"),
        )
    }
    gone = translate_to_inbound("pull_request_review_comment", build_payload("deleted", **parts))

    item = plan(id=IssueId(RepoId(100), 30), kind=ItemKind.PULL_REQUEST)
    for kind, written in told.items():
        assert (written.item, written.edited, written.comment.author) == (item, False, MAYA)
        assert written.comment.id == make_comment_id(kind, 555)
        assert written.comment.body == nth(2, "/ecos help")
    assert gone == CommentDeleted(SOURCE, item, make_comment_id(CommentKind.REVIEW_COMMENT, 555))


def test_edited_review_event_carries_previous_text_and_update_time() -> None:
    document = build_payload("edited", pull_request=PULL_REQUEST, review=REVIEW, changes={"body": {"from": "Fine"}})
    edited = translate_to_inbound("pull_request_review", document)
    assert (edited.edited, edited.replaced) == (True, nth(3, "Fine"))
    assert edited.comment.updated_at == edited.item.updated_at, "GitHub told no other time"

    document["review"] = REVIEW | {"updated_at": COMMENT["updated_at"]}
    told = translate_to_inbound("pull_request_review", document).comment
    assert told.updated_at == Instant(1767323048000)


@pytest.mark.parametrize(("action", "body"), [("submitted", None), ("submitted", "")])
def test_submitted_review_with_empty_body_is_ignored(action: str, body: str | None) -> None:
    document = build_payload(action, pull_request=PULL_REQUEST, review=REVIEW | {"body": body})

    assert isinstance(translate_webhook("pull_request_review", document), IgnoredDelivery)


def test_dismissed_review_becomes_dismissal_event_instead_of_comment() -> None:
    review = REVIEW | {"body": "/ecos help"}
    document = build_payload("dismissed", pull_request=PULL_REQUEST, review=review)

    assert type(translate_to_inbound("pull_request_review", document)).__name__ == "ReviewDismissed"


@pytest.mark.parametrize(
    ("action", "change"),
    [
        ("opened", ItemChange.OPENED),
        ("edited", ItemChange.EDITED),
        ("closed", ItemChange.CLOSED),
        ("reopened", ItemChange.REOPENED),
        ("labeled", ItemChange.OTHER),
        ("an action of tomorrow", ItemChange.OTHER),
    ],
)
def test_known_and_unknown_issue_and_pull_request_actions_yield_current_snapshot(
    action: str, change: ItemChange
) -> None:
    pull_request = plan(id=IssueId(RepoId(100), 30), kind=ItemKind.PULL_REQUEST)

    assert translate_to_inbound("issues", build_payload(action, issue=ISSUE)) == ItemWritten(
        SOURCE, plan(), change, rewritten=False
    )
    assert translate_to_inbound("pull_request", build_payload(action, pull_request=PULL_REQUEST)) == ItemWritten(
        SOURCE, pull_request, change, rewritten=False
    )


@pytest.mark.parametrize(
    ("changes", "rewritten"),
    [
        ({"title": {"from": "Plan"}}, False),
        ({"body": {"from": ""}}, True),
        ({"title": {"from": "Plan"}, "body": {"from": "Old"}}, True),
    ],
)
def test_edit_event_reports_whether_body_changed(changes: dict[str, Any], rewritten: bool) -> None:
    issue = build_payload("edited", issue=ISSUE, changes=changes)
    pull_request = build_payload("edited", pull_request=PULL_REQUEST, changes=changes)

    assert translate_to_inbound("issues", issue).rewritten is rewritten
    assert translate_to_inbound("pull_request", pull_request).rewritten is rewritten


SECTIONED = set_section("Old words", "link-theory", "Depends on WAZAA#1")


def test_bot_maintained_section_is_stripped_from_issue_body() -> None:
    issue = build_payload("opened", issue=ISSUE | {"body": SECTIONED})
    told = translate_webhook("issues", issue)

    assert isinstance(told, TranslatedDelivery)
    assert "Old words" in [text.content for text in told.texts]
    assert not [text for text in told.texts if "WAZAA#1" in text.content]
    alone = build_payload("opened", issue=ISSUE | {"body": set_section(None, "link-theory", "x")})
    assert translate_to_inbound("issues", alone).item.body is None


@pytest.mark.parametrize(("before", "kept"), [(SECTIONED, "Old words"), ("", ""), (None, ""), ("a\r\n", "a\r\n")])
@pytest.mark.parametrize("sender", ["Bot", "User"])
def test_previous_issue_body_is_stored_only_for_edits_by_bots(before: str | None, kept: str, sender: str) -> None:
    changed = build_payload("edited", issue=ISSUE, changes={"body": {"from": before}})
    changed["sender"] = changed["sender"] | {"type": sender}
    told = translate_webhook("issues", changed)

    assert isinstance(told, TranslatedDelivery)
    assert isinstance(told.inbound, ItemWritten)
    replaced = [text.content for text in told.texts if text.id == told.inbound.replaced]
    assert replaced == ([kept] if sender == "Bot" else [])


@pytest.mark.parametrize(
    ("fields", "state"),
    [
        ({}, ItemState.OPEN),
        ({"state": "closed", "closed_at": "2026-01-02T03:04:05Z"}, ItemState.CLOSED),
        ({"state": None}, ItemState.OPEN),
        ({"state": None, "closed_at": "2026-01-02T03:04:05Z"}, ItemState.CLOSED),
        ({"state": "closed", "merged_at": "2026-01-02T03:04:05Z"}, ItemState.MERGED),
    ],
)
def test_pull_request_payload_maps_to_open_closed_or_merged_state(fields: dict[str, Any], state: ItemState) -> None:
    document = build_payload("closed", pull_request=PULL_REQUEST | fields)

    assert translate_to_inbound("pull_request", document).item.state is state


def test_issue_payload_with_pull_request_key_is_recognized_as_pull_request() -> None:
    issue = ISSUE | {"state": "closed", "pull_request": {"merged_at": "2026-01-02T03:04:05Z"}}
    item = translate_to_inbound("issue_comment", build_payload("created", issue=issue, comment=COMMENT)).item

    assert (item.kind, item.state) == (ItemKind.PULL_REQUEST, ItemState.MERGED)


@pytest.mark.parametrize("body", [None, ""])
def test_empty_issue_or_comment_body_becomes_none(body: str | None) -> None:
    empty = {"body": body}
    written = translate_to_inbound(
        "issue_comment", build_payload("created", issue=ISSUE | empty, comment=COMMENT | empty)
    )

    assert (written.item.body, written.comment.body) == (None, None)


def test_deleted_issue_event_carries_no_texts() -> None:
    translated = translate_webhook("issues", build_payload("deleted", issue=ISSUE))

    assert isinstance(translated, TranslatedDelivery)
    assert translated.inbound == ItemDeleted(SOURCE, IssueId(RepoId(100), 29))
    assert translated.texts == ()


def test_transferred_issue_event_carries_new_issue_and_repository() -> None:
    changes = {"new_issue": ISSUE | {"number": 3}, "new_repository": REPOSITORY | {"id": 200}}
    there = RepositorySnapshot(RepoId(200), WAZAA.name, WAZAA.owner, WAZAA.visibility)

    assert translate_to_inbound("issues", build_payload("transferred", issue=ISSUE, changes=changes)) == (
        ItemTransferred(SOURCE, IssueId(RepoId(100), 29), plan(id=IssueId(RepoId(200), 3)), there)
    )


def test_transfer_without_destination_still_yields_transfer_event() -> None:
    assert translate_to_inbound("issues", build_payload("transferred", issue=ISSUE)) == ItemTransferred(
        SOURCE, IssueId(RepoId(100), 29), None, None
    )


@pytest.mark.parametrize(
    ("action", "change"),
    [
        ("created", RepositoryChange.CREATED),
        ("deleted", RepositoryChange.DELETED),
        *(
            (action, RepositoryChange.CHANGED)
            for action in (
                *("renamed", "transferred", "edited"),
                *("privatized", "publicized", "archived", "unarchived"),
            )
        ),
    ],
)
def test_repository_actions_map_to_created_deleted_or_changed(action: str, change: RepositoryChange) -> None:
    assert translate_to_inbound("repository", build_payload(action)) == RepositoryChanged(SOURCE, change)


@pytest.mark.parametrize(
    ("visibility", "private", "seen"),
    [
        ("public", False, Visibility.PUBLIC),
        ("public", None, Visibility.PUBLIC),
        (None, False, Visibility.PUBLIC),
        ("internal", True, Visibility.INTERNAL),
        ("internal", False, Visibility.INTERNAL),
        ("public", True, Visibility.PRIVATE),
        ("private", False, Visibility.PRIVATE),
        ("private", True, Visibility.PRIVATE),
        ("a word of tomorrow", False, Visibility.PRIVATE),
        (None, True, Visibility.PRIVATE),
        (None, None, Visibility.PRIVATE),
    ],
)
def test_conflicting_or_unknown_repository_visibility_resolves_to_non_public(
    visibility: str | None, private: bool | None, seen: Visibility
) -> None:
    repository = REPOSITORY | {"visibility": visibility, "private": private}
    source = translate_to_inbound("repository", build_payload("edited", repository=repository)).source

    assert source.repository.visibility is seen


def test_event_source_records_enterprise_archived_flag_and_bot_sender() -> None:
    document = build_payload(
        "edited",
        repository=REPOSITORY | {"archived": True},
        enterprise={"id": 77},
        sender=HELPER_BOT,
        installation=None,
    )
    source = translate_to_inbound("repository", document).source

    assert (source.repository.enterprise, source.repository.archived) == (77, True)
    assert source.sender == Actor(UserId(8), "helper[bot]", bot=True)
    assert source.installation is None


def test_null_author_and_sender_become_empty_placeholder_user() -> None:
    document = build_payload("opened", issue=ISSUE | {"user": None}, sender=None)
    written = translate_to_inbound("issues", document)

    assert written.item.author == written.source.sender == Actor(UserId(0), "")


def installation(action: str, **parts: Any) -> dict[str, Any]:
    return {"action": action, "installation": INSTALLATION, "sender": {"id": 7, "login": "maya"}} | parts


def installation_changed(change: InstallationChange, **lists: Any) -> InstallationChanged:
    return InstallationChanged(
        Source(DeliveryId(GUID), InstallationId(9), None, MAYA),
        InstallationId(9),
        Actor(UserId(1), "Stephane"),
        change,
        **lists,
    )


@pytest.mark.parametrize(
    ("action", "change"),
    [
        ("created", InstallationChange.CREATED),
        ("suspend", InstallationChange.CHANGED),
        ("unsuspend", InstallationChange.CHANGED),
        ("new_permissions_accepted", InstallationChange.CHANGED),
    ],
)
def test_installation_event_lists_its_repositories_as_added(action: str, change: InstallationChange) -> None:
    document = installation(action, repositories=[LISTED_REPOSITORY])

    assert translate_to_inbound("installation", document) == installation_changed(change, added=(WAZAA,))


@pytest.mark.parametrize(
    ("action", "at", "suspended_at"),
    [
        ("suspend", "2021-04-28T22:32:50.000-04:00", "2021-04-29T02:32:50Z"),
        ("unsuspend", "2021-04-29T02:32:50Z", None),
        ("suspend", 1_619_663_570, 1_619_663_570),
    ],
)
def test_installation_event_carries_suspension_flag_and_update_time(
    action: str, at: object, suspended_at: object
) -> None:
    document = installation(action)
    times = {"updated_at": at, "suspended_at": suspended_at}
    document["installation"] = document["installation"] | times
    found = translate_to_inbound("installation", document)

    assert found == replace(
        installation_changed(InstallationChange.CHANGED),
        suspended=suspended_at is not None,
        at=Instant(1_619_663_570_000),
    )


def test_deleted_installation_event_lists_its_repositories_as_removed() -> None:
    document = installation("deleted", repositories=[LISTED_REPOSITORY])

    assert translate_to_inbound("installation", document) == installation_changed(
        InstallationChange.DELETED, removed=(RepoId(100),)
    )


@pytest.mark.parametrize("action", ["added", "removed"])
def test_installation_repositories_event_lists_added_and_removed_repositories(action: str) -> None:
    document = installation(
        action, repositories_added=[LISTED_REPOSITORY], repositories_removed=[LISTED_REPOSITORY | {"id": 200}]
    )

    assert translate_to_inbound("installation_repositories", document) == installation_changed(
        InstallationChange.REPOSITORIES, added=(WAZAA,), removed=(RepoId(200),)
    )


@pytest.mark.parametrize("private", [True, None])
def test_repository_in_installation_event_defaults_to_private(private: bool | None) -> None:
    document = installation("created", repositories=[LISTED_REPOSITORY | {"private": private}])

    assert translate_to_inbound("installation", document).added[0].visibility is Visibility.PRIVATE


@pytest.mark.parametrize(
    ("event", "action"),
    [
        ("ping", None),
        ("watch", None),
        ("no such event", "created"),
        ("issue_comment", "pinned"),
        ("repository", None),
        ("installation", "an action of tomorrow"),
    ],
)
def test_unsupported_event_or_action_is_ignored_regardless_of_payload(event: str, action: str | None) -> None:
    assert isinstance(translate_webhook(event, {"action": action, "issue": 5}), IgnoredDelivery)
    assert isinstance(
        translate_webhook(event, build_payload(action or "", issue=ISSUE, comment=COMMENT) | INSTALLATION),
        IgnoredDelivery,
    )


@pytest.mark.parametrize("event", ["issues", "status"])
@pytest.mark.parametrize(
    "body",
    [
        b"",
        b"null",
        b"[]",
        b"{",
        b'{"action": 5}',
        b'{"action": "\\ud800"}',
        b'{"action": "\xff"}',
        b'{"action": NaN}',
        b"\xef\xbb\xbf{}",
        b'{"x":' + b"[" * 100_000,
    ],
)
def test_body_that_is_not_a_valid_json_payload_is_rejected_as_malformed(event: str, body: bytes) -> None:
    with pytest.raises(Malformed):
        translate_webhook(event, body)


@pytest.mark.parametrize(
    "issue",
    [
        None,
        {},
        ISSUE | {"number": 0},
        ISSUE | {"number": -1},
        ISSUE | {"number": 2**63},
        ISSUE | {"number": 1.5},
        ISSUE | {"number": True},
        ISSUE | {"number": "29"},
        ISSUE | {"title": None},
        ISSUE | {"updated_at": "yesterday"},
        ISSUE | {"updated_at": 1767323046},
        ISSUE | {"user": "maya"},
    ],
)
def test_issue_with_missing_or_invalid_fields_is_rejected_as_malformed(issue: Any) -> None:
    with pytest.raises(Malformed):
        translate_webhook("issues", build_payload("opened", issue=issue))


@pytest.mark.parametrize("full_name", ["", "WAZAA", "/WAZAA", "Stephane/"])
def test_repository_full_name_without_owner_or_name_is_rejected_as_malformed(full_name: str) -> None:
    with pytest.raises(Malformed):
        translate_webhook(
            "installation", installation("created", repositories=[LISTED_REPOSITORY | {"full_name": full_name}])
        )


def test_malformed_payload_error_names_field_without_echoing_its_value() -> None:
    with pytest.raises(Malformed) as refusal:
        translate_webhook("issues", build_payload("opened", issue=ISSUE | {"number": "SENT BY A STRANGER"}))

    assert "STRANGER" not in str(refusal.value)
    assert "issue.number" in str(refusal.value)


@given(st.datetimes(timezones=st.timezones()))
def test_timestamps_are_converted_to_whole_epoch_milliseconds(moment: Any) -> None:
    issue = ISSUE | {"updated_at": moment.isoformat()}
    try:
        item = translate_to_inbound("issues", build_payload("edited", issue=issue)).item
    except Malformed:
        return  # offsets of seconds, as clocks had before 1900, are no RFC 3339

    seconds = timegm(moment.utctimetuple())
    assert item.updated_at == seconds * 1000 + moment.microsecond // 1000


@pytest.mark.parametrize("at", ["0001-01-01T00:00:00+14:00", "9999-12-31T23:59:59-14:00"])
def test_timestamps_in_years_1_and_9999_are_accepted(at: str) -> None:
    assert translate_to_inbound("issues", build_payload("edited", issue=ISSUE | {"updated_at": at}))


ELSEWHERE = REPOSITORY | {"id": 200, "name": "FLUENCE"}
BUG = ISSUE | {"number": 20, "title": "A bug", "updated_at": "2026-01-02T03:04:09Z"}
RELATIONS = {
    ("sub_issues", "sub_issue"): ("parent_issue", "sub_issue", True),
    ("sub_issues", "parent_issue"): ("sub_issue", "parent_issue", False),
    ("issue_dependencies", "blocked_by"): ("blocked_issue", "blocking_issue", False),
    ("issue_dependencies", "blocking"): ("blocking_issue", "blocked_issue", True),
}
"""Event and stem of the action → the end that is here, the one elsewhere, and whether that one says it."""


@pytest.mark.parametrize("verb", ["added", "removed"])
@pytest.mark.parametrize(("event", "stem"), RELATIONS)
def test_sub_issue_and_dependency_webhooks_from_either_end_yield_correctly_directed_link(
    event: str, stem: str, verb: str
) -> None:
    here, there, inverse = RELATIONS[event, stem]
    ends = {here: ISSUE, there: BUG, f"{there}_repo": ELSEWHERE}
    told = translate_to_inbound(event, build_payload(f"{stem}_{verb}", **ends))

    home, away = IssueId(RepoId(100), 29), IssueId(RepoId(200), 20)
    source, target = (away, home) if inverse else (home, away)
    relation = Relation.PART_OF if event == "sub_issues" else Relation.DEPENDS_ON
    assert isinstance(told, RelationChanged)
    assert (told.source, told.link) == (SOURCE, Link(source, relation, target))
    assert told.present is (verb == "added")
    assert told.other.id == 200
    assert [end.id for end in told.ends] == [source, target]
    assert [end.body for end in told.ends] == [None, None], "a body is read when its own news comes"


@pytest.mark.parametrize(("event", "stem"), RELATIONS)
def test_sub_issue_or_dependency_webhook_without_other_issue_is_ignored(event: str, stem: str) -> None:
    here, _, _ = RELATIONS[event, stem]

    assert isinstance(translate_webhook(event, build_payload(f"{stem}_added", **{here: ISSUE})), IgnoredDelivery)


def test_sub_issue_webhook_without_second_repository_defaults_to_same_repository() -> None:
    told = translate_to_inbound("sub_issues", build_payload("sub_issue_added", parent_issue=ISSUE, sub_issue=BUG))

    assert told.other == WAZAA
    assert told.link.source == IssueId(RepoId(100), 20)
