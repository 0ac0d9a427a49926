from contextlib import suppress
from copy import replace
from datetime import datetime
from typing import Any

import pytest
from hypothesis import example, given
from hypothesis import strategies as st

from bot.basics.errors import Outage
from bot.basics.vocabulary import Instant, ItemKind, ItemState, Permission, RepoId, RepoName, UserId, Visibility
from bot.github import comment, reader
from bot.github.comment import read_comment_body
from bot.github.objects import FetchedItem, parse_shape, to_instant
from bot.github.port import Call, GitHubAnswer, NoAnswer, NoToken, Outcome
from bot.github.reader import (
    App,
    FetchedInstallation,
    build_app_call,
    build_installation_repositories_call,
    build_next_page_call,
    quote_path_segment,
    read_app,
    read_installation,
    read_installations,
    read_item,
    read_permission,
    read_repositories,
    read_repository,
    read_user,
)
from bot.record.comment import CommentKind
from bot.record.import_pages import RelationSummary
from bot.record.inbound import Actor, RepositorySnapshot
from bot.record.policy import RepositorySelection
from bot.record.snapshots import GHOST
from tests.github.reader_harness import CALLS, HERE, WAZAA

ANN = {"id": 5, "login": "ann", "type": "User"}
ISSUE: dict[str, Any] = {
    "number": 29,
    "state": "open",
    "title": "Plan",
    "body": "Depends on\r\nothers",
    "user": ANN,
    "created_at": "2026-01-02T03:04:05Z",
    "updated_at": "2026-01-02T03:04:06Z",
    "repository_url": "https://api.github.com/repos/acme/WAZAA",
}
REPOSITORY: dict[str, Any] = {
    "id": 3,
    "name": "WAZAA",
    "full_name": "acme/WAZAA",
    "owner": {"id": 9, "login": "acme", "type": "Organization"},
    "private": False,
    "visibility": "public",
    "archived": False,
}
INSTALLATION: dict[str, Any] = {"id": 7, "account": REPOSITORY["owner"], "suspended_at": None}
READ_ISSUE = FetchedItem(
    repository=WAZAA,
    number=29,
    kind=ItemKind.ISSUE,
    state=ItemState.OPEN,
    title="Plan",
    body="Depends on\r\nothers",
    author=Actor(UserId(5), "ann"),
    created_at=Instant(1_767_323_045_000),
    updated_at=Instant(1_767_323_046_000),
)


def ok(body: Any) -> GitHubAnswer:
    return GitHubAnswer(200, {}, body)


def permission(outcome: Outcome) -> Permission:
    return read_permission(outcome, UserId(5))


def selected(outcome: Outcome) -> bool:
    return reader.read_is_repository_selected(outcome, RepositorySelection(), kept=())


READERS = [
    permission,
    read_item,
    reader.read_label_names,
    read_comment_body,
    read_repository,
    read_app,
    read_user,
    read_installations,
    read_repositories,
    read_installation,
    reader.read_collaborators,
    reader.read_full_repositories,
    selected,
    comment.read_current_comment,
]


@pytest.mark.parametrize("path", CALLS)
def test_read_requests_use_get_with_the_expected_path_and_authentication(path: str) -> None:
    call = CALLS[path]
    assert (call.method, call.path, call.body) == ("GET", path, None)
    as_app = path.startswith("/app") or path.endswith("/installation")
    assert call.installation == (None if as_app else HERE)


@example(".")
@example("..")
@example("../x")
@given(st.text())
def test_any_name_is_quoted_as_a_single_url_path_segment(name: str) -> None:
    quoted = quote_path_segment(name)
    assert quoted.isascii()
    assert quoted not in (".", "..")
    assert not set(quoted) & set("/?#\\ \r\n\0")


