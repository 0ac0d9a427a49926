"""The sunset of a version of GitHub's API is logged once, and is never mistaken for a deleted item."""

import pytest

from bot.basics.errors import Outage
from bot.basics.vocabulary import Instant
from bot.github.notices import ApiWarningTracker
from bot.github.port import Call, GitHubAnswer
from bot.github.reader import read_item
from bot.github.writes.classify import PermanentRefusal, RetryLater, classify_outcome
from bot.github.writes.task import TimedOutcome

BEFORE, AFTER = "Wed, 27 Nov 2019 14:34:29 GMT", "Fri, 27 Nov 2020 14:34:29 GMT"
CALL = Call(None, "GET", "/repos/o/r/issues/1")
ENDED = (
    GitHubAnswer(410, {}, {"message": "API version 2022-11-28 is no longer supported."}),
    GitHubAnswer(410, {"sunset": BEFORE, "date": AFTER}, {"message": "Gone"}),
)
GONE = (
    GitHubAnswer(410, {}, {"message": "This issue was deleted"}),
    GitHubAnswer(410, {"sunset": AFTER, "date": BEFORE}, {"message": "Gone"}),
    GitHubAnswer(410, {"sunset": BEFORE, "date": AFTER}, {"message": "Issues are disabled for this repo"}),
)


@pytest.mark.parametrize("answer", ENDED)
def test_410_for_a_retired_api_version_is_an_outage_and_not_a_deleted_issue(answer: GitHubAnswer) -> None:
    with pytest.raises(Outage, match="update ecos"):
        read_item(answer)
    assert isinstance(classify_outcome(CALL, TimedOutcome(answer, Instant(0)), 0), RetryLater)


@pytest.mark.parametrize("answer", GONE)
def test_410_unrelated_to_the_api_version_means_the_issue_is_gone(answer: GitHubAnswer) -> None:
    assert read_item(answer) is None
    assert isinstance(classify_outcome(CALL, TimedOutcome(answer, Instant(0)), 0), PermanentRefusal)


def test_upcoming_api_sunset_is_logged_once_with_its_date() -> None:
    warned: list[str] = []
    notices = ApiWarningTracker(warned.append)
    for _ in range(3):
        notices.observe_outcome(CALL, GitHubAnswer(200, {"sunset": AFTER, "date": "Mon, 01 Jun 2020 00:00:00 GMT"}))
        notices.observe_outcome(CALL, GitHubAnswer(200))

    assert warned == [notices.sunset_notice]
    assert "ecos uses on 2020-11-27: update ecos" in warned[0]


@pytest.mark.parametrize(
    "headers",
    [
        {"deprecation": "@1574865269", "sunset": AFTER, "date": BEFORE},
        {"deprecation": "true", "date": BEFORE},
        {"sunset": "one day", "date": BEFORE},
    ],
)
def test_distant_or_undated_api_sunset_logs_no_warning(headers: dict[str, str]) -> None:
    warned: list[str] = []
    notices = ApiWarningTracker(warned.append)
    notices.observe_outcome(CALL, GitHubAnswer(200, headers))

    assert (warned, notices.sunset_notice) == ([], None)
