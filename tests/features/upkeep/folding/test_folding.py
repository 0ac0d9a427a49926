"""A repeated `status`, `ready` or `why` gets a new reply, and the earlier reply is minimized with its text kept."""

from copy import replace

import pytest

from bot.basics.vocabulary import CommentId, Visibility
from bot.features.upkeep.folding.replies import ANSWERING_REPLIES, OUTDATED_REPLIES
from bot.features.upkeep.folding.write import MinimizeComment
from bot.github.writes.task import GivenUp, WritePerformed
from bot.lab.sandbox import acts
from bot.lab.sandbox.faults import ErrorStatus, FaultSchedule, Rule
from bot.record.action import Reply
from bot.record.message import StatusShown
from bot.state.fold.evolve import fold_entry
from bot.state.model import State
from bot.state.snapshot import deserialize_state, serialize_state
from tests.conftest import LONG
from tests.github.virtual import REPOSITORY_NAME, ActionHarness
from tests.replica.harness import ReplicaHarness, parse_issue_name
from tests.replica.virtual import SimulationSettings

pytestmark = pytest.mark.slow

HERE = "WAZAA#31"


def asked(*questions: str, harness: ReplicaHarness | None = None) -> ReplicaHarness:
    harness = harness or ReplicaHarness()
    harness.run_until_idle()
    for question in questions:
        harness.comment("tom", HERE, "\n".join(f"/ecos {command}" for command in question.split("; ")))
        harness.run_until_idle()
    return harness


def folded(harness: ReplicaHarness) -> list[bool]:
    return [comment.minimized for comment in harness.list_own_comments(HERE)]


def kinds(harness: ReplicaHarness) -> list[str]:
    return [effect.kind for effect in harness.iter_app_writes() if effect.kind.startswith("comment")]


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
def test_reply_is_minimized_once_all_its_questions_are_answered_again(
    questions: tuple[str, ...], wanted: list[bool]
) -> None:
    harness = asked(*questions)

    assert folded(harness) == wanted
    assert "comment-edited" not in kinds(harness)
    assert not OUTDATED_REPLIES.of(harness.state)
    assert deserialize_state(serialize_state(harness.state)).tables == harness.state.tables


def test_burst_of_identical_commands_minimizes_all_but_the_last_reply() -> None:
    harness = asked()
    for login in ("tom", "rita", "anna"):
        harness.comment(login, HERE, "/ecos ready")

    assert folded(asked(harness=harness)) == [True, True, False]


@pytest.mark.long
def test_old_reply_is_minimized_once_after_the_new_reply_despite_a_crash() -> None:
    first, last = (len(asked(*["status"] * count).effects) for count in (1, 2))
    for crash in range(first, last, 1 if LONG else 3):
        harness = asked("status", "status", harness=ReplicaHarness(SimulationSettings(crashes=frozenset({crash}))))
        assert kinds(harness) == ["comment-created"] * 2 + ["comment-minimized"], crash
        assert folded(harness) == [True, False], crash


def test_failure_to_minimize_old_replies_does_not_delay_new_replies() -> None:
    down = FaultSchedule(rules=(Rule(ErrorStatus(502), "POST", "/graphql", times=8),))
    harness = asked("status", harness=ReplicaHarness(plan=down))
    for _ in range(2):
        harness.comment("tom", HERE, "/ecos status")
        harness.wait(5_000)

    assert folded(harness) == [False] * 3
    assert folded(asked(harness=harness)) == [True, True, False]


def test_deleted_or_pinned_reply_is_not_minimized() -> None:
    harness = asked("status", "why")
    deleted, pinned = harness.list_own_comments(HERE)
    harness.act(acts.DeleteComment("anna", deleted.id))
    harness.act(acts.PinComment("anna", pinned.id))

    assert folded(asked("status", "why", harness=harness)) == [False] * 3
    assert "Failed" not in repr(harness.list_payloads())


def test_minimized_reply_is_deleted_when_a_repository_it_names_becomes_private() -> None:
    harness = asked("status FLUENCE#20", "status FLUENCE#20")
    assert folded(harness) == [True, False]

    harness.act(acts.ChangeVisibility("anna", parse_issue_name("FLUENCE#20").repo, Visibility.PRIVATE))
    assert folded(asked(harness=harness)) == []


@pytest.mark.parametrize("older", [False, True])
def test_replaying_a_log_from_an_older_version_marks_no_reply_as_outdated(older: bool) -> None:
    state, marked = State(), False
    for committed in asked("status", "status").history.read():
        payload = committed.entry.payload.replace(b',"folds":true', b"") if older else committed.entry.payload
        state = fold_entry(state, replace(committed, entry=replace(committed.entry, payload=payload)))
        marked |= bool(OUTDATED_REPLIES.of(state))

    assert marked is not older


def test_deleting_an_issue_removes_its_tracked_replies_from_the_state() -> None:
    harness = asked("status")
    assert ANSWERING_REPLIES.of(harness.state)

    harness.act(acts.DeleteIssue("anna", parse_issue_name(HERE).repo, 31))
    assert not ANSWERING_REPLIES.of(harness.run_until_idle().state)


def test_comment_by_a_person_is_never_minimized() -> None:
    stage = ActionHarness()
    theirs = CommentId(stage.world.act(acts.Comment("anna", REPOSITORY_NAME, 29, "Mine"), stage.now).id)

    assert stage.do(stage.task(MinimizeComment(stage.item, theirs))).result == WritePerformed(200, already=True)
    assert not stage.world.store.comments[theirs].minimized


def test_graphql_error_while_minimizing_a_reply_is_reported_as_failure() -> None:
    stage = ActionHarness()
    stage.do(stage.task(Reply(stage.item, (StatusShown(stage.item),)), text="Open"))
    (reply,) = stage.world.store.comments_on(stage.item)
    stage.world.act(acts.ArchiveRepository("anna", REPOSITORY_NAME), stage.now)

    ended = stage.do(stage.task(MinimizeComment(stage.item, reply.id))).result
    assert ended == GivenUp(
        "GraphQL refused it: FORBIDDEN Resource not accessible by integration", uncertain=False, status=403
    )
