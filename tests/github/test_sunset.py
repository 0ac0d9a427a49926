"""The end of a version of GitHub's API is announced once, and never taken for the end of an item."""

import pytest

from bot.errors import Outage
from bot.github.notices import Notices
from bot.github.port import Call, GitHubAnswer
from bot.github.reader import read_item
from bot.github.writes.classify import Denied, RetryLater, classify_outcome
from bot.github.writes.task import TimedOutcome
from bot.vocabulary import Instant

BEFORE, AFTER = "Wed, 27 Nov 2019 14:34:29 GMT", "Fri, 27 Nov 2020 14:34:29 GMT"
CALL = Call(None, "GET", "/repos/o/r/issues/1")
ENDED = (
    GitHubAnswer(410, {}, {"message": "API version 2022-11-28 is no longer supported."}),
    GitHubAnswer(410, {"sunset": BEFORE, "date": AFTER}, {"message": "Gone"}),
)
GONE = (
    GitHubAnswer(410, {}, {"message": "This issue was deleted"}),
    GitHubAnswer(410, {"sunset": AFTER, "date": BEFORE}, {"message": "Gone"}),
    GitHubAnswer(
        410, {"sunset": BEFORE, "date": AFTER}, {"message": "Issues are disabled for this repo"}
    ),
)


@pytest.mark.parametrize("answer", ENDED)
def test_a_version_that_ended_is_an_outage_and_no_end_of_an_item(answer: GitHubAnswer) -> None:
    with pytest.raises(Outage, match="update ecos"):
        read_item(answer)
    assert isinstance(classify_outcome(CALL, TimedOutcome(answer, Instant(0)), 0), RetryLater)


@pytest.mark.parametrize("answer", GONE)
def test_an_item_that_is_gone_is_gone(answer: GitHubAnswer) -> None:
    assert read_item(answer) is None
    assert isinstance(classify_outcome(CALL, TimedOutcome(answer, Instant(0)), 0), Denied)


def test_an_end_that_is_near_is_logged_once_with_its_day() -> None:
    warned: list[str] = []
    notices = Notices(warned.append)
    for _ in range(3):
        notices.observe_outcome(
            CALL, GitHubAnswer(200, {"sunset": AFTER, "date": "Mon, 01 Jun 2020 00:00:00 GMT"})
        )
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
def test_an_end_that_is_far_away_or_has_no_day_needs_no_update(headers: dict[str, str]) -> None:
    warned: list[str] = []
    notices = Notices(warned.append)
    notices.observe_outcome(CALL, GitHubAnswer(200, headers))

    assert (warned, notices.sunset_notice) == ([], None)
