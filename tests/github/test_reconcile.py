from typing import Any

import pytest

from bot.basics.errors import Outage
from bot.basics.vocabulary import AttemptId, Duration, Instant
from bot.github.port import GitHubAnswer, NoAnswer, Outcome
from bot.github.reader import NotOffered
from bot.github.reconcile import (
    DeliveryAttempt,
    DeliveryWindow,
    MissedDeliveryReport,
    build_delivery_attempts_call,
    build_redelivery_call,
    find_missed_deliveries,
    is_redelivery_accepted,
    read_date_header,
    read_delivery_payload,
)
from tests.github.virtual import yield_call

NINE = Instant(1_772_442_000_000)
"""2026-03-02T09:00:00Z."""
NEXT = {"link": '<https://api.github.com/app/hook/deliveries?per_page=100&cursor=v1_7>; rel="next"'}


def listed(number: int, guid: str, second: int, status: int = 0, **more: Any) -> dict[str, Any]:
    at = f"2026-03-02T09:00:{second:02}Z"
    told = {"id": number, "guid": guid, "delivered_at": at, "status_code": status}
    return told | {"event": "issues", "action": None} | more


def page(*attempts: dict[str, Any], more: bool = False) -> GitHubAnswer:
    return GitHubAnswer(200, NEXT if more else {}, list(attempts))


def found(*pages: Outcome, since: int = 0, here: str = "") -> tuple[list[str], int]:
    """The deliveries that are missing, and how many pages were asked for."""
    window = DeliveryWindow(Instant(NINE + since), Instant(NINE + 40_000))
    work = find_missed_deliveries(window, lambda attempt: attempt.delivery in here.split(), yield_call)
    work.send(None)
    asked = 0
    try:
        for asked, each in enumerate(pages, 1):  # noqa: B007
            work.send(each)
    except StopIteration as end:
        return [attempt.delivery for attempt in end.value.missing], asked
    raise AssertionError("it wants more pages")


def test_unreceived_deliveries_are_listed_oldest_first_whatever_their_status() -> None:
    attempts = [listed(9 - n, f"d{status}", 20 - n, status) for n, status in enumerate((202, 0, 500))]

    assert found(page(*attempts, listed(1, "known", 2)), here="known") == (["d500", "d0", "d202"], 1)


def test_delivery_in_the_first_second_of_the_window_is_included() -> None:
    attempts = page(listed(2, "within", 10), listed(1, "before", 9))

    assert found(attempts, since=10_900) == (["within"], 1)


def test_delivery_with_a_recent_redelivery_is_not_reported_missing() -> None:
    assert found(page(listed(2, "d", 40, redelivery=True), listed(1, "d", 5))) == ([], 1)


def test_delivery_window_ends_by_githubs_date_header_when_the_local_clock_is_ahead() -> None:
    window = DeliveryWindow(NINE, Instant(NINE + 3_600_000), Duration(30_000))
    work = find_missed_deliveries(window, lambda _: False, yield_call)
    work.send(None)
    told = {"date": "Mon, 02 Mar 2026 09:00:50 GMT"}
    with pytest.raises(StopIteration) as end:
        work.send(GitHubAnswer(200, told, [listed(2, "young", 45), listed(1, "old", 5)]))

    assert [attempt.delivery for attempt in end.value.value.missing] == ["old"]
    assert end.value.value.upto == NINE + 20_000


def test_missing_delivery_is_reported_once_with_its_latest_attempt() -> None:
    window = DeliveryWindow(NINE, Instant(NINE + 40_000))
    work = find_missed_deliveries(window, lambda _: False, yield_call)
    assert work.send(None) == build_delivery_attempts_call()
    with pytest.raises(StopIteration) as end:
        work.send(page(listed(2, "d", 30, action="opened"), listed(1, "d", 5)))

    last = DeliveryAttempt(AttemptId(2), "d", Instant(NINE + 30_000), "issues", "opened", 0)  # type: ignore[arg-type]
    assert end.value.value == MissedDeliveryReport((last,), Instant(NINE + 40_000))
    assert build_redelivery_call(last.id).path == "/app/hook/deliveries/2/attempts"


def test_delivery_that_ecos_ignored_with_204_is_not_reported_missing() -> None:
    assert found(page(listed(2, "d", 30), listed(1, "d", 5, 204))) == ([], 1)


def test_delivery_pages_are_read_until_a_page_predates_the_window() -> None:
    pages = (page(listed(3, "c", 30), more=True), page(listed(2, "b", 9), more=True))
    assert found(*pages, since=10_000) == (["c"], 2)

    last = page(listed(1, "a", 5))
    assert found(*pages, last) == (["a", "b", "c"], 3)


def test_failing_later_page_of_deliveries_is_retried_twice() -> None:
    first, failed = page(listed(2, "b", 30), more=True), GitHubAnswer(502)

    assert found(first, failed, failed, page(listed(1, "a", 5))) == (["a", "b"], 4)
    with pytest.raises(Outage):
        found(first, failed, failed, failed)


def test_delivery_without_a_payload_raises_not_offered() -> None:
    with pytest.raises(NotOffered):
        read_delivery_payload(GitHubAnswer(200, {}, {"request": {"headers": None, "payload": None}}))


def test_reconcile_returns_none_when_the_deliveries_endpoint_answers_404() -> None:
    work = find_missed_deliveries(DeliveryWindow(NINE, Instant(NINE + 1)), lambda _: False, yield_call)
    work.send(None)
    with pytest.raises(StopIteration) as end:
        work.send(GitHubAnswer(404))
    assert end.value.value is None


@pytest.mark.parametrize(
    "outcome",
    [
        NoAnswer("x", sent=True),
        GitHubAnswer(502),
        GitHubAnswer(401),
        GitHubAnswer(429),
        GitHubAnswer(200, {}, [{"id": 1}]),
    ],
)
def test_failed_or_malformed_delivery_list_raises_outage(outcome: Outcome) -> None:
    with pytest.raises(Outage):
        found(outcome)


def test_redelivery_is_accepted_on_202_refused_on_422_and_an_outage_on_503() -> None:
    assert is_redelivery_accepted(GitHubAnswer(202))
    assert not is_redelivery_accepted(GitHubAnswer(422))
    with pytest.raises(Outage):
        is_redelivery_accepted(GitHubAnswer(503))


@pytest.mark.parametrize(
    ("date", "expected"),
    [
        ("Mon, 02 Mar 2026 09:00:00 GMT", NINE),
        ("Mon Mar  2 09:00:00 2026", NINE),
        ("Mon, 02 Mar 99999999999999999999 09:00:00 GMT", None),
        ("soon", None),
    ],
)
def test_date_header_is_read_as_utc_and_ignored_if_it_is_no_date(date, expected):
    assert read_date_header(GitHubAnswer(200, {"date": date})) == expected
