"""The status of an item in each situation, and what people and agents are told of it."""

from copy import replace

import pytest

from bot.basics.vocabulary import DAY, Instant, RepoName, Visibility
from bot.features.oversight.awareness.ranking import list_signals, render_signal
from bot.lab.sandbox import acts
from bot.orchestrator.say.audience import Audience
from bot.runner_api import agent_tools as tools
from bot.runner_api.agent_tools import Claim, Release
from bot.work.texts import list_reason_texts
from tests.features.agents.claims.harness import AGENTS, AgentHarness
from tests.messaging.heard import make_user_grant, read_event_lines
from tests.replica.harness import build_test_policy, parse_issue_name

pytestmark = pytest.mark.slow

PLAN, CHORE, PULL, FLUENCE, TOOLS = "WAZAA#29", "WAZAA#31", "WAZAA#30", "FLUENCE#20", "DevTools#162"


def harness_with(**settings: object) -> AgentHarness:
    return AgentHarness(replace(build_test_policy(**settings), agents=AGENTS))


def standing(harness: AgentHarness, where: str) -> str:
    harness.settle()
    audience = Audience(harness.state, harness.history.get_text, "", now=harness.now)
    explained = audience.work.explain_status(harness.get_item_id(where))
    reasons = list_reason_texts(explained, audience.render_short_name)
    return "; ".join((explained.status.value, *reasons))


def brief(harness: AgentHarness) -> str:
    audience = Audience(harness.state, harness.history.get_text, "", now=harness.now)
    return "\n".join(render_signal(signal, audience) for signal in list_signals(audience))


def test_release_says_that_the_issue_still_waits_for_dropped_work() -> None:
    harness = AgentHarness()
    token = harness.call("ada", Claim(CHORE))["token"]
    harness.comment_and_settle("anna", CHORE, f"Depends on {FLUENCE}")
    harness.act_and_settle(acts.CloseIssue, "anna", FLUENCE, False)

    assert "`ecos unlink '" in harness.call("ada", Release(CHORE, token))["message"]


def test_dependency_closed_as_not_planned_blocks_until_unlinked_and_appears_in_brief() -> None:
    harness = AgentHarness()
    harness.comment_and_settle("anna", CHORE, f"Part of #29\n\nDepends on {FLUENCE}")
    harness.act_and_settle(acts.CloseIssue, "anna", FLUENCE, False)

    assert standing(harness, FLUENCE) == "dropped; not planned"
    assert standing(harness, CHORE) == f"blocked; waits for {FLUENCE}, which was dropped"
    assert "Remove the dependency" in brief(harness)
    assert f"ecos unlink '{CHORE}' depends-on '{FLUENCE}'" in brief(harness)
    assert harness.list_labels(CHORE) == ["blocked"]
    harness.comment_and_settle("anna", CHORE, f"/ecos unlink {FLUENCE}")
    assert standing(harness, CHORE) == "ready"


def test_comment_webhook_arriving_before_close_event_keeps_not_planned_status() -> None:
    harness = harness_with(checks="gate")
    harness.comment_and_settle("anna", PULL, "Depends on #31")
    harness.act(acts.CloseIssue("anna", parse_issue_name(CHORE).repo, 31, False))
    harness.comment("anna", CHORE, "We will not do this.")
    *_, comment = harness.world.due_webhooks(harness.now)
    harness.receive(comment)

    assert standing(harness, CHORE) == "dropped; not planned"


def test_original_issue_replaces_closed_duplicate_as_blocker_and_as_plan_part() -> None:
    harness = AgentHarness()
    harness.comment_and_settle("anna", CHORE, f"Part of #29\n\nDuplicate of {FLUENCE}")
    assert standing(harness, CHORE) == f"on hold; duplicate of {FLUENCE}"
    harness.comment_and_settle("anna", TOOLS, f"Depends on {CHORE}")
    harness.act_and_settle(acts.CloseIssue, "anna", CHORE, False)
    assert standing(harness, TOOLS) == f"blocked; waits for {FLUENCE}"
    assert "0 of 1 done · 1 ready · changed" in harness.list_roll_up_texts(PLAN)[0]

    harness.act_and_settle(acts.CloseIssue, "anna", FLUENCE)
    assert (standing(harness, TOOLS), harness.list_labels(TOOLS)) == ("ready", [])
    assert "can be closed" in harness.list_roll_up_texts(PLAN)[0]
    assert "can be closed if it has no other work than that listed: 1 of 1 done" in brief(harness)


