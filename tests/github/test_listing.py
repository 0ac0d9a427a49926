from typing import Any

import pytest

from bot.basics.errors import Outage
from bot.basics.vocabulary import CommentId, InstallationId, Instant, RepoName, UserId
from bot.github.listing import (
    FetchedComment,
    build_items_call,
    build_repository_comments_call,
    build_review_comments_call,
    read_comments,
    read_items,
    read_review_comments,
)
from bot.github.port import GitHubAnswer, NoAnswer
from bot.github.reader import build_next_page_call
from bot.record.comment import CommentKind, make_comment_id
from bot.record.inbound import Actor
from bot.record.snapshots import GHOST
from tests.github.listing_harness import COMMENT

HERE, WAZAA = InstallationId(7), RepoName("acme", "WAZAA")
ITEM: dict[str, Any] = {
    "number": 29,
    "state": "open",
    "title": "Plan",
    "body": None,
    "user": {"id": 5, "login": "ann", "type": "User"},
    "created_at": "2026-01-02T03:04:05Z",
    "updated_at": "2026-01-02T03:04:06Z",
    "repository_url": "https://api.github.com/repos/acme/WAZAA",
}


def test_issue_and_comment_lists_are_requested_unfiltered_and_oldest_first() -> None:
    items, comments = build_items_call(HERE, WAZAA), build_repository_comments_call(HERE, WAZAA)
    at_lines = build_review_comments_call(HERE, WAZAA)

    assert (items.path, comments.path, at_lines.path) == (
        "/repos/acme/WAZAA/issues",
        "/repos/acme/WAZAA/issues/comments",
        "/repos/acme/WAZAA/pulls/comments",
    )
    assert at_lines.query == comments.query
    assert dict(items.query) == {"state": "all"} | dict(comments.query)
    assert dict(comments.query) == {"sort": "created", "direction": "asc", "per_page": "100"}


def test_a_page_of_items_holds_issues_and_pull_requests() -> None:
    merged = {"number": 30, "state": "closed", "pull_request": {"merged_at": "2026-01-02T03:04:05Z"}}
    found = read_items(GitHubAnswer(200, body=[ITEM, ITEM | merged]))

    assert [(item.number, item.kind, item.state) for item in found] == [
        (29, "issue", "open"),
        (30, "pull_request", "merged"),
    ]


def test_listed_comment_is_parsed_with_its_issue_number_and_author() -> None:
    found = read_comments(GitHubAnswer(200, body=[COMMENT, COMMENT | {"id": 4, "user": None, "body": ""}]))

    at = Instant(1_767_323_045_000)
    bob = Actor(UserId(6), "bob")
    assert found[0] == FetchedComment(CommentId(3), 29, bob, "Depends on #1", at, Instant(at + 1_000))
    assert (found[1].author, found[1].body) == (GHOST, None)


def test_review_comment_id_is_distinct_from_an_issue_comment_with_the_same_id() -> None:
    url = "https://api.github.com/repos/acme/WAZAA/pulls/30"
    (found,) = read_review_comments(GitHubAnswer(200, body=[COMMENT | {"pull_request_url": url}]))

    assert (found.number, found.id) == (30, make_comment_id(CommentKind.REVIEW_COMMENT, 3))


def test_comment_with_a_non_issue_url_gets_issue_number_zero() -> None:
    odd = COMMENT | {"issue_url": "https://api.github.com/repos/acme/WAZAA/commits/cafe"}

    assert read_comments(GitHubAnswer(200, body=[odd]))[0].number == 0


@pytest.mark.parametrize("status", [410, 451])
def test_410_or_451_is_read_as_an_empty_list_of_issues_or_comments(status: int) -> None:
    assert read_items(GitHubAnswer(status)) == ()
    assert read_comments(GitHubAnswer(status)) == ()


@pytest.mark.parametrize(
    "outcome",
    [
        GitHubAnswer(403),
        GitHubAnswer(404),
        GitHubAnswer(502),
        NoAnswer("cut", sent=True),
        GitHubAnswer(200, body={}),
        GitHubAnswer(200, body=[{}]),
    ],
    ids=["forbidden", "not found", "bad gateway", "no answer", "no list", "no item"],
)
def test_failed_or_malformed_list_response_raises_outage(outcome: GitHubAnswer | NoAnswer) -> None:
    with pytest.raises(Outage):
        read_items(outcome)
    with pytest.raises(Outage):
        read_comments(outcome)


def test_next_page_keeps_the_original_path_and_takes_the_query_from_the_link_header() -> None:
    call = build_items_call(HERE, WAZAA)
    link = '<https://api.github.com/repositories/1/issues?state=all&page=2>; rel="next"'

    following = build_next_page_call(call, GitHubAnswer(200, {"link": link}))
    assert following is not None
    assert (following.path, following.query) == (call.path, (("state", "all"), ("page", "2")))
