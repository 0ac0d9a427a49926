"""When a message is due, and when it is sent again."""

from bot.basics.vocabulary import DAY, IssueId
from bot.cli.notify.outbox import FIRST_RETRY_DELAY, Outbox
from bot.cli.notify.record import AddressRecord
from bot.features.oversight.awareness.news.events import Event
from bot.features.oversight.awareness.news.tracker import FAULT_MEMORY, LASTING_AFTER

REPO = 7


def build_event(number=1, *, is_fault=True, since=1):
    return Event("kind", frozenset({str(number)}), IssueId(REPO, number), since, is_fault)


def take_messages(outbox, now, *events, synced=(REPO,)):
    outbox.observe(events, synced, now)
    return [*iter(lambda: outbox.take_next(now), [])]


def test_two_short_faults_do_not_add_up_to_a_lasting_one():
    outbox = Outbox(AddressRecord(0))
    take_messages(outbox, 0, build_event())
    take_messages(outbox, 60_000)

    assert take_messages(outbox, LASTING_AFTER, build_event()) == []


def test_fault_is_news_again_only_after_it_was_seen_to_be_gone_for_a_while():
    outbox = Outbox(AddressRecord(0))

    def count_messages(day, *, gone_for, synced=(REPO,)):
        take_messages(outbox, day * DAY - gone_for, synced=synced)
        take_messages(outbox, day * DAY, synced=synced)
        take_messages(outbox, day * DAY, build_event())
        return len(take_messages(outbox, day * DAY + LASTING_AFTER, build_event()))

    assert count_messages(1, gone_for=0) == 1
    assert count_messages(2, gone_for=FAULT_MEMORY - 1) == 0
    assert count_messages(3, gone_for=FAULT_MEMORY, synced=()) == 0
    assert count_messages(4, gone_for=FAULT_MEMORY) == 1


def test_repository_that_is_read_late_brings_no_old_events():
    outbox = Outbox(AddressRecord(100))
    old = build_event(1, is_fault=False, since=99)
    new = build_event(2, is_fault=False, since=101)

    assert take_messages(outbox, 200, old, new, synced=()) == []
    assert take_messages(outbox, 300, old, new) == [[new]]


def test_many_faults_share_a_message_and_questions_do_not():
    outbox = Outbox(AddressRecord(0))
    faults = [build_event(number) for number in range(1, 30)]
    questions = [build_event(number, is_fault=False) for number in range(30, 35)]

    assert len(take_messages(outbox, 0, *faults, *questions)) == 5
    assert take_messages(outbox, LASTING_AFTER, *faults, *questions) == [faults]


def test_failed_message_is_tried_again_later_while_its_event_lasts():
    outbox = Outbox(AddressRecord(0))
    question = build_event(is_fault=False)
    outbox.record_failure(take_messages(outbox, 0, question)[0], "down", 0)

    assert take_messages(outbox, FIRST_RETRY_DELAY - 1, question) == []
    assert take_messages(outbox, FIRST_RETRY_DELAY, question) == [[question]]
    outbox.record_failure([question], "down", FIRST_RETRY_DELAY)
    assert take_messages(outbox, DAY) == []
