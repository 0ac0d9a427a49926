"""Of two installations that use the same GitHub account, exactly one keeps writing. The other stands back."""

import pytest

from bot.basics.errors import UserMistake
from bot.basics.vocabulary import DAY, HOUR, RepoName
from bot.features.agents.runs.turns.live_facts import NO_LIVE_FACTS
from bot.features.oversight.awareness.need_texts import describe_entry
from bot.features.oversight.awareness.needs import list_needs
from bot.features.upkeep.standing_back.facts import RivalSeen
from bot.github.own.agent_mark import render_agent_mark
from bot.github.own.writer_mark import WriterMark, add_writer_mark
from bot.lab.sandbox import acts
from bot.orchestrator.runtime.limits import SLOW_POLLING, PollingSettings, ReplicaLimits
from bot.orchestrator.say.audience import Audience
from bot.record.clients import AgentAttemptEnding
from bot.record.observed import LATE_COMMAND_AGE
from bot.record.payload import Received
from bot.runner_api.agent_tools import Ask, Claim, Discovered, Done, Note
from bot.state.feature_tables.claims import CLAIMS
from bot.state.feature_tables.standing_back import KEPT_ANSWERS, STANDING_BACK_MESSAGE, is_standing_back
from tests.dashboard.visitor import Visitor
from tests.features.agents.claims.group import GroupHarness
from tests.features.agents.runs.run_harness import RunHarness
from tests.features.upkeep.polling.harness import POLL_ROUND_MS, PollingHarness
from tests.features.upkeep.standing_back.harness import Installation, list_writers, run_together, take_over
from tests.replica.harness import ECOSYSTEM, build_seeded_store, build_test_policy
from tests.replica.virtual import SimulationSettings

pytestmark = pytest.mark.slow

WAZAA = RepoName("gerivdb", "WAZAA")
PLAN, CHORE = "WAZAA#29", "WAZAA#31"
long = pytest.mark.long
KINDS = [
    pytest.param("anna", True, id="copy"),
    pytest.param("anna", False, id="new folder", marks=long),
    pytest.param(None, True, id="copy of an App's", marks=long),
    pytest.param(None, False, id="new folder of an App", marks=long),
]


def count_answers(*awake, command="/ecos status"):
    """Anna writes a command."""
    before = len(awake[0].list_reply_texts(CHORE))
    awake[0].comment("anna", CHORE, command)
    run_together(*awake)
    return len(awake[0].list_reply_texts(CHORE)) - before


def start_two(user, copied):
    """Both have had a command, so that they know of each other."""
    first = PollingHarness(user)
    second = Installation(first, copied=copied)
    run_together(first, second)
    count_answers(first, second)
    run_together(first, second)
    return first, second


def forge(harness, text="Hello"):
    mark = WriterMark(harness.now + DAY, harness.now + DAY, 1, 1, harness.now + DAY)
    return add_writer_mark(text, mark, WAZAA)


@pytest.mark.parametrize(("user", "copied"), KINDS)
def test_only_one_of_two_installations_writes_until_the_other_takes_over(user, copied):
    first, second = start_two(user, copied)
    assert list_writers(first, second) == [second]
    assert STANDING_BACK_MESSAGE in first.warnings
    audience = Audience(first.state, first.history.get_text, "")
    assert "`ecos takeover`" in describe_entry(list_needs(audience, NO_LIVE_FACTS)[0], audience)

    first.crash_and_restart()
    written = len(first.effects)
    assert count_answers(first, second, command="/ecos link #29 as part-of") == 1
    assert not [call for call in first.effects[written:] if getattr(call, "is_write", False)]
    assert not [warning for warning in first.warnings if warning.startswith("action ")]

    answers = first.list_reply_texts(CHORE)
    take_over(first)
    run_together(first, second)
    assert list_writers(first, second) == [first]
    assert [text for text in first.list_reply_texts(CHORE) if "has taken over" not in text] == answers
    assert any("#31" in text for text in first.list_roll_up_texts(PLAN))
    assert (CHORE, "part-of", PLAN) in first.list_links()
    assert count_answers(first, second) == 1


@long
@pytest.mark.parametrize(("user", "copied"), KINDS)
def test_waking_installation_does_not_repeat_replies_of_the_other_installation(user, copied):
    first = PollingHarness(user)
    second = Installation(first, copied=copied).catch_up()
    assert count_answers(second) == 1

    run_together(first, second)

    assert list_writers(first, second) == [second]
    assert len(first.list_reply_texts(CHORE)) == 1


@long
@pytest.mark.parametrize(("user", "copied"), KINDS)
@pytest.mark.parametrize("seconds", [2, 12, 60])
@pytest.mark.parametrize("restarted", [0, 1])
def test_restart_while_two_installations_write_leaves_exactly_one_writer(user, copied, seconds, restarted):
    first = PollingHarness(user)
    both = first, Installation(first, copied=copied)
    first.comment("anna", CHORE, "/ecos status")
    run_together(*both, duration=seconds * 1_000)
    both[restarted].crash_and_restart()
    run_together(*both)
    count_answers(*both)
    run_together(*both)

    assert len(list_writers(*both)) == 1
    assert count_answers(*both) == 1


