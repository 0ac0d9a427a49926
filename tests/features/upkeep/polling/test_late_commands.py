"""Late commands: those that were written while ecos was offline.

Such a command runs if the items that it refers to have not changed. Otherwise it gets a reply that says why
it did not run.
"""

from copy import replace
from unittest.mock import patch

import pytest

from bot.basics.vocabulary import DAY, FOREVER, HOUR, Language
from bot.features.upkeep.polling import webhooks
from bot.lab.sandbox import acts
from bot.lab.sandbox.faults import FaultSchedule, WebhookRates
from bot.orchestrator.decide import late_lookups
from bot.record.action import Reply
from bot.record.inbound import TerminalCommandSubmitted
from bot.record.payload import Received, UnparkChoice, Unparked
from bot.state.feature_tables.claims import CLAIMS
from bot.state.feature_tables.waivers import WAIVERS
from tests.features.upkeep.polling.harness import POLL_ROUND_MS, PollingHarness
from tests.replica.harness import build_test_policy, parse_issue_name

pytestmark = pytest.mark.slow

PLAN, PULL, CHORE, OTHER = "WAZAA#29", "WAZAA#30", "WAZAA#31", "FLUENCE#20"
LINK, BLOCKED = f"/ecos blocked by {OTHER}", (CHORE, "depends-on", OTHER)
LINES = "- [ ] Load tests\n- [ ] Alerts\n"
long = pytest.mark.long
WAYS = [
    "token",
    pytest.param("token, stopped", marks=long),
    pytest.param("App", marks=long),
    pytest.param("missed webhooks", marks=long),
    pytest.param("lost webhooks", marks=long),
]


class Laptop(PollingHarness):
    """A replica that goes offline and comes back. An hour passes after each act of a person.

    ``way`` says how the replica learns what happened while it was offline.
    """

    def __init__(self, way="token", rules=build_test_policy()):
        self.way = way
        super().__init__("anna" if "token" in way else None, policy=rules)
        if "webhooks" in way:
            self.restart(None, None)

    def tell(self, where, text):
        self.comment("anna", where, text)
        self.catch_up()

    def leave(self):
        self.world.faults = FaultSchedule(webhooks=WebhookRates(dropped=1.0))
        self.sleep(HOUR)
        return self

    def write(self, where, text, by="anna"):
        comment = self.comment(by, where, text)
        self.sleep(HOUR)
        return comment

    def do(self, act, where, **fields):
        self.act(act("anna", parse_issue_name(where).repo, parse_issue_name(where).number, **fields))
        self.sleep(HOUR)

    def come_back(self, after=2 * DAY):
        self.sleep(after + (3 * DAY if self.way == "lost webhooks" else 0))
        self.world.faults = FaultSchedule()
        if self.way not in ("token", "App"):
            self.crash_and_restart()
        self.catch_up().catch_up()
        assert self.warnings == []

    def refusal(self, where):
        (reply,) = [text for text in self.list_reply_texts(where) if "did not run" in text]
        return reply


@pytest.fixture(params=WAYS)
def laptop(request):
    return Laptop(request.param)


def test_commands_written_while_offline_run_in_order_if_nothing_has_changed(laptop):
    laptop.leave().write(CHORE, LINK)
    laptop.write(PLAN, "/ecos claim #31")
    laptop.write(CHORE, "/ecos release")
    laptop.write(CHORE, "It can wait.")
    new = laptop.create_issue("anna", "WAZAA", "New", "/ecos uses #31")
    laptop.come_back()

    assert laptop.list_links() >= {BLOCKED, (new, "uses", CHORE)}
    assert [len(laptop.list_reply_texts(where)) for where in (CHORE, new)] == [1, 1]
    assert not CLAIMS.of(laptop.state)


def test_late_command_in_an_issue_that_was_deleted_meanwhile_holds_up_nothing():
    laptop = Laptop("missed webhooks")
    laptop.leave().write(CHORE, LINK)
    laptop.do(acts.DeleteIssue, CHORE)
    laptop.world.faults = FaultSchedule()
    laptop.crash_and_restart()
    laptop.catch_up()

    waiting_causes = list(laptop.state.waiting_causes)
    assert waiting_causes == []
    assert BLOCKED not in laptop.list_links()


def test_late_command_runs_up_to_14_days_old_and_is_refused_once_if_older(laptop):
    laptop.leave().write(PLAN, "/ecos uses FLUENCE#20\n/ecos claim #31")
    laptop.sleep(4 * DAY)
    laptop.write(CHORE, LINK)
    laptop.come_back(10 * DAY)
    laptop.crash_and_restart()
    laptop.catch_up()

    assert BLOCKED in laptop.list_links()
    assert (PLAN, "uses", OTHER) not in laptop.list_links()
    (reply,) = laptop.list_reply_texts(PLAN)
    assert reply.split("\n\n") == [
        f"`/ecos {name}` did not run: I was away when it was written, and it is now more than 14 days old. "
        "If you still want it, write it in a new comment."
        for name in ("link", "claim")
    ]


