"""Who may have ecos merge, for which commits a comment speaks, and which later words hold a merge."""

import asyncio
from copy import replace

import pytest

from bot.basics.vocabulary import IssueId, Relation
from bot.features.pulls.merging.observed.later_words import is_overruled, judge_unread_words
from bot.features.pulls.merging.predicting.listing import fetch_merge_listing, may_merge
from bot.github.own.agent_mark import render_agent_mark
from bot.orchestrator.inputs.command_answer import DASHBOARD_OPERATOR
from bot.record.snapshots import Actor, Branches
from bot.state.feature_tables.branches import BRANCHES
from bot.state.feature_tables.repairs import REPAIRS, RepairState, Request
from tests.features.pulls.merging.canned_harness import (
    HEAD,
    LONG_AGO,
    USER_IDS,
    CannedDesk,
    format_time,
    pin,
    show_branch,
    show_item,
    show_pull,
    show_user,
)
from tests.features.pulls.merging.judge_harness import ANNA, APP, ASKED_AT, ISSUE, LIB, NOW, list_rows, stop, wait

TOM, RITA, ADA = (Actor(USER_IDS[login], login) for login in ("tom", "rita", "ada"))


@pytest.mark.parametrize(
    ("person", "may_write", "may_triage"),
    [
        (ADA, True, True),
        (ANNA, True, True),
        (TOM, False, True),
        (RITA, False, False),
        (Actor(ANNA.id, "anna", bot=True), False, False),
        (Actor(ANNA.id, ""), False, False),
        (Actor(TOM.id, "anna"), False, False),
    ],
    ids=["admin", "writer", "triager", "reader", "bot", "deleted", "login of another account"],
)
def test_only_a_person_with_the_role_may_merge_or_ask_for_changes(person, may_write, may_triage):
    remote = CannedDesk().remote
    assert asyncio.run(remote.may_write(person)) is may_write
    assert asyncio.run(remote.may_triage(person)) is may_triage


@pytest.mark.parametrize(
    ("person", "pulls", "may"),
    [
        (ANNA, [LIB], True),
        (ANNA, [LIB, APP], False),
        (ANNA, [IssueId(99, 1)], False),
        (DASHBOARD_OPERATOR, [APP], True),
    ],
)
def test_merge_takes_write_rights_in_each_repository(person, pulls, may):
    desk = CannedDesk(answers={"app/collaborators/anna/permission": 404})
    assert asyncio.run(may_merge(person, pulls, desk.state, desk.send)) is may


def restrict_to(*logins):
    return {"lib/branches/main/protection": {"restrictions": {"users": [*map(show_user, logins)]}}}


HIDDEN_RULE = {"lib/branches/main": show_branch(protected=True)}
PUSHES = {
    "no rule": ({}, ANNA, False, None),
    "rule without a list": ({"lib/branches/main/protection": {}}, ANNA, False, None),
    "on the list": (restrict_to("anna"), ANNA, False, None),
    "not on the list": (restrict_to("tom") | {"/user": show_user("anna")}, ANNA, True, "protected"),
    "administrator": (restrict_to("tom"), ADA, False, None),
    "operator": (restrict_to("tom"), DASHBOARD_OPERATOR, False, None),
    "ruleset": ({"lib/rules/branches/main": [{"type": "deletion"}, {"type": "update"}]}, ADA, False, "protected"),
    "other ruleset": ({"lib/rules/branches/main": [{"type": "deletion"}]}, ANNA, False, None),
    "only a ruleset": ({"lib/branches/main": {"protected": True, "protection": {"enabled": False}}}, ANNA, False, None),
    "second on the list": (restrict_to("tom", "anna"), ANNA, False, None),
    "branch hidden": ({"lib/branches/main": 404}, ANNA, False, "forbidden"),
    "list hidden from the App": (HIDDEN_RULE | {"/user": show_user("anna")}, ANNA, False, "pushers-unknown"),
    "list hidden from the own token": (HIDDEN_RULE | {"/user": show_user("anna")}, ANNA, True, None),
    "list hidden from another's token": (HIDDEN_RULE | {"/user": show_user("tom")}, ANNA, True, "pushers-unknown"),
}


@pytest.mark.parametrize(("answers", "person", "as_user", "refusal"), **list_rows(PUSHES))
def test_ecos_merges_only_for_somebody_who_could_push_to_the_base(answers, person, as_user, refusal):
    remote = CannedDesk(answers=answers).remote
    assert asyncio.run(remote.find_push_refusal(person, "main", as_user=as_user)) == refusal