def test_parts_inherit_parents_blockers_except_sibling_parts() -> None:
    harness = harness_with(checks="gate")
    first, second = (harness.create_issue("anna", "WAZAA", "A part", "Part of #31") for _ in range(2))
    harness.edit_body("anna", PULL, f"Closes {second}")
    harness.comment_and_settle("anna", CHORE, f"Depends on {first}")
    assert (standing(harness, first), harness.list_labels(second)) == ("ready", [])

    harness.comment_and_settle("anna", CHORE, f"Depends on {FLUENCE}")
    assert standing(harness, first) == f"blocked; waits for {FLUENCE}, as a part of {CHORE}"
    assert harness.list_labels(second) == ["blocked"]
    assert f"Waits for {FLUENCE}" in repr([*harness.world.store.checks.values()])
    harness.comment_and_settle("tom", second, f"/ecos unlink {CHORE}")
    assert "takes write access" in harness.list_reply_texts(second)[-1]

    harness.act_and_settle(acts.CloseIssue, "anna", CHORE, False)
    assert standing(harness, first) == f"on hold; part of {CHORE}, which was dropped"


def test_hold_label_puts_issue_on_hold_only_if_added_by_a_person() -> None:
    harness = harness_with(hold_labels=["Parked"])
    harness.act_and_settle(acts.AddLabel, "anna", CHORE, "question")
    harness.comment_and_settle("anna", CHORE, f"Depends on {FLUENCE}")
    harness.act(acts.CloseIssue("anna", parse_issue_name(FLUENCE).repo, 20))
    while "blocked" in harness.list_labels(CHORE) or harness.state.outbox:
        harness.step()
        work = Audience(harness.state, harness.history.get_text, "").work
        assert work.get_status(harness.get_item_id(CHORE)) != "on hold"
    assert standing(harness, CHORE) == "ready"

    harness.act_and_settle(acts.AddLabel, "anna", CHORE, "blocked")
    harness.act_and_settle(acts.AddLabel, "anna", TOOLS, "parked")
    assert standing(harness, CHORE) == "on hold; has the label `blocked`"
    assert harness.call("ada", tools.Claim(TOOLS))["message"].endswith("has the label `Parked`.")


def test_hold_label_of_a_plan_puts_its_issues_on_hold_at_any_depth() -> None:
    harness = harness_with()
    sub_plan = harness.create_issue("anna", "WAZAA", "A sub-plan", "Part of #29")
    detail = harness.create_issue("anna", "WAZAA", "A detail", f"Part of {sub_plan}")
    harness.comment_and_settle("anna", sub_plan, "/ecos track")

    harness.act_and_settle(acts.AddLabel, "anna", PLAN, "on hold")

    reason = f"waits, since its plan {PLAN} has the label `on hold`"
    assert standing(harness, detail) == f"on hold; {reason}"
    assert "has the label `on hold`" in harness.call("ada", Claim(detail))["message"]
    assert "1 on hold" in harness.list_roll_up_texts(sub_plan)[0]
    harness.comment_and_settle("anna", PLAN, "/ecos run")
    assert "Nothing was started" in harness.list_reply_texts(PLAN)[-1]

    harness.act_and_settle(acts.RemoveLabel, "anna", PLAN, "on hold")

    assert standing(harness, detail) == "ready"
    assert "1 ready" in harness.list_roll_up_texts(sub_plan)[0]


def test_open_question_on_a_plan_puts_its_issues_on_hold_until_the_answer() -> None:
    harness = harness_with()
    token = harness.call("ada", Claim(CHORE))["token"]
    harness.call("ada", tools.Ask(CHORE, "Is this still wanted?", token))
    part = harness.create_issue("anna", "WAZAA", "A part", "Part of #31")
    assert standing(harness, part) == f"on hold; waits, since its plan {CHORE} is on hold"

    harness.comment_and_settle("anna", CHORE, "Yes.")

    assert standing(harness, part) == "ready"