@pytest.mark.parametrize("closed", [CHORE, pytest.param(OTHER, marks=long)])
def test_late_link_command_is_refused_if_either_issue_was_closed_since(laptop, closed):
    laptop.leave().write(CHORE, LINK)
    laptop.do(acts.CloseIssue, closed)
    laptop.come_back()

    assert BLOCKED not in laptop.list_links()
    assert "has been closed since" in laptop.refusal(CHORE)


@pytest.mark.guard
def test_late_waive_command_is_refused_if_a_commit_was_pushed_after_it(laptop):
    laptop.tell(PULL, LINK)
    laptop.leave().write(PULL, "/ecos waive")
    laptop.do(acts.Push, PULL)
    laptop.come_back()

    assert not WAIVERS.of(laptop.state)
    assert "has commits that may be newer" in laptop.refusal(PULL)


@long
@pytest.mark.parametrize("pushed", ["before ecos left", "before the waiver"])
def test_late_waive_command_runs_if_the_last_commit_was_pushed_before_it(laptop, pushed):
    laptop.do(acts.Push, PULL)
    laptop.tell(PULL, LINK)
    laptop.leave()
    if pushed == "before the waiver":
        laptop.do(acts.Push, PULL)
    laptop.write(PULL, "/ecos waive")
    if pushed == "before ecos left":
        laptop.write(PULL, "Thanks")
    laptop.come_back()

    assert laptop.get_item_id(PULL) in WAIVERS.of(laptop.state)


@pytest.mark.parametrize("since", ["nothing", "rejected", "rejected by a stranger", "edited", "redrafted", "expired"])
def test_late_approve_files_no_issues_if_the_draft_was_rejected_changed_or_expired(laptop, since):
    laptop.edit_body("anna", PLAN, LINES)
    laptop.tell(PLAN, "/ecos split")
    (proposal,) = (c for c in laptop.list_own_comments(PLAN) if "ecos:section draft" in c.body)
    before = len(laptop.world.store.issues)
    laptop.leave().sleep(15 * DAY if since == "expired" else 0)
    laptop.write(PLAN, "/ecos approve")
    if since.startswith("rejected"):
        laptop.write(PLAN, "/ecos reject", "anna" if since == "rejected" else "stranger")
    if since == "edited":
        laptop.edit_body("anna", PLAN, "- [ ] Alerts\n")
    if since == "redrafted":
        laptop.edit_comment("anna", proposal.id, proposal.body.replace("`Alerts`", "`Pages`"))
    laptop.come_back()

    filed = len(laptop.world.store.issues) - before
    assert filed == (2 if since in ("nothing", "rejected by a stranger") else 0)
    replies = "\n".join(laptop.list_reply_texts(PLAN))
    refusals = ("did not run", "Nothing was approved", "no such open draft")
    assert any(words in replies for words in refusals) == (not filed)


@pytest.mark.long
@pytest.mark.parametrize(
    ("command", "act", "fields", "why"),
    [
        ("split", acts.EditIssue, {"body": LINES}, "has been edited since"),
        ("approve-text", acts.EditIssue, {"title": "Else"}, "has been edited since"),
        ("claim", acts.CloseIssue, {}, "has been closed since"),
        ("claim for 8h", acts.Comment, {"body": "Hello"}, "the time that it names is over"),
    ],
)
def test_refusal_of_a_late_command_says_what_has_changed(laptop, command, act, fields, why):
    laptop.leave().write(CHORE, f"/ecos {command}")
    laptop.do(act, CHORE, **fields)
    laptop.come_back()

    assert laptop.list_reply_texts(CHORE) == [laptop.refusal(CHORE)]
    assert why in laptop.refusal(CHORE)


def test_late_done_command_does_not_close_an_issue_that_was_reopened_since():
    laptop = Laptop()
    laptop.tell(CHORE, "/ecos claim")
    laptop.leave().write(CHORE, "/ecos done")
    laptop.do(acts.CloseIssue, CHORE)
    laptop.do(acts.ReopenIssue, CHORE)
    laptop.come_back()

    assert laptop.world.store.issues[laptop.get_item_id(CHORE)].open
    assert "has been reopened since" in laptop.refusal(CHORE)


@long
def test_late_unlink_keeps_a_link_that_a_later_issue_edit_states(laptop):
    laptop.tell(CHORE, LINK)
    laptop.leave().write(CHORE, f"/ecos unlink {OTHER}")
    laptop.edit_body("anna", CHORE, f"Blocked by {OTHER}")
    laptop.come_back()

    assert BLOCKED in laptop.list_links()


@long
def test_late_track_command_is_overruled_by_a_newer_untrack_that_ran_first(laptop):
    laptop.leave().write(CHORE, "/ecos track")
    laptop.propose(Received(TerminalCommandSubmitted("root", ("untrack", CHORE))), "terminal:1")
    laptop.come_back()

    assert laptop.list_roll_up_texts(CHORE) == []
    assert "overruled" in laptop.refusal(CHORE)