FORK = {**show_pull(), "head": {"sha": HEAD, "ref": "work", "repo": {"id": 77}}}
LISTINGS = {
    "of a writer": (ISSUE, show_pull(), True, True),
    "from a fork": (ISSUE, FORK, True, False),
    "of an outsider": (ISSUE, show_pull(user=show_user("tom")), False, False),
    "of an outsider, named alone": (LIB, show_pull(user=show_user("tom")), True, False),
    "closed": (ISSUE, show_pull(state="closed"), False, False),
}


@pytest.mark.parametrize(("item", "shown", "is_listed", "is_trusted"), **list_rows(LISTINGS))
def test_plan_lists_no_outsider_and_only_a_writers_own_branch_is_tested_or_updated(item, shown, is_listed, is_trusted):
    desk = CannedDesk(answers={"lib/pulls/9": shown, **HIDDEN_RULE})
    desk.link(LIB, ISSUE, Relation.CLOSES)
    listing = asyncio.run(fetch_merge_listing(item, desk.audience, desk.send))
    assert (LIB in listing.pulls, LIB in listing.trusted, LIB in listing.updatable) == (
        is_listed,
        is_trusted,
        is_trusted,
    )


@pytest.mark.parametrize(
    ("shown", "requested"),
    [
        (show_pull(), pin()),
        (show_pull(draft=True), pin(ready_at=0)),
        (show_pull(base="side"), pin(base="side", is_for_side_branch=True)),
        (show_pull(mergeable_state="behind"), pin(may_update=True)),
    ],
    ids=["plain", "draft", "side branch", "behind"],
)
def test_list_pins_what_github_shows(shown, requested):
    desk = CannedDesk(answers={"lib/pulls/9": shown})
    (listed,) = asyncio.run(fetch_merge_listing(LIB, desk.audience, desk.send)).build_requested_pulls(desk.state)
    assert replace(listed, announced_test=requested.announced_test) == requested


@pytest.mark.parametrize(
    ("library", "listed"), [({}, [LIB, APP]), ({"base": "side"}, [LIB]), ({"user": show_user("tom")}, [])]
)
def test_list_leaves_out_what_needs_a_pull_request_that_will_not_reach_its_default_branch(library, listed):
    desk = CannedDesk(answers={"lib/pulls/9": show_pull(**library), "lib/issues/9": show_item(LIB)})
    for pull in (LIB, APP):
        desk.link(pull, ISSUE, Relation.CLOSES)
    desk.link(APP, LIB)
    assert [*asyncio.run(fetch_merge_listing(ISSUE, desk.audience, desk.send)).pulls] == listed


@pytest.mark.parametrize(("written_at", "is_listed"), [(LONG_AGO, False), (LONG_AGO + 1, True)])
def test_comment_covers_only_the_pull_requests_that_were_in_the_plan_before_it(written_at, is_listed):
    desk = CannedDesk()
    desk.link(LIB, ISSUE, Relation.CLOSES)
    assert (LIB in asyncio.run(fetch_merge_listing(ISSUE, desk.audience, desk.send, written_at)).pulls) is is_listed


LISTED_AT = ASKED_AT - 9_500
KNOWN_REQUESTS = {
    "repair": (Request("asked:1", LISTED_AT + 1, written=LISTED_AT - 500), True),
    "review": (Request("review", NOW, reviewer=TOM.id, written=NOW), True),
    "known to the list": (Request("asked:1", LISTED_AT, written=LISTED_AT), False),
    "written before the list": (Request("asked:1", NOW, written=LISTED_AT - 501), False),
    "of an agent": (Request("asked:1", NOW, written=NOW, by_agent=True), False),
    "ecos's own test": (Request("dependency-changed:1", NOW, written=NOW), False),
}


@pytest.mark.parametrize(("change", "overrules"), **list_rows(KNOWN_REQUESTS))
def test_only_a_persons_request_for_changes_after_the_list_overrules_a_merge(change, overrules):
    desk = CannedDesk(listed_at=LISTED_AT)
    desk.put(REPAIRS, LIB, RepairState(requests=(change,)))
    assert is_overruled(LIB, desk.request, desk.state) is overrules


def review(login, state, number=1, at=NOW, body=""):
    return {"id": number, "user": show_user(login), "state": state, "submitted_at": format_time(at), "body": body}


def comment(body="/ecos repair no", login="tom", at=NOW, number=LIB.number):
    times = dict.fromkeys(("created_at", "updated_at"), format_time(at))
    return [{"id": 1, "user": show_user(login), "body": body, "issue_url": f"issues/{number}", **times}]


