"""What the checks of a pull request, and GitHub's ``mergeable_state``, mean for its merge."""

import pytest

from bot.basics.vocabulary import FOREVER
from bot.features.pulls.merging.guards.check_guard import find_check_halt, judge_merge_state
from bot.features.pulls.merging.request.candidate import WAIT, WAIT_FOR_GITHUB
from tests.features.pulls.merging.judge_harness import (
    ASKED_AT,
    NOW,
    list_rows,
    make_check,
    make_checks,
    make_merge,
    make_pull,
    stop,
    wait,
)

A = {"names": ["a"]}
NEEDS_A = {"expected": ["a"], "required": ("a",)}
INVALID = make_check("a", "failed", lacks_jobs=True)
FAILURE = make_checks(a="failed", began=ASKED_AT)
LATE_SKIP = make_check("a", "skipped", NOW, is_job=True)
MAY_START = wait("checks-running", **A)
JUST_ASKED = ASKED_AT + 59_999
OVERDUE = ASKED_AT + 60_000


def skip_on_draft(*later, ready_at=0):
    return make_checks(results=[make_check("a", "skipped", ASKED_AT), *later], b="passed", ready_at=ready_at)


CHECKS = {
    "none": ({"checks": make_checks()}, NOW, None),
    "none right after a push": ({"checks": make_checks(), "shown": {"updated_at": NOW - 14_999}}, NOW, WAIT),
    "none after 15 seconds": ({"checks": make_checks(), "shown": {"updated_at": NOW - 15_000}}, NOW, None),
    "passed right after a push": ({"shown": {"updated_at": NOW}}, NOW, None),
    "failed": (
        {"checks": make_checks(a="failed", b="passed", c="running")},
        NOW,
        stop("checks-failed", "checks-failed", **A),
    ),
    "cancelled": ({"checks": make_checks(a="unfinished")}, NOW, stop("checks-failed", "checks-unfinished", **A)),
    "invalid file": ({"checks": make_checks(results=[INVALID])}, NOW, stop("checks-failed", "workflow-invalid", **A)),
    "invalid file and cancelled": (
        {"checks": make_checks(results=[INVALID], b="unfinished")},
        NOW,
        stop("checks-failed", "checks-failed", names=["a", "b"]),
    ),
    "required one failed": (
        {"checks": make_checks(a="unfinished", b="failed", c="passed", required=("A", "c"))},
        NOW,
        stop("checks-failed", "required-checks-failed", **A),
    ),
    "required one passed later": (
        {"checks": make_checks(results=[make_check("a", "passed", 2)], a="failed", required=("a",))},
        NOW,
        stop("checks-failed", "checks-failed", **A),
    ),
    "failed before its dependency": (
        {"checks": FAILURE, "dependency_merged_at": ASKED_AT},
        NOW,
        wait("checks-to-rerun", **A),
    ),
    "failed after its dependency": (
        {"checks": FAILURE, "dependency_merged_at": ASKED_AT - 1},
        NOW,
        stop("checks-failed", "checks-failed", **A),
    ),
    "running": ({"checks": make_checks(a="running", b="passed")}, NOW, wait("checks-running", **A)),
    "usual one skipped": ({"checks": make_checks(a="skipped", expected=["a"])}, NOW, wait("checks-skipped", **A)),
    "skipped while another runs": (
        {"checks": make_checks(a="running", b="skipped", expected=["b"])},
        NOW,
        wait("checks-running", **A),
    ),
    "usual one missing": ({"checks": make_checks(expected=["a"])}, JUST_ASKED, wait("checks-missing", **A)),
    "required one missing": ({"checks": make_checks(**NEEDS_A)}, NOW, wait("required-checks-open", **A)),
    "missing while another runs": (
        {"checks": make_checks(a="running", expected=["b"])},
        JUST_ASKED,
        wait("checks-running", **A),
    ),
    "overdue while another runs": (
        {"checks": make_checks(b="running", expected=["a"])},
        OVERDUE,
        wait("checks-missing", running_checks=("b",), **A),
    ),
    "not overdue after a late end of the draft": (
        {"checks": make_checks(a="running", expected=["b"]), "requested": {"ready_at": ASKED_AT + 1}},
        OVERDUE,
        wait("checks-running", **A),
    ),
    "skipped on what is still a draft": ({"checks": skip_on_draft(ready_at=FOREVER)}, NOW, MAY_START),
    "skipped on the draft that a person ended": ({"checks": skip_on_draft(ready_at=NOW - 119_999)}, NOW, MAY_START),
    "skipped on the draft that ecos ended": (
        {"checks": skip_on_draft(), "requested": {"ready_at": NOW}},
        NOW,
        MAY_START,
    ),
    "skipped in the draft's last second": ({"checks": skip_on_draft(ready_at=ASKED_AT)}, OVERDUE, MAY_START),
    "not started in two minutes": ({"checks": skip_on_draft(ready_at=NOW - 120_000)}, NOW, None),
    "skipped again": ({"checks": skip_on_draft(make_check("a", "skipped", NOW), ready_at=NOW - 1)}, NOW, None),
    "job skipped late in the draft's run": (
        {"checks": make_checks(results=[LATE_SKIP], run="passed", ready_at=NOW - 1)},
        NOW,
        MAY_START,
    ),
    "job skipped in a run after the draft": (
        {"checks": make_checks(results=[LATE_SKIP], run="passed", began=NOW, ready_at=NOW - 1)},
        NOW,
        None,
    ),
    "passed after it was skipped": ({"checks": skip_on_draft(make_check("a", "passed"), ready_at=NOW)}, NOW, None),
    "waived": ({"checks": FAILURE, "requested": {"despite_checks": True}}, NOW, None),
}


