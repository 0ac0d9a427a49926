"""After any outage, ecos ends where it would be if it had received every webhook."""

import re
from collections.abc import Iterable
from contextlib import suppress

import pytest

from bot.basics.vocabulary import CommentId, IssueId, ItemState
from bot.lab.sandbox import acts
from bot.lab.sandbox.faults import NO_FAULTS, FaultSchedule, WebhookRates, within
from bot.lab.sandbox.model.refusal import Refusal
from tests.orchestrator.sync.outages_harness import TimePasser, make_offline_wait
from tests.replica.harness import ReplicaHarness, build_test_policy, parse_issue_name

pytestmark = pytest.mark.slow

MINUTE = 60_000
HOUR = 60 * MINUTE
DAY = 24 * HOUR
PAUSE = 3 * HOUR
HALF = WebhookRates(dropped=0.5)
PLACES = ("DevTools#162", "FLUENCE#20", "ECOYSTEM#236", "WAZAA#31", "WAZAA#30")
"""Each may depend on those before it, so no cycle makes the order of writes matter."""
BY_HAND = ("WAZAA#32", "WAZAA#33", "FLUENCE#21")
"""Between these, people make GitHub's own relations."""


class Story:
    """What people do in one harness, the same for each seed, however much of it ecos hears."""

    def __init__(self, harness: ReplicaHarness, seed: int) -> None:
        self.harness = harness
        self.seed = seed
        self.acts = 0
        self.comments: list[tuple[str, CommentId, int]] = []
        for where in BY_HAND:
            assert harness.create_issue("anna", where.partition("#")[0], "By hand") == where

    def go_on(self, many: int, wait: TimePasser) -> None:
        for _ in range(many):
            with suppress(Refusal):  # GitHub refuses what is there already
                self._act()
            self.acts += 1
            wait(PAUSE)

    def _act(self) -> None:
        harness, place_ = self.harness, self._dice("place", len(PLACES))
        where = parse_issue_name(PLACES[place_])
        here, other = (parse_issue_name(BY_HAND[self._dice(end, len(BY_HAND))]) for end in ("here", "other"))
        who, text = ("anna", "tom")[self._dice("who", 2)], self._text(place_)
        match self._dice("what", 13):
            case 0 | 1 | 2:
                comment = harness.comment(who, PLACES[place_], text)
                self.comments.append((who, comment, place_))
            case 3 | 4 if self.comments:
                by, comment, at = self.comments[self._dice("old", len(self.comments))]
                harness.edit_comment(by, comment, self._text(at))
            case 5 if self.comments:
                by, comment, _ = self.comments.pop(self._dice("old", len(self.comments)))
                harness.act(acts.DeleteComment(by, comment))
            case 6:
                harness.edit_body("anna", PLACES[place_], text)
            case 7:
                harness.act(acts.CloseIssue("anna", where.repo, where.number))
            case 8:
                harness.act(acts.ReopenIssue("anna", where.repo, where.number))
            case 9:
                harness.act(acts.AddSubIssue("anna", here.repo, here.number, other))
            case 10:
                harness.act(acts.Block("anna", here.repo, here.number, other))
            case 11:
                harness.act(acts.Push("tom", parse_issue_name("WAZAA#30").repo, 30))
            case _:
                harness.act(acts.Unblock("anna", here.repo, here.number, other))

    def _text(self, place_: int) -> str:
        if place_ == 0 or self._dice("plain", 4) == 0:
            return f"Part of WAZAA#29, {self.acts}"
        return f"Depends on {PLACES[self._dice('target', place_)]}, {self.acts}"

    def _dice(self, what: str, sides: int) -> int:
        return within(sides - 1, self.seed, what, self.acts)


