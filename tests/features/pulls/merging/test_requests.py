"""What makes a request to merge: a new comment of a writer, or a confirmed list, for commits that they could see."""

import asyncio
from copy import replace
from types import SimpleNamespace

import pytest

from bot.basics.errors import UserMistake
from bot.basics.vocabulary import Permission, PinKind, Relation
from bot.features.pulls.merging.command_lookups import NEEDS, MergeListed, UnprovenHead
from bot.features.pulls.merging.command_syntax import Merge
from bot.features.pulls.merging.commands import COMMAND_HANDLER
from bot.features.pulls.merging.request.arguments import RequestMerge, ShownPull
from bot.features.pulls.merging.request.facts import (
    MergeCleared,
    MergeEnded,
    MergeHeadMoved,
    MergeRequested,
    MergeStepDue,
)
from bot.features.pulls.merging.rules import decide_merging, list_cancellations
from bot.features.pulls.merging.tools import service
from bot.github.own.agent_mark import render_agent_mark
from bot.orchestrator.inputs.command_answer import Speaker
from bot.orchestrator.inputs.situation import Situation
from bot.record.detail import Details
from bot.record.inbound import CommentWritten
from bot.record.link import Origin, Provenance
from bot.record.observed import DecisionObservations, EarlierCommandOutcome
from bot.record.policy import Agent, Policy
from bot.record.snapshots import Actor
from bot.state.feature_tables.merge_tests import UncheckedCommand
from bot.state.feature_tables.merges import MERGE_REQUESTS, LibraryPin, MergeRequest, MergeStage
from bot.state.feature_tables.pull_tests import PULL_TESTS, CommitResult, PullTests
from bot.state.feature_tables.standing_back import RIVAL, SINGLE_ROW_KEY, RivalInstallation
from tests.features.pulls.merging.canned_harness import (
    HEAD,
    LONG_AGO,
    NEW,
    TIP,
    USER_IDS,
    CannedDesk,
    format_time,
    pin,
    show_pull,
)
from tests.features.pulls.merging.judge_harness import ANNA, APP, ASKED_AT, ISSUE, LIB, NOW, SITE, list_rows

TOM = Actor(USER_IDS["tom"], "tom")
PULL = "lib/pulls/9"


def make_plan(answers=()):
    """Return a desk on which both ``LIB`` and ``APP`` close ``ISSUE``."""
    desk = CannedDesk(answers=answers)
    desk.link(LIB, ISSUE, Relation.CLOSES)
    desk.link(APP, ISSUE, Relation.CLOSES)
    return desk


def list_for_comment(desk, *, author=ANNA, edited=False, words="/ecos merge"):
    """Return what is gathered for a comment on ``ISSUE`` at the time ``ASKED_AT``."""

    async def send_calls(calls):
        return [await desk.send(call) for call in calls]

    async def read_texts(request):
        return SimpleNamespace(contents={"body": words})

    comment = SimpleNamespace(author=author, body="body", created_at=ASKED_AT)
    written = CommentWritten(source=None, item=desk.state.items[ISSUE], comment=comment, edited=edited)
    asked = SimpleNamespace(
        inbound=written, commands=[(Merge(), ISSUE)], state=desk.state, own=1, app=desk.state.app, wanted=set(), now=NOW
    )
    details, _ = asyncio.run(NEEDS.ask(asked, SimpleNamespace(send_calls=send_calls, read_texts=read_texts)))
    return Details(*details).get(MergeListed)


@pytest.mark.parametrize(
    "comment",
    [{"edited": True}, {"author": Actor(1, "app", bot=True)}, {"words": render_agent_mark("0a")}, {"words": None}],
    ids=["edited", "of a bot", "of an agent", "erased"],
)
def test_only_a_persons_new_comment_lists_a_merge(comment):
    assert list_for_comment(make_plan(), **comment) is None


@pytest.mark.parametrize(("repository", "may_write"), [("lib", False), ("app", False), ("site", True)])
def test_comment_takes_write_rights_in_its_thread_and_for_each_pull_request(repository, may_write):
    desk = make_plan({f"{repository}/collaborators/ada/permission": 404})
    assert list_for_comment(desk, author=Actor(USER_IDS["ada"], "ada")).may_write is may_write


def happen(event, at):
    return [{"id": 1, "event": event, "created_at": format_time(at)}]