def test_outsider_pull_request_keeps_issue_in_review_for_two_weeks() -> None:
    harness = AgentHarness()
    harness.comment_and_settle("anna", CHORE, "Part of #29")
    harness.act(acts.OpenPull("stranger", parse_issue_name(CHORE).repo, "Fix", "Fixes #31", fork=True))
    assert standing(harness, CHORE) == "in review; WAZAA#32 would close it"

    harness.now = Instant(harness.now + 14 * DAY)
    harness.comment_and_settle("anna", TOOLS, "Another day.")
    assert standing(harness, CHORE) == "ready"
    assert "· 1 ready" in harness.list_roll_up_texts(PLAN)[0]


def test_issue_that_receives_digests_is_not_ready_and_cannot_be_claimed() -> None:
    harness = AgentHarness()
    harness.comment_and_settle("anna", CHORE, "/ecos digest")

    assert CHORE not in harness.list_ready_issues()
    assert harness.call("ada", tools.Claim(CHORE))["reason"] == "not-ready"


def test_outsider_checklist_does_not_affect_status_of_listed_issue() -> None:
    harness = AgentHarness()
    theirs = harness.create_issue("stranger", "WAZAA", "Mine", f"- [ ] #31 (requires: {FLUENCE})")
    harness.comment_and_settle("anna", CHORE, f"See {theirs}")

    assert standing(harness, CHORE) == "ready"


def test_issues_sharing_same_checklist_do_not_become_parts_of_each_other() -> None:
    harness = AgentHarness()
    for issue in (CHORE, FLUENCE):
        harness.edit_body("anna", issue, f"Series:\n\n- [ ] {CHORE}\n- [ ] {FLUENCE}")

    assert [standing(harness, issue) for issue in (CHORE, FLUENCE)] == ["ready", "ready"]


def test_plan_entry_written_before_its_issue_exists_counts_once_in_rollup() -> None:
    harness = AgentHarness()
    harness.edit_body("anna", PLAN, "- [ ] The first agent (FLUENCE#21)")
    harness.settle()
    harness.comment_and_settle("anna", harness.create_issue("anna", "FLUENCE", "Agent"), f"Part of {PLAN}")

    assert "0 of 1 done · 1 ready · changed" in harness.list_roll_up_texts(PLAN)[0]


def test_declaring_pull_request_part_of_its_blocker_does_not_unblock_it() -> None:
    harness = harness_with(checks="gate")
    harness.comment_and_settle("anna", PULL, "Depends on #31")
    harness.comment_and_settle("tom", PULL, "Part of #31")

    assert standing(harness, PULL).startswith(f"blocked; waits for {CHORE}")


def test_blocked_reason_names_plan_whose_entry_states_the_dependency() -> None:
    harness = AgentHarness()
    harness.edit_body("anna", PLAN, f"- [ ] #31 (requires {FLUENCE})")

    assert standing(harness, CHORE) == f"blocked; waits for {FLUENCE}, by a task of {PLAN}"


def test_checklist_in_private_issue_emits_no_unblocked_event_to_outsiders() -> None:
    harness = AgentHarness()
    harness.comment_and_settle("anna", CHORE, f"Depends on {FLUENCE}")
    harness.edit_body("anna", "Vault#7", f"Part of {FLUENCE}\n\n- [ ] {CHORE}")
    harness.settle()

    assert not read_event_lines(harness, make_user_grant(harness, "stranger"), "type=free")


def test_blocker_repository_turning_private_posts_no_unblocked_notice() -> None:
    harness = harness_with(notify_when_free=True)
    harness.comment_and_settle("anna", CHORE, f"Depends on {FLUENCE}")
    harness.act(acts.ChangeVisibility("anna", parse_issue_name(FLUENCE).repo, Visibility.PRIVATE))
    harness.settle()

    assert not harness.list_reply_texts(CHORE)


@pytest.mark.parametrize("hidden", [False, True])
def test_blocker_inherited_from_private_issue_does_not_change_events_for_outsiders(hidden: bool) -> None:
    harness = AgentHarness()
    harness.call("ada", tools.Claim(CHORE))
    if hidden:
        harness.comment_and_settle("anna", "Vault#7", f"Contains {CHORE}")
        harness.comment_and_settle("anna", "Vault#7", f"Depends on {FLUENCE}")
    harness.comment_and_settle("anna", CHORE, f"Depends on {FLUENCE}")
    harness.comment_and_settle("anna", CHORE, f"/ecos unlink {FLUENCE}")
    harness.settle()

    def types(user: str) -> list[str]:
        events = read_event_lines(harness, make_user_grant(harness, user), "type=blocked,free,claim.blocker")
        return [line.split()[0] for line in events if CHORE in line.split()[1]]

    assert types("stranger") == ["blocked", "claim.blocker", "free", "claim.blocker"]
    assert types("anna") == (["blocked", "claim.blocker"] if hidden else types("stranger"))