@long
def test_a_command_that_was_edited_before_it_was_read_gets_one_reply(laptop):
    comment = laptop.leave().write(CHORE, "/ecos blocked by FLUENCE#2")
    laptop.edit_comment("anna", comment, LINK)
    laptop.come_back()

    if laptop.way == "missed webhooks":  # they have both versions
        assert BLOCKED in laptop.list_links()
        return
    laptop.edit_comment("anna", comment, f"{LINK}\n\nPlease")
    (reply,) = laptop.catch_up().list_reply_texts(CHORE)
    assert "edited before I could read its commands" in reply


@pytest.mark.guard
def test_late_command_of_a_stranger_gets_no_reply_with_a_user_token():
    laptop = Laptop()
    laptop.leave().write(CHORE, "/ecos status", "stranger")
    laptop.come_back(20 * DAY)

    assert laptop.list_reply_texts(CHORE) == []


@long
def test_refusal_of_a_too_old_command_is_translated_to_french():
    laptop = Laptop(rules=replace(build_test_policy(), language=Language.FRENCH))
    laptop.leave().write(CHORE, LINK)
    laptop.come_back(20 * DAY)

    assert "elle date maintenant de plus de 14 jours" in laptop.list_reply_texts(CHORE)[0]


@long
def test_old_commands_that_an_earlier_release_skipped_get_no_reply():
    """The earlier release logged a command that was older than a day as a listed text."""
    laptop = Laptop("token, stopped")
    laptop.leave().write(CHORE, LINK)
    new = laptop.create_issue("anna", "WAZAA", "New", "/ecos help")
    hooks_of = webhooks.build_thread_webhooks

    def pass_over(thread, window):
        return hooks_of(thread, replace(window, commands=FOREVER))

    laptop.sleep(2 * DAY)
    with patch.object(webhooks, "build_thread_webhooks", pass_over):
        laptop.wait(45_000)
    assert laptop.get_item_id(new) in laptop.state.items
    laptop.come_back()

    assert laptop.list_reply_texts(CHORE) == laptop.list_reply_texts(new) == []


@long
@pytest.mark.parametrize("way", ["token, stopped", "App"])
def test_answered_command_takes_effect_again_after_a_restore_without_a_second_reply(way):
    laptop = Laptop(way)
    backup = laptop.state.applied_index
    laptop.tell(CHORE, "/ecos uses FLUENCE#20")
    laptop.tell(CHORE, "/ecos claim")
    laptop.do(acts.CloseIssue, CHORE)
    laptop.sleep(20 * DAY)
    laptop.restore(backup, laptop.own_writes).catch_up()

    assert (CHORE, "uses", OTHER) in laptop.list_links()
    assert len(laptop.list_reply_texts(CHORE)) == 1


@long
def test_fresh_command_still_runs_when_the_local_clock_is_20_days_ahead():
    laptop = Laptop("missed webhooks")
    laptop.clock_ahead_ms = 20 * DAY
    laptop.comment("anna", CHORE, LINK)
    laptop.wait(POLL_ROUND_MS)

    assert BLOCKED in laptop.list_links()


def test_a_late_command_that_was_parked_runs_when_it_is_retried():
    laptop = Laptop()
    laptop.leave().write(CHORE, LINK)
    with patch.object(late_lookups, "_find_changes", side_effect=KeyError):
        laptop.catch_up()
    (cause,) = laptop.state.waiting_causes

    laptop.propose(Unparked(cause, UnparkChoice.RETRY, "anna"), cause)
    laptop.wait(POLL_ROUND_MS)
    assert BLOCKED in laptop.list_links()


@pytest.mark.parametrize("steps", [0, 1, 2])
def test_command_interrupted_by_system_sleep_is_refused_if_its_target_was_closed_since(steps):
    laptop = Laptop()
    laptop.comment("anna", CHORE, LINK)
    while not any("/comment/" in cause for cause in laptop.state.waiting_causes):
        laptop.step()
    for _ in range(steps):
        laptop.step()
    assert BLOCKED not in laptop.list_links()
    laptop.sleep(HOUR)
    laptop.do(acts.CloseIssue, OTHER)

    laptop.come_back()

    assert "has been closed since" in laptop.refusal(CHORE)


def test_reply_in_flight_during_system_sleep_is_not_posted_again_after_a_restart():
    laptop = Laptop()
    laptop.comment("anna", CHORE, "/ecos status")
    while not any(pending.attempting and isinstance(pending.action, Reply) for pending in laptop.state.outbox.values()):
        laptop.step()
    laptop.sleep(DAY)
    laptop.crash_and_restart()
    laptop.catch_up().catch_up()

    assert len(laptop.list_own_comments(CHORE)) == 1