HEADS = {
    "unchanged since before the comment": (ASKED_AT - 1_000, NEW, 0, [], True),
    "seen before the comment": (ASKED_AT, HEAD, ASKED_AT - 1, [], True),
    "seen with the comment": (ASKED_AT, HEAD, ASKED_AT, [], False),
    "seen at no known time": (ASKED_AT, HEAD, 0, [], False),
    "another was seen": (ASKED_AT, NEW, LONG_AGO, [], False),
    "retargeted": (NOW, HEAD, LONG_AGO, happen("base_ref_changed", ASKED_AT), False),
    "pushed back to it": (NOW, HEAD, LONG_AGO, happen("head_ref_force_pushed", NOW), False),
    "retargeted earlier": (NOW, HEAD, LONG_AGO, happen("base_ref_changed", ASKED_AT - 1_000), True),
    "labelled": (NOW, HEAD, LONG_AGO, happen("labeled", NOW), True),
    "events hidden": (NOW, HEAD, LONG_AGO, 404, False),
}


@pytest.mark.parametrize(("updated_at", "seen", "seen_at", "events", "is_proven"), **list_rows(HEADS))
def test_comment_speaks_only_for_a_head_that_is_provably_older(updated_at, seen, seen_at, events, is_proven):
    desk = make_plan({PULL: show_pull(updated_at=format_time(updated_at)), "lib/issues/9/events": events})
    desk.state.head_commits = desk.state.head_commits.set(LIB, seen)
    desk.state.head_reported_at = desk.state.head_reported_at.set(LIB, seen_at)
    assert [head.pull for head in list_for_comment(desk).unproven] == ([] if is_proven else [LIB])


LISTED = MergeListed((pin(),), (), (), may_write=True)


def answer_comment(desk, *, command=Merge(), listed=LISTED, comment=1, late=None):
    speaker = Speaker(
        Provenance(ANNA.id, "anna", Permission.WRITE), ASKED_AT, "body", Origin(ISSUE, comment), late=late
    )
    observed = DecisionObservations(NOW, desk.state.app, details=Details(*filter(None, [listed])))
    answer = COMMAND_HANDLER.answer(command, speaker, Situation("cause", observed, desk.state))
    return answer.message, [fact.request for fact in answer.facts if isinstance(fact, MergeRequested)]


@pytest.mark.parametrize("despite_checks", [False, True])
def test_comment_requests_the_listed_commits_in_the_name_and_at_the_time_of_its_writer(despite_checks):
    _, requests = answer_comment(CannedDesk(), command=Merge(despite_checks))
    assert requests == [MergeRequest(ANNA, ASKED_AT, (pin(),), despite_checks)]


REFUSALS = {
    "no-new-comment": {"listed": None},
    "no-right": {"listed": replace(LISTED, may_write=False)},
    "nothing": {"listed": replace(LISTED, pulls=())},
    "changed": {"listed": replace(LISTED, unproven=(UnprovenHead(LIB, HEAD, NOW),))},
    "overruled": {"late": SimpleNamespace(earlier=EarlierCommandOutcome.RAN)},
}


@pytest.mark.parametrize(("why", "comment"), [*REFUSALS.items(), ("no-new-comment", {"comment": 0})])
def test_comment_is_refused(why, comment):
    message, requests = answer_comment(CannedDesk(), **comment)
    assert (message.why, requests) == (why, [])


def confirm(desk, *shown, person=ANNA, waived=(), **options):
    """Confirm a list on the terminal or the dashboard, and return the request that is logged."""
    logged = []

    async def submit(call):
        logged.append(call.request)

    ports = SimpleNamespace(now=lambda: NOW, github=desk)
    calls = SimpleNamespace(replica=desk, ports=ports, submit_and_await_decision=submit)
    asyncio.run(
        service.request_merge(calls, person, ISSUE, desk.audience, RequestMerge("", shown, **options), waived=waived)
    )
    return logged[0]


SHOWN = ShownPull("acme/lib#9", HEAD, "main")


def test_confirmed_list_requests_only_what_was_shown_and_overrides_only_what_was_named():
    request = confirm(make_plan(), SHOWN, listed_at=ASKED_AT)
    assert [(requested.pull, requested.head, requested.despite_checks) for requested in request.pulls] == [
        (LIB, HEAD, False)
    ]
    assert (request.by, request.at, request.informed_at, request.despite_checks) == (ANNA, NOW, ASKED_AT, False)
    request = confirm(make_plan(), SHOWN, replace(SHOWN, item="acme/app#9"), waived=[APP], listed_at=NOW + 1)
    assert [requested.despite_checks for requested in request.pulls] == [False, True]
    assert request.informed_at == NOW


@pytest.mark.parametrize(
    ("shown", "more", "words"),
    [
        ([replace(SHOWN, head=NEW)], {}, "has changed"),
        ([replace(SHOWN, base="side")], {}, "has changed"),
        ([], {}, "No open pull request"),
        ([SHOWN], {"person": TOM}, "write access"),
        ([SHOWN], {"waived": [SITE]}, "not among"),
    ],
)
def test_confirmed_list_is_refused(shown, more, words):
    with pytest.raises(UserMistake, match=words):
        confirm(make_plan(), *shown, **more)