@pytest.mark.parametrize(
    ("role", "coarse", "expected"),
    [
        ("admin", "admin", Permission.ADMIN),
        ("maintain", "write", Permission.MAINTAIN),
        ("write", "write", Permission.WRITE),
        ("triage", "read", Permission.TRIAGE),
        ("read", "read", Permission.READ),
        ("none", "none", Permission.NONE),
        ("", "none", Permission.NONE),
        (None, "write", Permission.WRITE),
        ("Release Captain", "write", Permission.WRITE),
        ("Release Captain", "new", Permission.NONE),
    ],
)
def test_permission_comes_from_the_role_name_and_falls_back_to_the_permission_field(
    role: str | None, coarse: str, expected: Permission
) -> None:
    answer = ok({"permission": coarse, "role_name": role, "user": ANN})
    assert permission(answer) is expected


def test_custom_role_named_admin_in_capitals_does_not_grant_admin() -> None:
    answer = ok({"permission": "read", "role_name": "ADMIN", "user": ANN})
    assert permission(answer) is Permission.READ


@pytest.mark.parametrize("user", [None, {"id": 6, "login": "ann"}])
def test_a_login_that_is_another_account_now_has_no_permission(user: object) -> None:
    answer = ok({"permission": "admin", "role_name": "admin", "user": user})
    assert permission(answer) is Permission.NONE


def test_unknown_user_has_no_permission() -> None:
    assert permission(GitHubAnswer(404)) is Permission.NONE


def test_403_on_a_permission_lookup_raises_outage_naming_the_missing_app_permission() -> None:
    with pytest.raises(Outage, match="metadata=read"):
        permission(GitHubAnswer(403, {"x-accepted-github-permissions": "metadata=read"}))


def test_an_issue_is_read() -> None:
    assert read_item(ok(ISSUE)) == replace(READ_ISSUE, relatives=RelationSummary(29))


@pytest.mark.parametrize(
    ("changes", "kind", "state"),
    [
        ({}, ItemKind.ISSUE, ItemState.OPEN),
        ({"state": "closed"}, ItemKind.ISSUE, ItemState.CLOSED),
        ({"pull_request": None}, ItemKind.ISSUE, ItemState.OPEN),
        ({"pull_request": {}}, ItemKind.PULL_REQUEST, ItemState.OPEN),
        ({"pull_request": {"merged_at": None}, "state": "closed"}, ItemKind.PULL_REQUEST, ItemState.CLOSED),
        (
            {"pull_request": {"merged_at": "2026-01-02T03:04:05Z"}, "state": "closed"},
            ItemKind.PULL_REQUEST,
            ItemState.MERGED,
        ),
    ],
)
def test_item_is_parsed_as_issue_or_pull_request_and_as_open_closed_or_merged(
    changes: dict[str, Any], kind: ItemKind, state: ItemState
) -> None:
    item = read_item(ok(ISSUE | changes))
    assert item is not None
    assert (item.kind, item.state) == (kind, state)


@pytest.mark.parametrize("body", [None, ""])
def test_empty_issue_body_is_parsed_as_none(body: str | None) -> None:
    item = read_item(ok(ISSUE | {"body": body}))
    assert item is not None
    assert item.body is None


def test_deleted_author_is_parsed_as_the_ghost_user() -> None:
    item = read_item(ok(ISSUE | {"user": None}))
    assert item is not None
    assert item.author == GHOST


def test_transferred_issue_is_parsed_with_its_new_repository_and_number() -> None:
    moved = {"number": 3, "repository_url": "http://127.0.0.1:80/api/v3/repos/new/home"}
    item = read_item(ok(ISSUE | moved))
    assert item is not None
    assert (item.repository, item.number) == (RepoName("new", "home"), 3)


@pytest.mark.parametrize("status", [403, 404, 410, 451])
@pytest.mark.parametrize("read", [read_item, read_repository, read_installation])
def test_forbidden_missing_or_gone_resource_is_read_as_none(read: Any, status: int) -> None:
    assert read(GitHubAnswer(status, {}, {"message": "Not Found"})) is None