@long
@pytest.mark.parametrize(("user", "copied"), KINDS)
def test_installation_offline_during_a_takeover_stops_writing_when_it_starts(user, copied):
    first, second = start_two(user, copied)
    take_over(first)
    run_together(first)
    assert count_answers(first) == 1
    answers = first.list_reply_texts(CHORE)

    second.now = first.now
    second.crash_and_restart()
    run_together(first, second)

    assert list_writers(first, second) == [first]
    assert first.list_reply_texts(CHORE) == answers


@long
def test_already_answered_command_read_after_a_takeover_gets_no_second_reply():
    first, second = start_two("anna", copied=True)
    assert count_answers(second) == 1
    answers = first.list_reply_texts(CHORE)

    first.now = second.now
    take_over(first)
    run_together(first, second)

    assert [text for text in first.list_reply_texts(CHORE) if "has taken over" not in text] == answers


@long
def test_unanswered_command_read_after_a_takeover_gets_one_reply():
    first, second = start_two("anna", copied=True)
    second.comment("anna", CHORE, "/ecos link #29 as part-of")

    first.sleep(DAY)
    take_over(first)
    first.catch_up().catch_up()

    assert sum(text.startswith("Linked") for text in first.list_reply_texts(CHORE)) == 1


@long
def test_installation_restored_from_before_its_own_takeover_remains_the_writer():
    first = PollingHarness("anna")
    backup = first.history.get_head().index
    second = Installation(first)
    run_together(first, second)
    count_answers(first, second)
    take_over(first)
    run_together(first, second)

    first.restore(backup, first.own_writes)

    assert list_writers(first, second) == [first]


@long
@pytest.mark.parametrize("copied", [False, True], ids=["new folder", "copy"])
def test_last_of_several_takeovers_decides_the_writer_after_a_restore(copied):
    first, second = start_two("anna", copied)
    backup = first.history.get_head().index
    for installation in (first, second, first):
        take_over(installation)
        run_together(first, second)

    first.restore(backup, first.own_writes)
    run_together(first, second)

    assert list_writers(first, second) == [first]
    assert count_answers(first, second) == 1


@long
def test_leader_change_is_not_mistaken_for_a_second_installation():
    group = GroupHarness(course=SimulationSettings(limits=ReplicaLimits(polling=PollingSettings())))
    for answers in (1, 2, 3):
        group.comment("anna", CHORE, "/ecos status")
        group.wait(POLL_ROUND_MS).run_until_idle()
        assert len(group.list_reply_texts(CHORE)) == answers
        group.crash_and_restart()

    assert not is_standing_back(group.wait(POLL_ROUND_MS).run_until_idle().state)


@long
def test_second_installation_is_detected_through_a_webhook():
    """Both poll only once an hour."""
    harness = PollingHarness().restart(None, SLOW_POLLING)
    other = Installation(harness)
    run_together(harness, other)
    receive_there, receive_here = other.receive, harness.receive
    harness.receive = other.receive = lambda hook: (receive_here(hook), receive_there(hook))
    assert list_writers(harness, other) == [harness, other]

    count_answers(harness, other)

    assert list_writers(harness, other) == [other]


@long
def test_restart_or_switch_to_an_app_is_not_mistaken_for_a_second_installation():
    harness = PollingHarness("anna")
    for user in ("anna", None, None):
        assert count_answers(harness) == 1
        harness.restart(user)
    assert count_answers(harness) == 1


@long
def test_installations_with_different_accounts_or_repositories_all_keep_writing():
    first = PollingHarness("anna", policy=build_test_policy(owners=["gerivdb"], adopted=["gerivdb"]))
    partner = build_test_policy(owners=["partner"], adopted=["partner"], repositories={}, master_issues=[])
    elsewhere = Installation(first, policy=partner)
    app = Installation(first, as_app=True, policy=first.policy)
    run_together(first, elsewhere, app)

    first.comment("anna", "partner/Shop#5", "/ecos status")
    first.comment("anna", CHORE, "Depends on partner/Shop#5")
    assert count_answers(first, elsewhere, app) == 2
    run_together(first, elsewhere, app)

    assert len(first.list_reply_texts("partner/Shop#5")) == 1
    assert len(list_writers(first, elsewhere, app)) == 3


@pytest.mark.parametrize("user", ["anna", None])
def test_forged_or_copied_writer_marker_does_not_stop_an_installation_from_writing(user):
    story = ECOSYSTEM.replace("tom: triage, rita", "tom: write, rita")
    harness = PollingHarness(user, store=build_seeded_store(story))
    count_answers(harness)
    reply = harness.list_own_comments(CHORE)[-1]
    forged = forge(harness)
    harness.comment("tom", CHORE, forged)
    harness.comment("anna", CHORE, reply.body)
    harness.comment("anna", CHORE, "\n".join(f"> {line}" for line in forged.splitlines()))
    harness.comment("anna", CHORE, f"Look at this: {forged}")
    harness.comment("anna", CHORE, forge(harness, render_agent_mark("0a")))
    harness.comment("anna", "FLUENCE#20", forged)
    harness.edit_comment("tom", reply.id, forged)
    harness.edit_comment("tom", harness.comment("anna", CHORE, "Edited in the same second"), forged)
    harness.catch_up()

    assert not is_standing_back(harness.state)
    assert count_answers(harness) == 1