def told(seed: int, length: int, days: int = 0, rates: WebhookRates | None = None) -> dict[str, object]:
    """What is left of a story of ``length`` days if ecos is down for so many days of it and webhooks get lost."""
    harness = ReplicaHarness(policy=build_test_policy(checks="gate"))
    harness.run_until_idle()
    harness.world.faults = FaultSchedule(seed=seed, webhooks=rates) if rates else NO_FAULTS
    story = Story(harness, seed)
    story.go_on(10, harness.wait)
    story.go_on(days * DAY // PAUSE, make_offline_wait(harness))
    if days:
        harness.crash_and_restart()
    story.go_on((length - days) * DAY // PAUSE, harness.wait)
    harness.wait(HOUR)
    harness.run_until_idle()
    return left(harness)


def left(harness: ReplicaHarness) -> dict[str, object]:
    """The links, and what people see on GitHub. Whether closed issues have a relation depends on when ecos heard."""
    store = harness.world.store

    def lasting(item: IssueId, others: Iterable[IssueId | None]) -> set[IssueId]:
        return {other for other in others if other and (store.issues[item].open or store.issues[other].open)}

    pull = store.issues[harness.get_item_id("WAZAA#30")]
    checks = store.checks_of(pull.branch.head) if pull.branch is not None else ()
    items = {harness.format_issue_name(issue_id): issue_id for issue_id in store.issues}
    return {
        "links": harness.list_links(confirmed=False),
        "roll-up": harness.list_roll_up_texts("WAZAA#29"),
        "checks": {check_run.name: check_run.conclusion for check_run in checks} if pull.open else {},
        "labels": {name: harness.list_labels(name) for name, at in items.items() if "Shop" not in name},
        "parents": {name: lasting(at, [store.relations.parents.get(at)]) for name, at in items.items()},
        "blockers": {name: lasting(at, store.relations.blocked_by(at)) for name, at in items.items()},
    }


@pytest.mark.long
def test_result_after_downtime_and_lost_webhooks_equals_uninterrupted_run() -> None:
    assert told(0, length=3, days=2, rates=HALF) == told(0, length=3)


@pytest.mark.long
@pytest.mark.parametrize("seed", range(6, 40, 6))
def test_result_after_two_days_or_a_week_of_downtime_equals_uninterrupted_run(seed: int) -> None:
    """GitHub still has the webhooks of two days, but not those of a week."""
    heard = told(seed, length=8)
    assert told(seed, length=8, days=2, rates=HALF) == heard
    assert undated(told(seed, length=8, days=7, rates=HALF)) == undated(heard)


def undated(left: dict[str, object]) -> dict[str, object]:
    """Without the day when ecos changed the roll-up, and those since when items wait, by which they are sorted.

    GitHub's lists do not say when an item was reopened.
    """
    lists = str(left["roll-up"]).partition("```mermaid")[0]
    dated = re.compile(r"\| [0-9-]{10} \||changed [0-9‑]{10}")
    return left | {"roll-up": sorted(dated.sub("", lists).split(r"\n"))}


def removed(harness: ReplicaHarness, wait: TimePasser) -> None:
    """What the list of changed items does not show."""
    repo = parse_issue_name("WAZAA#29").repo
    harness.act(acts.DeleteIssue("anna", repo, parse_issue_name("WAZAA#32").number))
    harness.act(acts.TransferIssue("anna", repo, 33, parse_issue_name("FLUENCE#20").repo))
    harness.act(acts.RemoveSubIssue("anna", repo, 34, parse_issue_name("WAZAA#29")))
    harness.act(acts.Push("tom", repo, 30))
    harness.comment("anna", "WAZAA#31", "/ecos help")
    wait(6 * DAY)
    harness.comment("anna", "FLUENCE#20", "/ecos help")
    wait(DAY)


@pytest.mark.long
@pytest.mark.parametrize("crash", [0, 12])
def test_deletions_and_transfers_during_downtime_are_detected_even_after_crash(crash: int) -> None:
    """WAZAA#32 to #34 are part of the plan, and ecos made them sub-issues."""
    harnesses = ReplicaHarness(), ReplicaHarness()
    for harness in harnesses:
        for _ in range(3):
            harness.create_issue("anna", "WAZAA", "Work", "Part of #29")
        harness.comment("anna", "WAZAA#30", "Depends on #31")
        harness.run_until_idle()
    heard, away = harnesses
    removed(heard, heard.wait)
    removed(away, make_offline_wait(away))
    away.crash_and_restart()
    while crash and len(pieces(away)) < crash:
        away.step()
    if crash:
        away.crash_and_restart()
    for harness in harnesses:
        harness.wait(HOUR)
        harness.run_until_idle()

    assert undated(left(away)) == undated(left(heard))
    assert left(away)["checks"]
    assert ("FLUENCE#21", "part-of", "WAZAA#29") in away.list_links()
    assert [len(away.list_reply_texts(item)) for item in ("WAZAA#31", "FLUENCE#20")] == [1, 1]


@pytest.mark.parametrize("comments", [1, pytest.param(4, marks=pytest.mark.long)])
def test_text_of_plain_comment_deleted_during_downtime_is_erased(comments: int) -> None:
    harness = ReplicaHarness()
    harness.run_until_idle()
    first, *_ = [harness.comment("tom", "WAZAA#31", f"Remark {nth}") for nth in range(comments)]
    harness.run_until_idle()
    harness.act(acts.DeleteComment("tom", first))
    make_offline_wait(harness)(7 * DAY)
    harness.crash_and_restart()
    harness.wait(HOUR)

    kept = {harness.history.get_text(text_id) for text_id in harness.proposed_texts}
    assert [f"Remark {nth}" in kept for nth in range(comments)] == [False, *[True] * (comments - 1)]


def pieces(harness: ReplicaHarness) -> set[str]:
    """The causes of what was imported after the outage."""
    keys = {committed.entry.key for committed in harness.history.read() if committed.entry.kind == "received"}
    marks = [committed.entry.index for committed in harness.history.read() if committed.entry.kind == "reconciled"]
    return {key for key in keys if key.startswith(tuple(f"import:{mark}:" for mark in marks))}


@pytest.mark.parametrize("lost", [False, True])
def test_changes_made_during_suspension_are_imported_after_unsuspend(lost: bool) -> None:
    """Also if its end is heard of before its beginning."""
    harness = ReplicaHarness()
    harness.run_until_idle()
    harness.act(acts.Suspend("anna", "gerivdb"))
    wait = make_offline_wait(harness) if lost else harness.wait
    wait(MINUTE)
    harness.comment("tom", "WAZAA#31", "Depends on FLUENCE#20")
    harness.act(acts.CloseIssue("anna", parse_issue_name("WAZAA#30").repo, 30))
    wait(MINUTE)
    assert not harness.list_links()

    harness.act(acts.Unsuspend("anna", "gerivdb"))
    harness.wait(HOUR)
    harness.run_until_idle()
    assert harness.list_links() == {("WAZAA#31", "depends-on", "FLUENCE#20")}
    assert harness.state.items[harness.get_item_id("WAZAA#30")].state is ItemState.CLOSED