@pytest.mark.parametrize(("facts", "now", "hold"), **list_rows(CHECKS))
def test_checks_hold_a_merge(facts, now, hold):
    pull = make_pull(**facts)
    assert find_check_halt(pull, make_merge(pull, now=now)) == hold


AWAITS_A = wait("required-checks-open", **A)
LACKS_A = stop("protected", "required-checks-failed", **A)
STATES = {
    "clean": ("clean", {}, NOW, None),
    "has hooks": ("has_hooks", {}, NOW, None),
    "unknown": ("unknown", {}, NOW, WAIT_FOR_GITHUB),
    "draft": ("draft", {}, NOW, WAIT),
    "dirty": ("dirty", {}, NOW, WAIT),
    "behind": ("behind", {}, NOW, stop("behind")),
    "blocked for a review": ("blocked", {"a": "passed", "b": "running", **NEEDS_A}, NOW, stop("protected")),
    "required check runs": ("blocked", {"a": "running", **NEEDS_A}, NOW, AWAITS_A),
    "required check failed": ("blocked", {"a": "failed", **NEEDS_A}, NOW, LACKS_A),
    "required check may come": ("blocked", NEEDS_A, JUST_ASKED, AWAITS_A),
    "required check is overdue": ("blocked", NEEDS_A, OVERDUE, LACKS_A),
    "required check may follow another": (
        "blocked",
        {"b": "running", **NEEDS_A},
        NOW,
        wait("required-checks-open", running_checks=("b",), **A),
    ),
    "required check may follow the gate": ("blocked", {"gate": "running", **NEEDS_A}, NOW, AWAITS_A),
    "required gate is open": (
        "blocked",
        {"gate": "failed", "required": ("ecos",)},
        NOW,
        wait("required-checks-open", names=["ecos"]),
    ),
    "required gate has passed": ("blocked", {"gate": "passed", "required": ("ecos",)}, NOW, stop("protected")),
    "unstable for an unseen check": ("unstable", {"a": "passed"}, NOW, wait("unstable")),
    "unstable for the gate": ("unstable", {"gate": "failed"}, NOW, None),
    "unstable for an excused job": ("unstable", {"results": [make_check("a", "failed", is_job=True)]}, NOW, None),
    "unstable for a running check": ("unstable", {"a": "running"}, NOW, None),
    "unstable and unreadable": ("unstable", {"gate": "failed", "is_whole": False}, NOW, wait("checks-unreadable")),
}


@pytest.mark.parametrize(("state", "checks", "now", "hold"), **list_rows(STATES))
def test_state_on_github_holds_a_merge_and_only_a_check_can_be_overridden(state, checks, now, hold):
    pull = make_pull(state=state, checks=make_checks(**checks))
    assert judge_merge_state(pull, make_merge(pull, now=now)) == hold
    assert judge_merge_state(pull, make_merge(pull, now=now, despite_checks=True)) == (
        None if state == "unstable" else hold
    )
