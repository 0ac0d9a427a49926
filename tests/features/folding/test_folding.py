"""A repeated `status`, `ready` or `why` gets a new reply, and the earlier one is folded with its text kept."""

from dataclasses import replace

import pytest

from bot.features.folding.replies import ANSWERING_REPLIES, OUTDATED_REPLIES
from bot.features.folding.write import Minimize
from bot.github.writes.task import GivenUp, Performed
from bot.lab.sandbox import acts
from bot.lab.sandbox.faults import FaultPlan, Rule, Status
from bot.record.action import Reply
from bot.record.message import StatusShown
from bot.state.fold.evolve import fold_entry
from bot.state.model import State
from bot.state.snapshot import deserialize_state, serialize_state
from bot.vocabulary import CommentId, Visibility
from tests.conftest import LONG
from tests.github.virtual import NAME, Stage
from tests.replica.harness import ReplicaHarness, place
from tests.replica.virtual import Course

HERE = "WAZAA#31"


def asked(*questions: str, harness: ReplicaHarness | None = None) -> ReplicaHarness:
    harness = harness or ReplicaHarness()
    harness.flow()
    for question in questions:
        harness.say("tom", HERE, "\n".join(f"/ecos {one}" for one in question.split("; ")))
        harness.flow()
    return harness


def folded(harness: ReplicaHarness) -> list[bool]:
    return [one.minimized for one in harness.own_comments(HERE)]


def kinds(harness: ReplicaHarness) -> list[str]:
    return [one.kind for one in harness.deeds() if one.kind.startswith("comment")]


@pytest.mark.parametrize(
    ("questions", "wanted"),
    [
        (("status", "status #31", "status"), [True, True, False]),
        (("ready", "why", "next", "why"), [True, True, False, False]),
        (("status", "status #30", "ready", "ready --label docs", "ready #29"), [False] * 5),
        (("help", "help", "graph", "graph"), [False] * 4),
        (("status; why", "status"), [False, False]),
        (("status; why", "status", "why"), [True, False, False]),
        (("status", "uses #30; status", "status"), [True, False, False]),
    ],
    ids=lambda value: ", ".join(map(str, value)),
)
def test_a_reply_is_folded_once_all_of_it_was_answered_again(
    questions: tuple[str, ...], wanted: list[bool]
) -> None:
    harness = asked(*questions)

    assert folded(harness) == wanted
    assert "comment-edited" not in kinds(harness)
    assert not OUTDATED_REPLIES.of(harness.state)
    assert deserialize_state(serialize_state(harness.state)).tables == harness.state.tables


def test_questions_that_come_before_any_reply_leave_the_last_one_open() -> None:
    harness = asked()
    for login in ("tom", "rita", "anna"):
        harness.say(login, HERE, "/ecos ready")

    assert folded(asked(harness=harness)) == [True, True, False]


def test_it_is_folded_once_and_after_the_new_reply_wherever_the_replica_dies() -> None:
    first, last = (len(asked(*["status"] * count).effects) for count in (1, 2))
    for crash in range(first, last, 1 if LONG else 3):
        harness = asked(
            "status", "status", harness=ReplicaHarness(Course(crashes=frozenset({crash})))
        )
        assert kinds(harness) == ["comment-created"] * 2 + ["comment-minimized"], crash
        assert folded(harness) == [True, False], crash


def test_no_reply_waits_while_folding_fails() -> None:
    down = FaultPlan(rules=(Rule(Status(502), "POST", "/graphql", times=8),))
    harness = asked("status", harness=ReplicaHarness(plan=down))
    for _ in range(2):
        harness.say("tom", HERE, "/ecos status")
        harness.wait(5_000)

    assert folded(harness) == [False] * 3
    assert folded(asked(harness=harness)) == [True, True, False]


def test_a_reply_that_was_deleted_or_pinned_is_left_alone() -> None:
    harness = asked("status", "why")
    deleted, pinned = harness.own_comments(HERE)
    harness.act(acts.DeleteComment("anna", deleted.id))
    harness.act(acts.PinComment("anna", pinned.id))

    assert folded(asked("status", "why", harness=harness)) == [False] * 3
    assert "Failed" not in repr(harness.payloads())


def test_a_folded_reply_is_still_deleted_when_what_it_names_is_hidden() -> None:
    harness = asked("status FLUENCE#20", "status FLUENCE#20")
    assert folded(harness) == [True, False]

    harness.act(acts.ChangeVisibility("anna", place("FLUENCE#20").repo, Visibility.PRIVATE))
    assert folded(asked(harness=harness)) == []


@pytest.mark.parametrize("older", [False, True])
def test_the_replies_of_an_older_log_make_none_outdated(older: bool) -> None:
    state, marked = State(), False
    for one in asked("status", "status").history.read():
        payload = one.entry.payload.replace(b',"folds":true', b"") if older else one.entry.payload
        state = fold_entry(state, replace(one, entry=replace(one.entry, payload=payload)))
        marked |= bool(OUTDATED_REPLIES.of(state))

    assert marked is not older


def test_a_deleted_issue_leaves_nothing_in_the_state() -> None:
    harness = asked("status")
    assert ANSWERING_REPLIES.of(harness.state)

    harness.act(acts.DeleteIssue("anna", place(HERE).repo, 31))
    assert not ANSWERING_REPLIES.of(harness.flow().state)


def test_a_comment_of_a_person_is_never_folded() -> None:
    stage = Stage()
    theirs = CommentId(stage.world.act(acts.Comment("anna", NAME, 29, "Mine"), stage.now).id)

    assert stage.do(stage.task(Minimize(stage.item, theirs))).result == Performed(200, already=True)
    assert not stage.world.store.comments[theirs].minimized


def test_an_error_of_graphql_is_no_success() -> None:
    stage = Stage()
    stage.do(stage.task(Reply(stage.item, (StatusShown(stage.item),)), text="Open"))
    (reply,) = stage.world.store.comments_on(stage.item)
    stage.world.act(acts.ArchiveRepository("anna", NAME), stage.now)

    ended = stage.do(stage.task(Minimize(stage.item, reply.id))).result
    assert ended == GivenUp("GraphQL refused it: FORBIDDEN", uncertain=False, status=403)
