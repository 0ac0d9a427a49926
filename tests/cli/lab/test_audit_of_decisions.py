"""Of several decisions for one cause, the audit counts the one that took effect."""

import pytest

from bot.lab.audit.ledger_file import Entry
from bot.lab.audit.logbook import Logbook


@pytest.mark.parametrize(
    ("versions", "valid_position"),
    [
        pytest.param([3, 5], 1, id="superseded"),
        pytest.param([5, 5], 0, id="decided by two primaries"),
        pytest.param([3, 5, 3], 1, id="the outdated one comes again"),
    ],
)
def test_first_decision_on_the_newest_state_is_valid(versions, valid_position):
    book = Logbook()
    for position, version in enumerate(versions):
        action = {"kind": "reply", "data": {"item": {"repo": 1, "number": 1}, "comment": position}}
        reads = [{"key": "item:1/1", "version": version}]
        payload = {"cause": "webhook", "based_on": reads, "facts": [], "actions": [action]}
        book.note(Entry(10 + position, 0, "decided", "webhook", first=True, payload=payload))

    assert [deed.comment for deed in book.deeds.values()] == [valid_position]
