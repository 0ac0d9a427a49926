"""What a merge has done to the checks of its default branch."""

import asyncio

import pytest

from bot.basics.vocabulary import DAY, HOUR
from bot.features.pulls.merging.landings.landing_inspection import inspect_landing
from bot.state.feature_tables.landings import LANDINGS, BranchObservation, Landing
from tests.features.pulls.merging.canned_harness import HEAD, NEW, TIP, CannedDesk, format_time, show_branch
from tests.features.pulls.merging.judge_harness import LIB, NOW, list_rows

BEFORE, MERGED, LATER = TIP, HEAD, NEW
OLDER = "4" * 40
SOON = 119_999
BRANCHES = {
    "no checks": ({}, 0, "fine"),
    "passed": ({BEFORE: "success", MERGED: "success"}, 0, "fine"),
    "turned red": ({BEFORE: "success", MERGED: "failure"}, 0, "red"),
    "new check is red": ({MERGED: "failure"}, 0, "red"),
    "stays red": ({BEFORE: "success", MERGED: "failure"}, DAY, "red"),
    "was red before": ({BEFORE: "failure", MERGED: "failure"}, 0, "fine"),
    "mended by a later commit": ({MERGED: "failure", LATER: "success"}, 0, "fine"),
    "later commit still runs": ({MERGED: "failure", LATER: "pending"}, 0, "red"),
    "later commit lacks the check": ({MERGED: "failure", LATER: None}, HOUR, "red"),
    "check was removed": ({MERGED: "failure", LATER: None}, HOUR + 1, "fine"),
    "later commit is red": ({MERGED: "success", LATER: "failure"}, 0, "fine"),
    "cancelled": ({MERGED: "cancelled"}, 0, "red"),
    "cancelled by a later commit": ({MERGED: "cancelled", LATER: None}, 0, "pending"),
    "cancelled, and the later commit fails": ({MERGED: "cancelled", LATER: "failure"}, 0, "red"),
    "was red before a commit without checks": ({OLDER: "failure", MERGED: "failure"}, 0, "fine"),
    "running": ({MERGED: "pending"}, DAY - 1, "pending"),
    "never ends": ({MERGED: "pending"}, DAY, "fine"),
    "may still start": ({BEFORE: "success"}, SOON, "pending"),
    "never starts": ({BEFORE: "success"}, SOON + 1, "fine"),
}


def inspect(states, age, judged_base=BEFORE):
    """Return the health of a branch whose commits have the status "ci" in ``states``."""
    answers = {
        f"lib/commits/{commit}/status": {
            "statuses": [{"id": 1, "context": "ci", "state": state, "updated_at": format_time(NOW)}] if state else []
        }
        for commit, state in states.items()
    }
    answers["lib/commits"] = [{"sha": BEFORE, "parents": [{"sha": OLDER}]}]
    desk = CannedDesk(answers={"lib/branches/main": show_branch(LATER if LATER in states else MERGED), **answers})
    landing = Landing(NOW, 1, BranchObservation(branch="main", commit=MERGED, landed_on=BEFORE), judged_base)
    desk.put(LANDINGS, LIB, landing)
    return asyncio.run(inspect_landing(LIB, landing, desk.state, desk.send, NOW + age)).health


@pytest.mark.parametrize(("states", "age", "health"), **list_rows(BRANCHES))
def test_branch_is_red_only_for_a_check_that_did_not_fail_before_the_merge(states, age, health):
    assert inspect(states, age) == health


@pytest.mark.parametrize(
    ("states", "age", "health"),
    [
        ({}, 7 * DAY - 1, "untested"),
        ({}, 7 * DAY, "fine"),
        ({MERGED: "success"}, 0, "fine"),
        ({BEFORE: "failure", MERGED: "failure"}, 0, "untested"),
        ({LATER: None}, 0, "fine"),
    ],
)
def test_merge_on_an_unseen_push_is_untested_until_a_check_or_a_person_vouches_for_it(states, age, health):
    assert inspect(states, age, judged_base="seen") == health


@pytest.mark.parametrize(
    ("judged_base", "age", "health"), [(TIP, SOON, "unread"), (TIP, SOON + 1, "fine"), ("", 0, "fine")]
)
def test_commit_of_ecos_own_merge_gets_time_to_appear(judged_base, age, health):
    desk = CannedDesk()
    landing = Landing(NOW, 1, BranchObservation(branch="main", commit=MERGED), judged_base)
    assert asyncio.run(inspect_landing(LIB, landing, desk.state, desk.send, NOW + age)).health == health
