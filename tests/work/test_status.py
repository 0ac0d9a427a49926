"""The status of an item in each situation, and what people and agents are told of it."""

from dataclasses import replace

import pytest

from bot.features.awareness.ranking import list_signals, render_signal
from bot.features.claims.tools import arguments as tools
from bot.lab.sandbox import acts
from bot.orchestrator.say.audience import Audience
from bot.vocabulary import DAY, Instant, RepoName, Visibility
from bot.work.texts import serialize_status
from tests.features.claims.harness import AGENTS, AgentHarness
from tests.messaging.heard import as_user, heard
from tests.replica.harness import place, policy

PLAN, CHORE, PULL, FLUENCE, TOOLS = "WAZAA#29", "WAZAA#31", "WAZAA#30", "FLUENCE#20", "DevTools#162"


def harness_with(**settings: object) -> AgentHarness:
    return AgentHarness(replace(policy(**settings), agents=AGENTS))


def standing(harness: AgentHarness, where: str) -> str:
    harness.settle()
    audience = Audience(harness.state, harness.history.get_text, "", now=harness.now)
    data = serialize_status(
        audience.work.explain_status(harness.id(where)), audience.render_short_name
    )
    return "; ".join((str(data["status"]), *data["reasons"]))  # type: ignore[misc]


def brief(harness: AgentHarness) -> str:
    audience = Audience(harness.state, harness.history.get_text, "", now=harness.now)
    return "\n".join(render_signal(one, audience) for one in list_signals(audience))


def test_a_dropped_dependency_blocks_and_the_brief_asks_until_it_is_unlinked() -> None:
    harness = AgentHarness()
    harness.says("anna", CHORE, f"Part of #29\n\nDepends on {FLUENCE}")
    harness.does(acts.CloseIssue, "anna", FLUENCE, False)

    assert standing(harness, FLUENCE) == "dropped; not planned"
    assert standing(harness, CHORE) == f"blocked; waits for {FLUENCE}, which was dropped"
    assert "which was dropped. Is it still wanted?" in brief(harness)
    assert harness.labels(CHORE) == ["blocked"]
    harness.says("anna", CHORE, f"/ecos unlink {FLUENCE}")
    assert standing(harness, CHORE) == "ready"


def test_the_webhook_of_a_closing_comment_does_not_open_a_gate() -> None:
    harness = harness_with(checks="gate")
    harness.says("anna", PULL, "Depends on #31")
    harness.act(acts.CloseIssue("anna", place(CHORE).repo, 31, False))
    harness.say("anna", CHORE, "We will not do this.")
    *_, comment = harness.world.due_webhooks(harness.now)
    harness.receive(comment)

    assert standing(harness, CHORE) == "dropped; not planned"


def test_a_duplicate_passes_its_role_to_its_original_in_a_plan_too() -> None:
    harness = AgentHarness()
    harness.says("anna", CHORE, f"Part of #29\n\nDuplicate of {FLUENCE}")
    assert standing(harness, CHORE) == f"on hold; duplicate of {FLUENCE}"
    harness.says("anna", TOOLS, f"Depends on {CHORE}")
    harness.does(acts.CloseIssue, "anna", CHORE, False)
    assert standing(harness, TOOLS) == f"blocked; waits for {FLUENCE}"
    assert "0 of 1 done · 0 waiting · 1 ready · changed" in harness.shown(PLAN)[0]

    harness.does(acts.CloseIssue, "anna", FLUENCE)
    assert (standing(harness, TOOLS), harness.labels(TOOLS)) == ("ready", [])
    assert "can be closed" in harness.shown(PLAN)[0]
    assert "can be closed: 1 of 1 done" in brief(harness)


def test_parts_wait_with_their_parent_but_not_for_its_other_parts() -> None:
    harness = harness_with(checks="gate")
    first, second = (harness.open("anna", "WAZAA", "A part", "Part of #31") for _ in range(2))
    harness.rewrite("anna", PULL, f"Closes {second}")
    harness.says("anna", CHORE, f"Depends on {first}")
    assert (standing(harness, first), harness.labels(second)) == ("ready", [])

    harness.says("anna", CHORE, f"Depends on {FLUENCE}")
    assert standing(harness, first) == f"blocked; waits for {FLUENCE}, as a part of {CHORE}"
    assert harness.labels(second) == ["blocked"]
    assert f"Waits for {FLUENCE}" in repr([*harness.world.store.checks.values()])
    harness.says("tom", second, f"/ecos unlink {CHORE}")
    assert "takes write rights" in harness.said(second)[-1]

    harness.does(acts.CloseIssue, "anna", CHORE, False)
    assert standing(harness, first) == f"on hold; part of {CHORE}, which was dropped"


