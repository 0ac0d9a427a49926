"""A request takes only what the person was shown, and the list warns of what is unfinished."""

import asyncio

import pytest

from bot.basics.errors import UserMistake
from bot.basics.record import replace
from bot.basics.vocabulary import Relation
from bot.features.pulls.merging.observed.dropped_work import fetch_dropped_issues, list_dropped_issues
from bot.features.pulls.merging.observed.observed_findings import add_removal_findings
from bot.features.pulls.merging.predicting.listing import fetch_merge_listing
from bot.features.pulls.merging.request.arguments import RequestMerge, ShownPull
from bot.features.pulls.merging.request.check_waivers import format_command_without_ci
from bot.features.pulls.merging.request.selection import select_pulls
from bot.features.pulls.merging.tools.service import request_merge
from bot.record.policy import Agent, Policy
from bot.record.snapshots import Actor
from bot.state.feature_tables.agents import AGENTS
from bot.state.feature_tables.attempts import AGENT_RUNS, Run
from bot.state.feature_tables.branch_inspections import BRANCH_INSPECTIONS, BranchInspection
from bot.state.feature_tables.drops import DROPS, DropStage, IssueDrop
from bot.state.feature_tables.merge_tests import UncheckedCommand
from bot.state.feature_tables.pull_tests import PULL_TESTS, CommitResult, PullTests
from bot.state.feature_tables.pushed_commits import PUSHED_COMMITS, PushedCommit
from bot.state.feature_tables.removed_work import REMOVED_WORK, RemovedWork
from bot.state.feature_tables.standing_back import RIVAL, SINGLE_ROW_KEY, RivalInstallation
from tests.api.caller_harness import RecordingCalls
from tests.features.pulls.merging.canned_harness import (
    HEAD,
    LONG_AGO,
    NEW,
    USER_IDS,
    CannedDesk,
    pin,
    show_pull,
    show_user,
)
from tests.features.pulls.merging.judge_harness import ANNA, APP, ISSUE, LIB, NOW, list_rows, wait

SHOWN_LIB = ShownPull("acme/lib#9", HEAD, "main")
SHOWN_APP = ShownPull("acme/app#9", HEAD, "main")
GAP = PullTests((CommitResult(HEAD, "base", "coder", unchecked_commands=(UncheckedCommand("lint", "words"),)),))


def make_plan(*rows, answers=()):
    """Return a desk whose issue has two pull requests."""
    desk = CannedDesk(answers=answers)
    for pull in (LIB, APP):
        desk.link(pull, ISSUE, Relation.PART_OF)
    for row in rows:
        desk.put(*row)
    return desk


def request(desk, *shown, by=ANNA, waived=(), **arguments):
    calls = RecordingCalls(desk.state, desk.send, NOW)
    asked = RequestMerge("acme/lib#5", pulls=shown, **arguments)
    asyncio.run(request_merge(calls, by, ISSUE, desk.audience, asked, waived=waived))
    return calls.submitted[0].request


def test_request_takes_only_the_shown_pull_requests():
    [requested] = request(make_plan(), SHOWN_LIB).pulls
    assert (requested.pull, requested.head, requested.despite_checks) == (LIB, HEAD, False)


def test_waiver_is_only_for_the_named_pull_request():
    made = request(make_plan(), SHOWN_LIB, SHOWN_APP, waived=[APP])
    assert {requested.pull: made.skips_tests(requested) for requested in made.pulls} == {LIB: False, APP: True}


@pytest.mark.parametrize(("listed_at", "informed_at"), [(NOW - 5, NOW - 5), (NOW + 5, NOW), (0, NOW)])
def test_request_overrules_only_what_was_written_before_its_list(listed_at, informed_at):
    assert request(make_plan(), SHOWN_LIB, listed_at=listed_at).informed_at == informed_at


REFUSALS = {
    "new commit": ([], ShownPull("acme/lib#9", NEW, "main"), ANNA, "acme/lib#9"),
    "other base": ([], ShownPull("acme/lib#9", HEAD, "side"), ANNA, "acme/lib#9"),
    "new gap": ([(PULL_TESTS, LIB, GAP)], ShownPull("acme/lib#9", HEAD, "main", gap="types"), ANNA, "acme/lib#9"),
    "no right": ([], SHOWN_LIB, Actor(USER_IDS["tom"], "tom"), "write access"),
    "stands back": ([(RIVAL, SINGLE_ROW_KEY, RivalInstallation(ISSUE, 0))], SHOWN_LIB, ANNA, "stands back"),
}


