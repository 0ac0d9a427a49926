"""The order in which actions run: one per target, replies before cosmetic updates, log order, and a
concurrency limit.
"""

from collections.abc import Iterator

from bot.basics.vocabulary import CommentId, Instant, Term
from bot.features.plans.drafts.details import LINK_THEORY_ASPECT, SECTION_ASPECTS
from bot.features.plans.rollup.comment import ROLL_UP_ASPECT
from bot.orchestrator.act.action_queue import ActionQueue
from bot.orchestrator.act.write_table import get_write_kind
from bot.record.action import (
    Action,
    ActionId,
    React,
    Reaction,
    RefreshItemAspect,
    Reply,
    WithdrawOwnComment,
    make_action_id,
)
from bot.record.fact import InstallationObserved
from bot.record.message import HelpShown
from bot.record.payload import Attempting, Done, Failed
from tests.orchestrator.decider import HERE, OWNER
from tests.orchestrator.harness import build_log_with_outbox, make_issue_ids
from tests.state.logs import START, LogBuilder

FIRST, SECOND, THIRD = make_issue_ids(3)
REPLY = Reply(FIRST, (HelpShown(),))
LINKS = RefreshItemAspect(FIRST, ROLL_UP_ASPECT)
LATER = Instant(START + 60_000)


def agenda_of(log: LogBuilder, most: int = 8) -> ActionQueue:
    agenda = ActionQueue(lambda: log.state, most)
    agenda.rebuild()
    return agenda


def taken(agenda: ActionQueue, now: Instant = START) -> Iterator[ActionId]:
    while (action := agenda.take(now)) is not None:
        yield action


def actions(log: LogBuilder, agenda: ActionQueue, now: Instant = START) -> list[Action]:
    return [log.state.outbox[action].action for action in taken(agenda, now)]


def test_replies_run_before_earlier_reactions_and_rollup_refreshes() -> None:
    eyes = React(THIRD, None, Reaction.EYES)
    reply = Reply(SECOND, (HelpShown(),))
    log = build_log_with_outbox(LINKS, RefreshItemAspect(SECOND, ROLL_UP_ASPECT), reply, eyes, REPLY)

    assert actions(log, agenda_of(log)) == [reply, REPLY, eyes, LINKS, RefreshItemAspect(SECOND, ROLL_UP_ASPECT)]


def test_queue_runs_sections_and_replies_then_withdrawals_then_rollups() -> None:
    section = RefreshItemAspect(THIRD, LINK_THEORY_ASPECT)
    gone = WithdrawOwnComment(SECOND, CommentId(7))
    log = build_log_with_outbox(LINKS, gone, section, REPLY)

    assert actions(log, agenda_of(log)) == [section, REPLY, gone, LINKS]


def test_next_action_for_same_target_starts_only_after_previous_is_logged_done() -> None:
    log = build_log_with_outbox(REPLY, REPLY, REPLY)
    agenda = agenda_of(log)
    (first,) = taken(agenda)
    log.write(Attempting("1/3", first, Term(1)))
    log.write(Done("1/3", first, Term(1), 201))
    agenda.finish_action(first)
    (second,) = taken(agenda)

    assert [get_write_kind(log.state.outbox[second].action).target(REPLY)] == ["replies/1/1"]
    assert log.state.outbox[second].place[1] == 1


def test_failed_action_blocks_its_target_until_retry_time() -> None:
    log = build_log_with_outbox(REPLY, REPLY)
    agenda = agenda_of(log)
    (first,) = taken(agenda)
    log.write(Failed("1/3", first, "502", LATER, uncertain=False))
    agenda.finish_action(first)

    assert list(taken(agenda)) == []
    assert list(agenda.list_wake_times()) == [LATER]
    assert list(taken(agenda, LATER)) == [first]


def test_concurrency_limit_applies_per_action_kind() -> None:
    log = build_log_with_outbox(*(RefreshItemAspect(item, ROLL_UP_ASPECT) for item in make_issue_ids(5)), REPLY)

    assert [type(action) for action in actions(log, agenda_of(log, most=2))] == [
        Reply,
        RefreshItemAspect,
        RefreshItemAspect,
    ]


def test_rate_limited_reply_stays_first_in_queue_and_other_replies_wait() -> None:
    log = build_log_with_outbox(*(Reply(item, (HelpShown(),)) for item in make_issue_ids(3)))
    agenda = agenda_of(log)
    first = agenda.take(START)
    assert first is not None
    agenda.throttle_group(first, LATER)

    assert agenda.take(START) is None
    assert list(agenda.list_wake_times()) == [LATER]
    assert agenda.take(LATER) == first


def test_actions_of_suspended_installation_wait_without_timer_until_unsuspended() -> None:
    log = build_log_with_outbox(*(Reply(item, (HelpShown(),)) for item in make_issue_ids(3)))
    agenda = agenda_of(log, most=1)
    first = agenda.take(START)
    assert first is not None
    log.record_decision(InstallationObserved(HERE, OWNER.id, OWNER.login, suspended=True))
    log.write(Failed("1/3", first, "no token", LATER, uncertain=False))
    agenda.finish_action(first)

    assert agenda.take(LATER) is None
    assert list(agenda.list_wake_times()) == []
    log.record_decision(InstallationObserved(HERE, OWNER.id, OWNER.login))
    assert list(taken(agenda, LATER)) == [first]


def test_superseding_refresh_is_queued_once_and_in_outbox_order() -> None:
    log = build_log_with_outbox(LINKS, RefreshItemAspect(SECOND, ROLL_UP_ASPECT))
    agenda = agenda_of(log)
    cause = f"1/{len(log.entries)}"
    log.record_decision(do=(LINKS,))
    agenda.add(make_action_id(cause, 0))
    agenda.add(make_action_id(cause, 0))

    places = [log.state.outbox[action].place for action in taken(agenda)]
    assert len(places) == 2
    assert places == sorted(places)


def test_newer_refresh_starts_after_superseded_running_refresh_is_dropped() -> None:
    log = build_log_with_outbox(LINKS)
    agenda = agenda_of(log, most=1)
    (older,) = taken(agenda)
    cause = f"1/{len(log.entries)}"
    log.record_decision(do=(LINKS,))
    agenda.add(make_action_id(cause, 0))
    assert list(taken(agenda)) == []
    agenda.release(older)
    agenda.finish_action(older)

    assert list(taken(agenda)) == [make_action_id(cause, 0)]


def test_second_action_for_a_target_starts_when_first_is_superseded() -> None:
    first_refresh, other, *_ = (RefreshItemAspect(FIRST, aspect) for aspect in SECTION_ASPECTS.values())
    log = build_log_with_outbox(first_refresh, other)
    agenda = agenda_of(log)
    cause = f"1/{len(log.entries)}"
    log.record_decision(do=(first_refresh,))
    agenda.add(make_action_id(cause, 0))

    assert actions(log, agenda) == [other]