def test_only_a_persons_label_is_a_hold() -> None:
    harness = harness_with(hold_labels=["Parked"])
    harness.does(acts.AddLabel, "anna", CHORE, "question")
    harness.says("anna", CHORE, f"Depends on {FLUENCE}")
    harness.act(acts.CloseIssue("anna", place(FLUENCE).repo, 20))
    while "blocked" in harness.labels(CHORE) or harness.state.outbox:
        harness.step()
        work = Audience(harness.state, harness.history.get_text, "").work
        assert work.get_status(harness.id(CHORE)) != "on hold"
    assert standing(harness, CHORE) == "ready"

    harness.does(acts.AddLabel, "anna", CHORE, "blocked")
    harness.does(acts.AddLabel, "anna", TOOLS, "parked")
    assert standing(harness, CHORE) == "on hold; has the label `blocked`"
    assert harness.call("ada", tools.Claim(TOOLS))["message"].endswith("has the label `Parked`.")


def test_an_outsiders_pull_request_counts_for_two_weeks() -> None:
    harness = AgentHarness()
    harness.says("anna", CHORE, "Part of #29")
    harness.act(acts.OpenPull("stranger", place(CHORE).repo, "Fix", "Fixes #31", fork=True))
    assert standing(harness, CHORE) == "in review; WAZAA#32 would close it"

    harness.now = Instant(harness.now + 14 * DAY)
    harness.says("anna", TOOLS, "Another day.")
    assert standing(harness, CHORE) == "ready"
    assert "· 1 ready" in harness.shown(PLAN)[0]


def test_the_issue_for_digests_is_no_work() -> None:
    harness = AgentHarness()
    harness.says("anna", CHORE, "/ecos digest")

    assert CHORE not in harness.ready()
    assert harness.call("ada", tools.Claim(CHORE))["reason"] == "not-ready"


def test_an_outsiders_checklist_makes_no_parts() -> None:
    harness = AgentHarness()
    theirs = harness.open("stranger", "WAZAA", "Mine", f"- [ ] #31 (requires: {FLUENCE})")
    harness.says("anna", CHORE, f"See {theirs}")

    assert standing(harness, CHORE) == "ready"


def test_siblings_with_the_same_list_are_no_parts_of_each_other() -> None:
    harness = AgentHarness()
    for one in (CHORE, FLUENCE):
        harness.rewrite("anna", one, f"Series:\n\n- [ ] {CHORE}\n- [ ] {FLUENCE}")

    assert [standing(harness, one) for one in (CHORE, FLUENCE)] == ["ready", "ready"]


def test_an_entry_that_was_written_before_its_issue_counts_once() -> None:
    harness = AgentHarness()
    harness.rewrite("anna", PLAN, "- [ ] The first agent (FLUENCE#21)")
    harness.settle()
    harness.says("anna", harness.open("anna", "FLUENCE", "Agent"), f"Part of {PLAN}")

    assert "0 of 1 done · 0 waiting · 1 ready · changed" in harness.shown(PLAN)[0]


def test_nobody_opens_a_gate_by_calling_the_pull_request_a_part() -> None:
    harness = harness_with(checks="gate")
    harness.says("anna", PULL, "Depends on #31")
    harness.says("tom", PULL, "Part of #31")

    assert standing(harness, PULL).startswith(f"blocked; waits for {CHORE}")


def test_a_dependency_in_an_entry_names_its_plan() -> None:
    harness = AgentHarness()
    harness.rewrite("anna", PLAN, f"- [ ] #31 (requires {FLUENCE})")

    assert standing(harness, CHORE) == f"blocked; waits for {FLUENCE}, by an entry of {PLAN}"


def test_a_private_list_frees_nothing_for_other_readers() -> None:
    harness = AgentHarness()
    harness.says("anna", CHORE, f"Depends on {FLUENCE}")
    harness.rewrite("anna", "Vault#7", f"Part of {FLUENCE}\n\n- [ ] {CHORE}")
    harness.settle()

    assert not heard(harness, as_user(harness, "stranger"), "type=free")


def test_a_blocker_that_is_hidden_is_not_reported_as_gone() -> None:
    harness = harness_with(notify_when_free=True)
    harness.says("anna", CHORE, f"Depends on {FLUENCE}")
    harness.act(acts.ChangeVisibility("anna", place(FLUENCE).repo, Visibility.PRIVATE))
    harness.settle()

    assert not harness.said(CHORE)