@pytest.mark.parametrize(("rows", "shown", "by", "words"), **list_rows(REFUSALS))
def test_whole_request_is_refused_if_its_list_is_outdated_or_it_may_not_be_made(rows, shown, by, words):
    with pytest.raises(UserMistake, match=words):
        request(make_plan(*rows), shown, SHOWN_APP, by=by)


def test_request_is_refused_while_merging_is_off():
    desk = make_plan()
    desk.state.policy = Policy(merge=False)
    with pytest.raises(UserMistake, match="merg"):
        request(desk, SHOWN_LIB)


FORK = show_pull() | {"head": {"sha": HEAD, "ref": "work", "repo": {"id": 77, "default_branch": "main"}}}


@pytest.mark.parametrize(
    ("shown", "written_at", "taken", "trusted"),
    [
        (show_pull(), NOW, {LIB, APP}, {LIB, APP}),
        (FORK, NOW, {LIB, APP}, {APP}),
        (show_pull(user=show_user("tom")), NOW, {APP}, {APP}),
        (show_pull(), LONG_AGO, set(), {LIB, APP}),
    ],
    ids=["by a writer", "from a fork", "by an outsider", "joined later"],
)
def test_plan_takes_no_pull_request_of_an_outsider_and_trusts_none_of_a_fork(shown, written_at, taken, trusted):
    desk = make_plan(answers={"lib/pulls/9": shown})
    listing = asyncio.run(fetch_merge_listing(ISSUE, desk.audience, desk.send, written_at))
    assert (set(listing.pulls), listing.trusted) == (taken, trusted)


@pytest.mark.parametrize(("side_pulls", "taken"), [((), (LIB, APP)), ((LIB,), (LIB,))])
def test_merge_into_a_side_branch_frees_no_dependent(side_pulls, taken):
    desk = CannedDesk()
    desk.link(APP, LIB)
    assert select_pulls([LIB, APP], desk.audience, refused={}, side_pulls=side_pulls).taken == taken


DROPPED = IssueDrop(ANNA, NOW, DropStage.OUT)
DROPS_BY_CASE = {
    "work of a run": ([(DROPS, ISSUE, DROPPED), (AGENT_RUNS, ISSUE, Run(NOW, pull=APP))], [ISSUE]),
    "stray commit": ([(DROPS, ISSUE, DROPPED), (BRANCH_INSPECTIONS, APP, BranchInspection(strays=(ISSUE,)))], [ISSUE]),
    "revert is due": ([(DROPS, ISSUE, replace(DROPPED, stage=DropStage.DUE, pull=APP))], [ISSUE]),
    "other work": ([(DROPS, ISSUE, DROPPED)], []),
}


@pytest.mark.parametrize(("rows", "issues"), **list_rows(DROPS_BY_CASE))
def test_pull_request_has_dropped_work_until_that_is_reverted(rows, issues):
    desk = CannedDesk()
    for row in rows:
        desk.put(*row)
    assert list_dropped_issues(APP, desk.state) == issues
    assert asyncio.run(fetch_dropped_issues(APP, HEAD, desk.state, desk.send)) == issues


def test_announced_test_holds_although_its_runner_has_left():
    desk = make_plan((AGENTS, "coder", Agent("coder")))
    [requested] = request(desk, ShownPull("acme/lib#9", HEAD, "main", tester="coder")).pulls
    assert requested.announced_test.profile == "coder"


def test_command_without_ci_asks_for_the_plan_again_and_repeats_no_option_that_skips_a_test():
    command = format_command_without_ci(APP, CannedDesk(pin(despite_checks=True), pin(APP)).audience)
    assert command == "ecos merge 'acme/site#9' --without-ci"


def test_head_of_a_runners_work_holds_its_merge_until_ecos_has_read_it():
    desk = CannedDesk()
    desk.put(PUSHED_COMMITS, ISSUE, (PushedCommit(LIB, HEAD),))
    desk.put(AGENT_RUNS, ISSUE, Run(NOW, pull=LIB))
    assert desk.judge() == wait("branch-unread")


def test_list_warns_of_an_open_issue_whose_work_has_left_its_pull_request():
    desk = make_plan((REMOVED_WORK, ISSUE, RemovedWork(LIB)))
    listing = asyncio.run(fetch_merge_listing(LIB, desk.audience, desk.send))
    caveats = asyncio.run(add_removal_findings((), listing.pulls, desk.state, desk.send))
    assert [(caveat.item, caveat.why) for caveat in caveats] == [(ISSUE, "work-removed")]