REVIEWS = "lib/pulls/9/reviews"
COMMENTS = "lib/issues/comments"
STOP = stop("changes-requested")
UNREAD = wait("unread-command", LIB)
WORDS = {
    "review": ({REVIEWS: [review("tom", "CHANGES_REQUESTED", at=ASKED_AT)]}, STOP),
    "earlier review": ({REVIEWS: [review("tom", "CHANGES_REQUESTED", at=ASKED_AT - 1_000)]}, None),
    "review of a reader": ({REVIEWS: [review("rita", "CHANGES_REQUESTED")]}, None),
    "then approved": ({REVIEWS: [review("tom", "APPROVED", 2), review("tom", "CHANGES_REQUESTED")]}, None),
    "then commented": ({REVIEWS: [review("tom", "CHANGES_REQUESTED"), review("tom", "COMMENTED", 2)]}, STOP),
    "another approved": ({REVIEWS: [review("tom", "CHANGES_REQUESTED"), review("ada", "APPROVED", 2)]}, STOP),
    "command": ({COMMENTS: comment()}, UNREAD),
    "command in a review": ({REVIEWS: [review("tom", "COMMENTED", body="/ecos repair no")]}, UNREAD),
    "command on a line": ({"lib/pulls/9/comments": comment()}, UNREAD),
    "command on its issue": ({COMMENTS: comment(number=ISSUE.number)}, wait("unread-command", ISSUE)),
    "command on its plan": ({"site/issues/comments": comment()}, wait("unread-command", IssueId(3, 9))),
    "command elsewhere": ({COMMENTS: comment(number=77)}, None),
    "command of a reader": ({COMMENTS: comment(login="rita")}, None),
    "command of an agent": ({COMMENTS: comment(f"{render_agent_mark('0a')}\n/ecos repair no")}, None),
    "command on another pull request": ({"app/issues/comments": comment(), "lib/issues/comments": []}, None),
    "plain comment": ({COMMENTS: comment("Nice.")}, None),
    "command that may still come": ({COMMENTS: comment(at=NOW - 1_199_000)}, UNREAD),
    "command that never came": ({COMMENTS: comment(at=NOW - 1_200_000)}, None),
}


def judge_words(desk):
    desk.link(LIB, ISSUE, Relation.CLOSES)
    return asyncio.run(judge_unread_words(desk.make_candidate(), desk.remote))


@pytest.mark.parametrize(("answers", "hold"), **list_rows(WORDS))
def test_word_that_polling_has_not_brought_holds_a_merge(answers, hold):
    assert judge_words(CannedDesk(answers=answers)) == hold


@pytest.mark.parametrize(("age", "hold"), [(29_000, UNREAD), (30_000, None)])
def test_command_in_a_thread_that_ecos_has_seen_change_holds_a_merge_only_for_a_moment(age, hold):
    desk = CannedDesk(answers={COMMENTS: comment(at=NOW - age)})
    desk.observe(LIB, updated_at=NOW - age)
    assert judge_words(desk) == hold


@pytest.mark.parametrize(("asked_at", "hold"), [(NOW, None), (NOW + 500, UNREAD), (NOW + 1_000, None)])
def test_command_in_the_second_of_a_request_holds_it_unless_it_made_that_request(asked_at, hold):
    desk = CannedDesk(answers={COMMENTS: comment()}, at=asked_at)
    desk.observe(LIB, updated_at=NOW)
    assert judge_words(desk) == hold


def test_unread_command_from_before_the_request_holds_a_merge():
    assert judge_words(CannedDesk(answers={COMMENTS: comment()}, at=NOW + 1_000)) == UNREAD


@pytest.mark.parametrize(("read_until", "hold"), [(NOW - 1_000, STOP), (NOW, None)])
def test_unread_review_from_before_the_request_stops_the_merge_of_an_agents_pull_request(read_until, hold):
    desk = CannedDesk(answers={REVIEWS: [review("tom", "CHANGES_REQUESTED")]}, at=NOW + 1_000)
    desk.put(BRANCHES, LIB, Branches(head="work", base=""))
    desk.put(REPAIRS, LIB, RepairState(maker="kilo"))
    desk.observe(LIB, updated_at=read_until)
    assert judge_words(desk) == hold


@pytest.mark.parametrize(
    ("permissions", "is_forbidden"),
    [({"contents": "write"}, False), ({"contents": "read"}, True), ({}, True), (None, False)],
    ids=["granted", "read only", "not granted", "not shown"],
)
def test_app_is_forbidden_to_merge_only_if_github_shows_that_it_lacks_the_right(permissions, is_forbidden):
    grant = 404 if permissions is None else {"id": 1, "account": show_user("anna"), "permissions": permissions}
    remote = CannedDesk(answers={"/app/installations/1": grant}).remote
    assert asyncio.run(remote.is_app_forbidden_to_merge()) is is_forbidden
