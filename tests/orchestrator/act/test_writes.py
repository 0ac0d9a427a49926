import pytest

from bot.basics.vocabulary import CommentId, Index, InstallationId, Instant, IssueId, Relation, RepoId, TextId, UserId
from bot.features.plans.drafts.details import LINK_THEORY_ASPECT
from bot.features.plans.native.facts import MirrorLink
from bot.features.plans.rollup.comment import ROLL_UP_ASPECT
from bot.github.writes.task import EarlierAttempts, WriteTask
from bot.orchestrator.act.action_run import compute_earliest_repeat_time
from bot.orchestrator.act.write_kind import LateWriteHarm
from bot.orchestrator.act.write_table import get_write_kind
from bot.record.action import (
    BLOCKED_LABEL,
    Action,
    ActionId,
    React,
    Reaction,
    RefreshItemAspect,
    Reply,
    Restore,
    WithdrawOwnComment,
)
from bot.record.link import Link
from tests.github.virtual import REPOSITORY_NAME

ITEM, OTHER = IssueId(RepoId(7), 29), IssueId(RepoId(7), 30)
ACTIONS: list[Action] = [
    Reply(ITEM, ()),
    React(ITEM, CommentId(1), Reaction.EYES),
    WithdrawOwnComment(ITEM, CommentId(1)),
    RefreshItemAspect(ITEM, ROLL_UP_ASPECT),
    RefreshItemAspect(ITEM, BLOCKED_LABEL),
    RefreshItemAspect(ITEM, LINK_THEORY_ASPECT),
    MirrorLink(Link(ITEM, Relation.PART_OF, OTHER)),
    MirrorLink(Link(ITEM, Relation.DEPENDS_ON, OTHER)),
]


def test_different_action_kinds_have_different_queue_targets() -> None:
    assert len({get_write_kind(action).target(action) for action in ACTIONS}) == len(ACTIONS)


def test_actions_that_edit_the_same_issue_body_share_a_queue_target() -> None:
    section, edit = RefreshItemAspect(ITEM, LINK_THEORY_ASPECT), Restore(ITEM, TextId("a"), None)

    assert get_write_kind(section).target(section) == get_write_kind(edit).target(edit)


@pytest.mark.parametrize(
    ("first", "second"),
    [
        (Reply(ITEM, ()), Reply(OTHER, ())),
        (RefreshItemAspect(ITEM, ROLL_UP_ASPECT), RefreshItemAspect(OTHER, ROLL_UP_ASPECT)),
        (MirrorLink(Link(ITEM, Relation.PART_OF, OTHER)), MirrorLink(Link(OTHER, Relation.PART_OF, ITEM))),
    ],
)
def test_actions_on_different_issues_have_different_queue_targets(first: Action, second: Action) -> None:
    assert get_write_kind(first).target(first) != get_write_kind(second).target(second)
    assert get_write_kind(first).target(first) == get_write_kind(first).target(first)


@pytest.mark.parametrize("action", ACTIONS)
def test_retry_after_uncertain_attempt_is_delayed_only_if_it_could_create_a_duplicate(action: Action) -> None:
    tries = EarlierAttempts(1, Instant(1_000), Instant(5_000), uncertain=True)
    task = WriteTask(ActionId("a"), action, REPOSITORY_NAME, InstallationId(1), UserId(1), Index(1), tries=tries)

    waits = get_write_kind(action).late_write_harm is LateWriteHarm.TWIN
    assert compute_earliest_repeat_time(task) == (25_000 if waits else 0)