@pytest.mark.parametrize(
    ("changes", "visibility"),
    [
        ({}, Visibility.PUBLIC),
        ({"visibility": "internal", "private": True}, Visibility.INTERNAL),
        ({"visibility": "private", "private": True}, Visibility.PRIVATE),
        ({"visibility": "secret"}, Visibility.PRIVATE),
        ({"private": True}, Visibility.PRIVATE),
        ({"visibility": None, "private": None}, Visibility.PRIVATE),
        ({"visibility": None}, Visibility.PUBLIC),
        ({"visibility": None, "private": True}, Visibility.PRIVATE),
    ],
)
def test_repository_visibility_is_parsed_and_is_private_when_in_doubt(
    changes: dict[str, Any], visibility: Visibility
) -> None:
    assert read_repository(ok(REPOSITORY | changes)) == RepositorySnapshot(RepoId(3), WAZAA, UserId(9), visibility)


def test_archived_flag_of_a_repository_is_parsed() -> None:
    found = read_repository(ok(REPOSITORY | {"archived": True}))
    assert found is not None
    assert found.archived


def test_the_app_and_its_user_are_read() -> None:
    assert read_app(ok({"id": 1, "slug": "ecos"})) == App(1, "ecos")
    bot = {"id": 44, "login": "ecos[bot]", "type": "Bot"}
    assert read_user(ok(bot)) == Actor(UserId(44), "ecos[bot]", bot=True)
    assert read_user(GitHubAnswer(404)) is None


def test_installations_and_repositories_are_read() -> None:
    acme = FetchedInstallation(HERE, Actor(UserId(9), "acme"), suspended=False)
    assert read_installation(ok(INSTALLATION)) == acme
    asleep = INSTALLATION | {"suspended_at": "2026-01-02T03:04:05Z"}
    assert [i.suspended for i in read_installations(ok([INSTALLATION, asleep]))] == [False, True]
    enterprise = read_installation(ok({"id": 8, "account": {"id": 2, "slug": "big"}}))
    assert enterprise is not None
    assert enterprise.account == Actor(UserId(2), "big")
    listed = read_repositories(ok({"total_count": 1, "repositories": [REPOSITORY]}))
    assert [repository.id for repository in listed] == [3]


@pytest.mark.parametrize(
    ("link", "query"),
    [
        ('<https://api.github.com/x?per_page=100&page=2>; rel="next"', (("per_page", "100"), ("page", "2"))),
        ('<https://h/x?page=1>; rel="prev", <https://h/x?page=3>; rel="next"', (("page", "3"),)),
        ('<https://h/x?page=3>; rel="next", <https://h/x?page=9>; rel="last"', (("page", "3"),)),
        ('<https://h/x?page=1>; rel="prev", <https://h/x?page=9>; rel="last"', None),
        ("", None),
        ("nonsense", None),
    ],
)
def test_next_page_repeats_the_request_with_the_query_of_the_next_link(
    link: str, query: tuple[tuple[str, str], ...] | None
) -> None:
    call = build_installation_repositories_call(HERE)
    following = build_next_page_call(call, GitHubAnswer(200, {"link": link}))
    assert following == (None if query is None else Call(HERE, "GET", call.path, query))


def test_timed_out_request_has_no_next_page() -> None:
    assert build_next_page_call(build_app_call(), NoAnswer("ReadTimeout", sent=True)) is None


@pytest.mark.parametrize("read", READERS)
@pytest.mark.parametrize(
    "outcome",
    [
        NoAnswer("ConnectError", sent=False),
        GitHubAnswer(500),
        GitHubAnswer(502, {}, {"id": 1}),
        GitHubAnswer(429),
        GitHubAnswer(403, {"retry-after": "5"}),
        GitHubAnswer(403, {"x-ratelimit-remaining": "0"}),
        GitHubAnswer(401, {}, {"message": "Bad credentials"}),
        GitHubAnswer(301, {}, {"message": "Moved"}),
        GitHubAnswer(200),
        GitHubAnswer(200, {}, {"id": True}),
        GitHubAnswer(200, {}, "text"),
        GitHubAnswer(200, {}, [5]),
    ],
)
def test_every_reader_raises_outage_for_a_transient_error_or_malformed_response(read: Any, outcome: Outcome) -> None:
    with pytest.raises(Outage):
        read(outcome)