@pytest.mark.parametrize("hidden", [False, True])
def test_a_hidden_path_to_a_blocker_does_not_hide_the_events_of_a_visible_one(hidden: bool) -> None:
    harness = AgentHarness()
    harness.call("ada", tools.Claim(CHORE))
    if hidden:
        harness.says("anna", "Vault#7", f"Contains {CHORE}")
        harness.says("anna", "Vault#7", f"Depends on {FLUENCE}")
    harness.says("anna", CHORE, f"Depends on {FLUENCE}")
    harness.says("anna", CHORE, f"/ecos unlink {FLUENCE}")
    harness.settle()

    def types(user: str) -> list[str]:
        events = heard(harness, as_user(harness, user), "type=blocked,free,claim.blocker")
        return [line.split()[0] for line in events if CHORE in line.split()[1]]

    assert types("stranger") == ["blocked", "claim.blocker", "free", "claim.blocker"]
    assert types("anna") == (["blocked", "claim.blocker"] if hidden else types("stranger"))


def test_labels_choose_among_ready_issues() -> None:
    harness = AgentHarness()
    for where, label in ((CHORE, "Good first issue"), (CHORE, "docs"), (TOOLS, "good first issue")):
        harness.does(acts.AddLabel, "anna", where, label)
    harness.says("anna", PLAN, '/ecos ready --label "good first issue" --without-label docs')

    assert harness.ready(label=("docs", "good first issue")) == [CHORE]
    assert "**1 ready**" in harness.said(PLAN)[-1]
    taken = harness.call("ada", tools.Next(label=("good first issue",), without_label=("docs",)))
    assert taken["item"] == f"gerivdb/{TOOLS}"


def test_done_does_not_close_an_issue_with_open_parts() -> None:
    harness = AgentHarness()
    token = harness.call("ada", tools.Claim(CHORE))["token"]
    harness.says("anna", FLUENCE, f"Part of {CHORE}")
    refused = harness.call("ada", tools.Done(CHORE, token))
    harness.settle()

    assert f"is not closed: it waits for its part gerivdb/{FLUENCE}" in refused["message"]
    assert (harness.is_open(CHORE), harness.status(CHORE)) == (True, "claimed ada")


def test_a_transferred_issue_keeps_its_claim_its_notes_and_its_place_in_a_plan() -> None:
    harness = AgentHarness()
    harness.rewrite("anna", PLAN, "- [ ] #31")
    harness.settle()
    token = harness.call("ada", tools.Claim(CHORE))["token"]
    harness.call("ada", tools.Note(CHORE, "Half done", token))
    harness.does(acts.TransferIssue, "anna", CHORE, RepoName("gerivdb", "FLUENCE"))
    told = harness.call("ada", tools.Context("FLUENCE#21"))

    assert (told["holder"], [one["text"] for one in told["notes"]]) == ("ada", ["Half done"])
    assert "0 of 1 done · 0 waiting · 1 in progress" in harness.shown(PLAN)[0]
    assert harness.call("ada", tools.Release(CHORE, token))["ok"]


def test_track_and_untrack() -> None:
    harness = AgentHarness()
    harness.rewrite("anna", CHORE, f"- {FLUENCE}\n- {TOOLS}")
    harness.says("rita", CHORE, "/ecos track")
    assert harness.shown(CHORE) == []

    harness.says("tom", CHORE, "/ecos track")
    assert "0 of 2 done" in harness.shown(CHORE)[0]
    harness.says("tom", CHORE, "/ecos untrack")
    harness.says("tom", PLAN, "/ecos untrack")
    assert harness.shown(CHORE) == []
    assert "remove it from `master_issues`" in harness.said(PLAN)[-1]


@pytest.mark.parametrize("notify", [True, False])
def test_people_hear_once_that_nothing_blocks_their_item(notify: bool) -> None:
    harness = harness_with(notify_when_free=notify)
    harness.does(acts.Assign, "anna", CHORE, "anna")
    harness.rewrite("tom", PULL, "Closes #31")
    harness.says("anna", CHORE, f"Depends on {FLUENCE} and {TOOLS}")
    harness.does(acts.CloseIssue, "anna", FLUENCE)
    assert harness.said(CHORE) == []

    harness.die()
    harness.does(acts.CloseIssue, "anna", TOOLS)
    harness.die()
    harness.settle()
    assert harness.said(CHORE) == ["@anna Nothing blocks this issue any more."] * notify
    assert harness.said(PULL) == ["@tom Nothing blocks this pull request any more."] * notify