def test_ready_issues_can_be_filtered_by_required_and_excluded_labels() -> None:
    harness = AgentHarness()
    for where, label in ((CHORE, "Good first issue"), (CHORE, "docs"), (TOOLS, "good first issue")):
        harness.act_and_settle(acts.AddLabel, "anna", where, label)
    harness.comment_and_settle("anna", PLAN, '/ecos ready --label "good first issue" --without-label docs')

    assert harness.list_ready_issues(label=("docs", "good first issue")) == [CHORE]
    assert "**1 ready**" in harness.list_reply_texts(PLAN)[-1]
    taken = harness.call("ada", tools.Next(label=("good first issue",), without_label=("docs",)))
    assert taken["item"] == f"gerivdb/{TOOLS}"


def test_done_tool_refuses_to_close_issue_with_open_parts() -> None:
    harness = AgentHarness()
    token = harness.call("ada", tools.Claim(CHORE))["token"]
    harness.comment_and_settle("anna", FLUENCE, f"Part of {CHORE}")
    refused = harness.call("ada", tools.Done(CHORE, token))
    harness.settle()

    assert f"is not closed: it waits for its part gerivdb/{FLUENCE}" in refused["message"]
    assert (harness.is_open(CHORE), harness.describe_holder(CHORE)) == (True, "claimed ada")


def test_a_transferred_issue_keeps_its_claim_its_notes_and_its_place_in_a_plan() -> None:
    harness = AgentHarness()
    harness.edit_body("anna", PLAN, "- [ ] #31")
    harness.settle()
    token = harness.call("ada", tools.Claim(CHORE))["token"]
    harness.call("ada", tools.Note(CHORE, "Half done", token))
    harness.act_and_settle(acts.TransferIssue, "anna", CHORE, RepoName("gerivdb", "FLUENCE"))
    told = harness.call("ada", tools.Context("FLUENCE#21"))

    assert (told["holder"], [note["text"] for note in told["notes"]]) == ("ada", ["Half done"])
    assert "0 of 1 done · 1 in progress" in harness.list_roll_up_texts(PLAN)[0]
    assert harness.call("ada", tools.Release(CHORE, token))["ok"]


def test_track_command_adds_rollup_and_untrack_removes_it_unless_set_in_policy() -> None:
    harness = AgentHarness()
    harness.edit_body("anna", CHORE, f"- {FLUENCE}\n- {TOOLS}")
    harness.comment_and_settle("rita", CHORE, "/ecos track")
    assert harness.list_roll_up_texts(CHORE) == []

    harness.comment_and_settle("tom", CHORE, "/ecos track")
    assert "0 of 2 done" in harness.list_roll_up_texts(CHORE)[0]
    harness.comment_and_settle("tom", CHORE, "/ecos untrack")
    harness.comment_and_settle("tom", PLAN, "/ecos untrack")
    assert harness.list_roll_up_texts(CHORE) == []
    assert "remove it from `master_issues`" in harness.list_reply_texts(PLAN)[-1]


@pytest.mark.parametrize("notify", [True, False])
def test_unblocked_notice_is_posted_once_across_restarts_if_enabled(notify: bool) -> None:
    harness = harness_with(notify_when_free=notify)
    harness.act_and_settle(acts.Assign, "anna", CHORE, "anna")
    harness.edit_body("tom", PULL, "Closes #31")
    harness.comment_and_settle("anna", CHORE, f"Depends on {FLUENCE} and {TOOLS}")
    harness.act_and_settle(acts.CloseIssue, "anna", FLUENCE)
    assert harness.list_reply_texts(CHORE) == []

    harness.crash_and_restart()
    harness.act_and_settle(acts.CloseIssue, "anna", TOOLS)
    harness.crash_and_restart()
    harness.settle()
    assert harness.list_reply_texts(CHORE) == ["@anna Nothing blocks this issue any more."] * notify
    assert harness.list_reply_texts(PULL) == ["@tom Nothing blocks this pull request any more."] * notify
