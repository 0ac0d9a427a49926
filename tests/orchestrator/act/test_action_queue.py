"""Whose turn it is: one of each target, replies before cosmetics, the order of the log, and a few at once."""

from collections.abc import Iterator

from bot.features.drafts.facts import LINK_THEORY_ASPECT, SECTION_ASPECTS
from bot.features.rollup.comment import ROLL_UP_ASPECT
from bot.orchestrator.act.action_queue import ActionQueue
from bot.orchestrator.act.write_table import get_write_kind
from bot.record.action import (
    Action,
    ActionId,
    React,
    Reaction,
    Refresh,
    Reply,
    Withdraw,
    make_action_id,
)
from bot.record.fact import InstallationObserved
from bot.record.message import HelpShown
from bot.record.payload import Attempting, Done, Failed
from bot.vocabulary import CommentId, Instant, Term
from tests.orchestrator.decider import HERE, OWNER
from tests.orchestrator.test_many_wait import items, owing
from tests.state.logs import START, Writer

FIRST, SECOND, THIRD = items(3)
REPLY = Reply(FIRST, (HelpShown(),))
LINKS = Refresh(FIRST, ROLL_UP_ASPECT)
LATER = Instant(START + 60_000)


def agenda_of(log: Writer, most: int = 8) -> ActionQueue:
    agenda = ActionQueue(lambda: log.state, most)
    agenda.rebuild()
    return agenda


def taken(agenda: ActionQueue, now: Instant = START) -> Iterator[ActionId]:
    while (action := agenda.take(now)) is not None:
        yield action


def actions(log: Writer, agenda: ActionQueue, now: Instant = START) -> list[Action]:
    return [log.state.outbox[action].action for action in taken(agenda, now)]


def test_replies_come_before_cosmetics_that_were_decided_earlier() -> None:
    eyes = React(THIRD, None, Reaction.EYES)
    reply = Reply(SECOND, (HelpShown(),))
    log = owing(LINKS, Refresh(SECOND, ROLL_UP_ASPECT), reply, eyes, REPLY)

    assert actions(log, agenda_of(log)) == [
        reply,
        REPLY,
        eyes,
        LINKS,
        Refresh(SECOND, ROLL_UP_ASPECT),
    ]


def test_answers_come_before_what_sets_something_right_and_that_before_what_is_kept_true() -> None:
    section = Refresh(THIRD, LINK_THEORY_ASPECT)
    gone = Withdraw(SECOND, CommentId(7))
    log = owing(LINKS, gone, section, REPLY)

    assert actions(log, agenda_of(log)) == [section, REPLY, gone, LINKS]


def test_of_one_target_only_the_first_is_in_hand_until_the_log_holds_its_end() -> None:
    log = owing(REPLY, REPLY, REPLY)
    agenda = agenda_of(log)
    (first,) = taken(agenda)
    log.write(Attempting("1/3", first, Term(1)))
    log.write(Done("1/3", first, Term(1), 201))
    agenda.finish_action(first)
    (second,) = taken(agenda)

    assert [get_write_kind(log.state.outbox[second].action).target(REPLY)] == ["replies/1/1"]
    assert log.state.outbox[second].place[1] == 1


def test_what_failed_keeps_its_target_until_it_is_due_again() -> None:
    log = owing(REPLY, REPLY)
    agenda = agenda_of(log)
    (first,) = taken(agenda)
    log.write(Failed("1/3", first, "502", LATER, uncertain=False))
    agenda.finish_action(first)

    assert list(taken(agenda)) == []
    assert list(agenda.list_wake_times()) == [LATER]
    assert list(taken(agenda, LATER)) == [first]


def test_a_few_of_a_kind_are_in_hand_at_once_and_others_do_not_wait_for_them() -> None:
    log = owing(*(Refresh(item, ROLL_UP_ASPECT) for item in items(5)), REPLY)

    assert [type(one) for one in actions(log, agenda_of(log, most=2))] == [Reply, Refresh, Refresh]


def test_whom_the_pacer_holds_back_keeps_its_turn_and_its_like_wait_with_it() -> None:
    log = owing(*(Reply(item, (HelpShown(),)) for item in items(3)))
    agenda = agenda_of(log)
    first = agenda.take(START)
    assert first is not None
    agenda.throttle_group(first, LATER)

    assert agenda.take(START) is None
    assert list(agenda.list_wake_times()) == [LATER]
    assert agenda.take(LATER) == first


def test_what_a_suspended_installation_owes_waits_without_waking_anybody_until_it_is_let_in() -> (
    None
):
    log = owing(*(Reply(item, (HelpShown(),)) for item in items(3)))
    agenda = agenda_of(log, most=1)
    first = agenda.take(START)
    assert first is not None
    log.find(InstallationObserved(HERE, OWNER.id, OWNER.login, suspended=True))
    log.write(Failed("1/3", first, "no token", LATER, uncertain=False))
    agenda.finish_action(first)

    assert agenda.take(LATER) is None
    assert list(agenda.list_wake_times()) == []
    log.find(InstallationObserved(HERE, OWNER.id, OWNER.login))
    assert list(taken(agenda, LATER)) == [first]


def test_a_newer_refresh_takes_the_turn_of_the_one_whose_place_it_took() -> None:
    log = owing(LINKS, Refresh(SECOND, ROLL_UP_ASPECT))
    agenda = agenda_of(log)
    cause = f"1/{len(log.entries)}"
    log.find(do=(LINKS,))
    agenda.add(make_action_id(cause, 0))
    agenda.add(make_action_id(cause, 0))

    places = [log.state.outbox[action].place for action in taken(agenda)]
    assert len(places) == 2
    assert places == sorted(places)


def test_what_was_superseded_while_it_was_in_hand_is_let_go() -> None:
    log = owing(LINKS)
    agenda = agenda_of(log, most=1)
    (older,) = taken(agenda)
    cause = f"1/{len(log.entries)}"
    log.find(do=(LINKS,))
    agenda.add(make_action_id(cause, 0))
    assert list(taken(agenda)) == []
    agenda.release(older)
    agenda.finish_action(older)

    assert list(taken(agenda)) == [make_action_id(cause, 0)]


def test_the_second_of_a_target_goes_on_when_the_first_is_replaced() -> None:
    one, other, *_ = (Refresh(FIRST, aspect) for aspect in SECTION_ASPECTS.values())
    log = owing(one, other)
    agenda = agenda_of(log)
    cause = f"1/{len(log.entries)}"
    log.find(do=(one,))
    agenda.add(make_action_id(cause, 0))

    assert actions(log, agenda) == [other]