def test_list_that_did_not_name_a_gap_of_the_test_is_outdated():
    desk = make_plan()
    result = CommitResult(HEAD, TIP, "kilo", unchecked_commands=(UncheckedCommand("lint", "words"),))
    desk.put(PULL_TESTS, LIB, PullTests((result,)))
    desk.state.policy = Policy(merge=True, agents=(Agent("kilo"),))
    assert confirm(desk, replace(SHOWN, tester="kilo", gap="lint")).pulls[0].announced_test.profile == "kilo"
    with pytest.raises(UserMistake, match="has changed"):
        confirm(desk, replace(SHOWN, tester="kilo", gap=""))


def test_nothing_is_requested_while_the_installation_stands_back():
    desk = make_plan()
    desk.put(RIVAL, SINGLE_ROW_KEY, RivalInstallation(LIB, NOW, NOW))
    message, requests = answer_comment(desk)
    assert (message.why, requests) == ("stood-back", [])
    with pytest.raises(UserMistake, match="stands back"):
        confirm(desk, SHOWN)


def test_comment_that_cancels_requests_nothing():
    assert answer_comment(CannedDesk(), command=Merge(cancel=True))[1] == []


def test_nothing_is_requested_while_merging_is_off():
    desk = make_plan()
    desk.state.policy = Policy(merge=False)
    message, requests = answer_comment(desk)
    assert (message.why, requests) == ("off", [])
    with pytest.raises(UserMistake, match="Merging is off"):
        confirm(desk, SHOWN)


@pytest.mark.parametrize(
    ("item", "pulls", "cancelled"), [(SITE, (), [LIB]), (LIB, (), [LIB]), (ISSUE, (LIB, APP), [LIB]), (ISSUE, (), [])]
)
def test_cancellation_ends_the_waiting_merges_of_its_item_in_any_request(item, pulls, cancelled):
    desk = CannedDesk(pin(), pin(APP, stage=MergeStage.MERGED))
    assert list_cancellations(item, pulls, desk.state) == tuple(
        MergeEnded(SITE, pull, MergeStage.CANCELLED) for pull in cancelled
    )


STEPS = {
    "due": ({}, {}, True),
    "cancelled meanwhile": ({"stage": MergeStage.CANCELLED}, {}, False),
    "of a replaced request": ({}, {"at": ASKED_AT - 1}, False),
    "of another pull request": ({}, {"pull": APP}, False),
    "a stop": ({}, {"stage": MergeStage.CONFLICT}, False),
    "a new head": ({}, {"new_head": NEW}, False),
    "a late update": ({}, {"old_head": HEAD}, False),
}


@pytest.mark.parametrize(("requested", "step", "is_written"), **list_rows(STEPS))
def test_only_the_step_to_merge_a_waiting_pull_request_of_the_current_request_is_written(requested, step, is_written):
    desk = CannedDesk(pin(**requested))
    due = replace(MergeStepDue(SITE, ASKED_AT, LIB, MergeStage.WAITING, base_commit=TIP), **step)
    decision = decide_merging(due, Situation("cause", DecisionObservations(NOW, desk.state.app), desk.state))
    assert bool(decision.actions) is is_written


@pytest.mark.parametrize(
    ("fact", "changes"),
    [
        (MergeHeadMoved(SITE, LIB, NEW), {"head": NEW, "pins": (), "ready_at": NOW}),
        (MergeHeadMoved(SITE, LIB, NEW, merges_base=True), {"head": NEW, "ready_at": NOW}),
        (MergeCleared(SITE, LIB, TIP), {"judged_base": TIP}),
        (MergeEnded(SITE, LIB, MergeStage.CONFLICT), {"stage": MergeStage.CONFLICT}),
    ],
    ids=["a request covers one move of its pins", "update", "cleared", "stopped"],
)
@pytest.mark.parametrize("stage", [MergeStage.WAITING, MergeStage.CANCELLED])
def test_step_changes_only_its_own_pull_request_and_only_while_that_waits(fact, changes, stage):
    requested = pin(stage=stage, pins=(LibraryPin(APP.repo, "uv", "app", PinKind.COMMIT),))
    desk = CannedDesk(requested, pin(APP))
    desk.tell(fact)
    changed = replace(requested, **changes) if stage is MergeStage.WAITING else requested
    assert MERGE_REQUESTS.of(desk.state)[SITE].pulls == (changed, pin(APP))