def test_standby_installation_stops_agents_refuses_work_and_says_why_on_the_dashboard():
    harness = RunHarness(2)
    job = harness.job()
    harness.propose(Received(RivalSeen(harness.get_item_id(CHORE), 0)), "rival")
    harness.settle()

    assert harness.beat(job).stop is AgentAttemptEnding.STOPPED
    refused = harness.next()
    assert (refused.job, refused.reason) == (None, "stands-back")
    with pytest.raises(UserMistake, match="ecos takeover"):
        harness.call("ada", Claim("gerivdb/WAZAA#31"))
    assert "<code>ecos takeover</code>" in Visitor(harness).html("/")


def test_standby_installation_refuses_agent_calls_that_would_write_to_github():
    harness = RunHarness()
    token = harness.call("ada", Claim(harness.issue))["token"]
    harness.propose(Received(RivalSeen(harness.get_item_id(CHORE), 0)), "rival")
    harness.settle()

    for call in (Done(harness.issue, token), Ask(harness.issue, "Which?"), Discovered("A fault")):
        with pytest.raises(UserMistake, match="ecos takeover"):
            harness.call("ada", call)


def test_standby_installation_ends_the_claim_of_a_connected_agent_and_says_why():
    harness = RunHarness()
    token = harness.call("ada", Claim(harness.issue))["token"]
    harness.propose(Received(RivalSeen(harness.get_item_id(CHORE), 0)), "rival")
    harness.settle()

    assert not CLAIMS.of(harness.state)
    for call in (Note(harness.issue, "Half done.", token=token), Claim(harness.issue, token=token)):
        answer = harness.call("ada", call)
        assert (answer["ok"], answer["next"]) == (False, None)
        assert STANDING_BACK_MESSAGE in answer["message"]

    take_over(harness)
    harness.settle()
    assert harness.call("ada", Claim(harness.issue))["ok"]


@long
def test_takeover_answers_only_commands_that_the_other_installation_left_unanswered():
    first, second = start_two("anna", copied=True)
    assert count_answers(first, second) == 1
    before = len(first.list_reply_texts(CHORE))
    assert count_answers(first, command="/ecos link #29 as part-of") == 0
    first.comment("anna", PLAN, "/ecos split")
    run_together(first)

    take_over(first)
    first.crash_and_restart()
    run_together(first, duration=LATE_COMMAND_AGE + POLL_ROUND_MS)

    (answer,) = [text for text in first.list_reply_texts(CHORE)[before:] if "has taken over" not in text]
    assert answer.startswith("Linked")
    assert "`/ecos split` did not run" in first.list_reply_texts(PLAN)[-1]
    assert not KEPT_ANSWERS.of(first.state)


def take_over_and_list_answers(installation, where=CHORE):
    before = len(installation.list_reply_texts(where))
    take_over(installation)
    run_together(installation, duration=LATE_COMMAND_AGE + POLL_ROUND_MS)
    return [text for text in installation.list_reply_texts(where)[before:] if "has taken over" not in text]


@long
def test_takeover_answers_a_command_processed_before_the_other_installation_was_detected():
    first = PollingHarness("anna")
    second = Installation(first, copied=True)
    run_together(second)
    second.comment("anna", "FLUENCE#20", "/ecos status")
    run_together(second)
    second.comment("anna", CHORE, "/ecos status")
    first.now = second.now + HOUR
    run_together(first)

    assert len(take_over_and_list_answers(first)) == 1


@long
def test_takeover_closes_the_issue_for_a_done_command_received_on_standby():
    first, _ = start_two("anna", copied=True)
    count_answers(first, command="/ecos claim")
    count_answers(first, command="/ecos done")

    take_over_and_list_answers(first)

    assert not first.world.store.issues[first.get_item_id(CHORE)].open


@long
def test_a_take_over_does_not_answer_a_deleted_command_again():
    first, second = start_two("anna", copied=True)
    command = first.comment("anna", CHORE, "/ecos link #29 as part-of")
    run_together(first, second)
    first.act(acts.DeleteComment("anna", command))

    assert take_over_and_list_answers(first) == []


@long
def test_a_take_over_does_not_repeat_a_reply_whose_reaction_never_came():
    first, second = start_two("anna", copied=True)
    before = len(first.list_reply_texts(CHORE))
    first.comment("anna", CHORE, "/ecos link #29 as part-of")
    while len(second.list_reply_texts(CHORE)) == before:
        second.step()
    first.now = second.now
    run_together(first)

    assert take_over_and_list_answers(first) == []
