"""Whose request it is, if an earlier release has recorded it."""

import pytest

from bot.basics.vocabulary import CommentId, Instant, IssueId
from bot.record.snapshots import Actor
from bot.state.feature_tables.consent import RequestKind, WorkRequest
from bot.state.feature_tables.repairs import Request
from bot.work.named_people import NamedPeople


@pytest.mark.parametrize(("login", "waits"), [("anna", False), ("sam", True)])
def test_repair_of_which_an_earlier_release_has_kept_only_the_login_is_that_persons(login, waits):
    repair = Request("asked", Instant(1), written=Instant(1), login=login, comment=CommentId(7))
    request = WorkRequest(RequestKind.FEEDBACK, repair.asker, repair.written, IssueId(1, 2))

    assert bool(NamedPeople(Actor(5, "anna")).list_unallowed([request], lambda *_: False)) == waits


def test_account_that_once_had_the_users_login_is_not_the_user():
    assert not NamedPeople(Actor(5, "anna")).names(Actor(6, "anna"))