@pytest.mark.parametrize("read", READERS)
def test_missing_installation_token_makes_resources_absent_and_other_reads_raise_outage(read: Any) -> None:
    shut = NoToken(HERE, "no token: GitHub answered 403")
    if read in (read_item, read_comment_body, comment.read_current_comment, read_repository, read_installation):
        assert read(shut) is None
    elif read in (selected, read_label_names):
        assert not read(shut)
    else:
        with pytest.raises(Outage):
            read(shut)


WRONG: list[Any] = [None, "", "x", -1, True, [], {}, [{}], 1e300]


@pytest.mark.parametrize("field", ["number", "title", "created_at", "updated_at", "repository_url"])
def test_error_for_an_incomplete_issue_names_the_missing_field(field: str) -> None:
    with pytest.raises(Outage, match=f"unexpected for an item: .*`{field}`"):
        read_item(ok({name: value for name, value in ISSUE.items() if name != field}))


@given(
    st.sampled_from([(read_item, ISSUE), (read_repository, REPOSITORY), (read_installation, INSTALLATION)]), st.data()
)
def test_field_of_a_wrong_type_raises_nothing_but_outage(known: Any, data: st.DataObject) -> None:
    read, body = known
    name = data.draw(st.sampled_from(sorted(body)))
    changed = ok(body | {name: data.draw(st.sampled_from(WRONG))})
    with suppress(Outage):
        read(changed)


@pytest.mark.parametrize(
    ("text", "expected"),
    [("1970-01-01T00:00:01Z", 1000), ("1970-01-01T01:00:01+01:00", 1000), ("1970-01-01T00:00:01", 1000)],
)
def test_iso_timestamps_are_parsed_with_utc_as_the_default_zone(text: str, expected: int) -> None:
    assert to_instant(parse_shape(text, datetime, "a time")) == expected


@pytest.mark.parametrize("text", ["yesterday", "", "\ud800", 1000], ids=ascii)
def test_invalid_timestamp_in_an_issue_raises_outage(text: object) -> None:
    with pytest.raises(Outage, match="unexpected for an item"):
        read_item(ok(ISSUE | {"updated_at": text}))


def test_lone_surrogates_in_title_body_and_labels_are_preserved() -> None:
    item = read_item(ok(ISSUE | {"title": "a\ud800", "body": "\udc00", "labels": ["\ud800"]}))
    assert item is not None
    assert (item.title, item.body, item.labels) == ("a\ud800", "\udc00", ("\ud800",))


@pytest.mark.parametrize(
    "odd",
    [
        {"labels": 5},
        {"labels": [5, None, {"name": 5}, {}]},
        {"state_reason": []},
        {"user": ANN | {"type": None}},
        {"assignees": [None]},
        {"parent_issue_url": "https://api.github.com/repos/acme/WAZAA/issues/" + "9" * 5_000},
    ],
)
def test_malformed_optional_field_of_an_issue_is_ignored(odd: dict[str, Any]) -> None:
    assert read_item(ok(ISSUE | odd)) == read_item(ok(ISSUE))


def test_tables_of_this_file_cover_every_request_builder_and_response_reader() -> None:
    asked = {**vars(reader), **vars(comment)}
    names = {name for name in asked if name.startswith("read_")}
    assert len(names) == len(READERS)
    kinds = len({name for name in asked if name.endswith("_call")} - {"build_next_page_call"})
    assert len(CALLS) == kinds - 1 + len(CommentKind), "a comment is asked for by its kind"


def test_comment_body_is_returned_verbatim_and_is_none_after_a_404() -> None:
    assert read_comment_body(GitHubAnswer(200, {}, {"body": "as it is"})) == "as it is"
    assert read_comment_body(GitHubAnswer(200, {}, {"body": ""})) == ""
    assert read_comment_body(GitHubAnswer(404)) is None
