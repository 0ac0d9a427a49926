"""The status of an item in each situation, and what people and agents are told of it."""

from dataclasses import replace

import pytest

from bot.agents import tools
from bot.features.awareness.ranking import sentence, signals
from bot.lab.sandbox import acts
from bot.orchestrator.say.audience import Audience
from bot.vocabulary import DAY, Instant, RepoName, Visibility
from bot.work.texts import as_data
from tests.features.claims.harness import AGENTS, Office
from tests.messaging.heard import as_user, heard
from tests.replica.harness import place, policy

PLAN, CHORE, PULL, FLUENCE, TOOLS = "WAZAA#29", "WAZAA#31", "WAZAA#30", "FLUENCE#20", "DevTools#162"


def office_with(**settings: object) -> Office:
    return Office(replace(policy(**settings), agents=AGENTS))


def standing(office: Office, where: str) -> str:
    office.settle()
    audience = Audience(office.state, office.history.text, "", now=office.now)
    data = as_data(audience.work.standing(office.id(where)), audience.short)
    return "; ".join((str(data["status"]), *data["reasons"]))  # type: ignore[misc]


def brief(office: Office) -> str:
    audience = Audience(office.state, office.history.text, "", now=office.now)
    return "\n".join(sentence(one, audience) for one in signals(audience))


def test_a_dropped_dependency_blocks_and_the_brief_asks_until_it_is_unlinked() -> None:
    office = Office()
    office.says("anna", CHORE, f"Part of #29\n\nDepends on {FLUENCE}")
    office.does(acts.CloseIssue, "anna", FLUENCE, False)

    assert standing(office, FLUENCE) == "dropped; not planned"
    assert standing(office, CHORE) == f"blocked; waits for {FLUENCE}, which was dropped"
    assert "which was dropped. Is it still wanted?" in brief(office)
    assert office.labels(CHORE) == ["blocked"]
    office.says("anna", CHORE, f"/ecos unlink {FLUENCE}")
    assert standing(office, CHORE) == "ready"


def test_the_webhook_of_a_closing_comment_does_not_open_a_gate() -> None:
    office = office_with(checks="gate")
    office.says("anna", PULL, "Depends on #31")
    office.act(acts.CloseIssue("anna", place(CHORE).repo, 31, False))
    office.say("anna", CHORE, "We will not do this.")
    *_, comment = office.world.due_webhooks(office.now)
    office.receive(comment)

    assert standing(office, CHORE) == "dropped; not planned"


def test_a_duplicate_passes_its_role_to_its_original_in_a_plan_too() -> None:
    office = Office()
    office.says("anna", CHORE, f"Part of #29\n\nDuplicate of {FLUENCE}")
    assert standing(office, CHORE) == f"on hold; duplicate of {FLUENCE}"
    office.says("anna", TOOLS, f"Depends on {CHORE}")
    office.does(acts.CloseIssue, "anna", CHORE, False)
    assert standing(office, TOOLS) == f"blocked; waits for {FLUENCE}"
    assert "0 of 1 done · 0 waiting · 1 ready · changed" in office.shown(PLAN)[0]

    office.does(acts.CloseIssue, "anna", FLUENCE)
    assert (standing(office, TOOLS), office.labels(TOOLS)) == ("ready", [])
    assert "can be closed" in office.shown(PLAN)[0]
    assert "can be closed: 1 of 1 done" in brief(office)


def test_parts_wait_with_their_parent_but_not_for_its_other_parts() -> None:
    office = office_with(checks="gate")
    first, second = (office.open("anna", "WAZAA", "A part", "Part of #31") for _ in range(2))
    office.rewrite("anna", PULL, f"Closes {second}")
    office.says("anna", CHORE, f"Depends on {first}")
    assert (standing(office, first), office.labels(second)) == ("ready", [])

    office.says("anna", CHORE, f"Depends on {FLUENCE}")
    assert standing(office, first) == f"blocked; waits for {FLUENCE}, as a part of {CHORE}"
    assert office.labels(second) == ["blocked"]
    assert f"Waits for {FLUENCE}" in repr([*office.world.store.checks.values()])
    office.says("tom", second, f"/ecos unlink {CHORE}")
    assert "takes write rights" in office.said(second)[-1]

    office.does(acts.CloseIssue, "anna", CHORE, False)
    assert standing(office, first) == f"on hold; part of {CHORE}, which was dropped"


def test_only_a_persons_label_is_a_hold() -> None:
    office = office_with(hold_labels=["Parked"])
    office.does(acts.AddLabel, "anna", CHORE, "question")
    office.says("anna", CHORE, f"Depends on {FLUENCE}")
    office.act(acts.CloseIssue("anna", place(FLUENCE).repo, 20))
    while "blocked" in office.labels(CHORE) or office.state.outbox:
        office.step()
        work = Audience(office.state, office.history.text, "").work
        assert work.status(office.id(CHORE)) != "on hold"
    assert standing(office, CHORE) == "ready"

    office.does(acts.AddLabel, "anna", CHORE, "blocked")
    office.does(acts.AddLabel, "anna", TOOLS, "parked")
    assert standing(office, CHORE) == "on hold; has the label `blocked`"
    assert office.call("ada", tools.Claim(TOOLS))["message"].endswith("has the label `Parked`.")


def test_an_outsiders_pull_request_counts_for_two_weeks() -> None:
    office = Office()
    office.says("anna", CHORE, "Part of #29")
    office.act(acts.OpenPull("stranger", place(CHORE).repo, "Fix", "Fixes #31", fork=True))
    assert standing(office, CHORE) == "in review; WAZAA#32 would close it"

    office.now = Instant(office.now + 14 * DAY)
    office.says("anna", TOOLS, "Another day.")
    assert standing(office, CHORE) == "ready"
    assert "· 1 ready" in office.shown(PLAN)[0]


def test_the_issue_for_digests_is_no_work() -> None:
    office = Office()
    office.says("anna", CHORE, "/ecos digest")

    assert CHORE not in office.ready()
    assert office.call("ada", tools.Claim(CHORE))["reason"] == "not-ready"


def test_an_outsiders_checklist_makes_no_parts() -> None:
    office = Office()
    theirs = office.open("stranger", "WAZAA", "Mine", f"- [ ] #31 (requires: {FLUENCE})")
    office.says("anna", CHORE, f"See {theirs}")

    assert standing(office, CHORE) == "ready"


def test_siblings_with_the_same_list_are_no_parts_of_each_other() -> None:
    office = Office()
    for one in (CHORE, FLUENCE):
        office.rewrite("anna", one, f"Series:\n\n- [ ] {CHORE}\n- [ ] {FLUENCE}")

    assert [standing(office, one) for one in (CHORE, FLUENCE)] == ["ready", "ready"]


def test_an_entry_that_was_written_before_its_issue_counts_once() -> None:
    office = Office()
    office.rewrite("anna", PLAN, "- [ ] The first agent (FLUENCE#21)")
    office.settle()
    office.says("anna", office.open("anna", "FLUENCE", "Agent"), f"Part of {PLAN}")

    assert "0 of 1 done · 0 waiting · 1 ready · changed" in office.shown(PLAN)[0]


def test_nobody_opens_a_gate_by_calling_the_pull_request_a_part() -> None:
    office = office_with(checks="gate")
    office.says("anna", PULL, "Depends on #31")
    office.says("tom", PULL, "Part of #31")

    assert standing(office, PULL).startswith(f"blocked; waits for {CHORE}")


def test_a_dependency_in_an_entry_names_its_plan() -> None:
    office = Office()
    office.rewrite("anna", PLAN, f"- [ ] #31 (requires {FLUENCE})")

    assert standing(office, CHORE) == f"blocked; waits for {FLUENCE}, by an entry of {PLAN}"


def test_a_private_list_frees_nothing_for_other_readers() -> None:
    office = Office()
    office.says("anna", CHORE, f"Depends on {FLUENCE}")
    office.rewrite("anna", "Vault#7", f"Part of {FLUENCE}\n\n- [ ] {CHORE}")
    office.settle()

    assert not heard(office, as_user(office, "stranger"), "type=free")


def test_a_blocker_that_is_hidden_is_not_reported_as_gone() -> None:
    office = office_with(notify_when_free=True)
    office.says("anna", CHORE, f"Depends on {FLUENCE}")
    office.act(acts.ChangeVisibility("anna", place(FLUENCE).repo, Visibility.PRIVATE))
    office.settle()

    assert not office.said(CHORE)


def test_labels_choose_among_ready_issues() -> None:
    office = Office()
    for where, label in ((CHORE, "Good first issue"), (CHORE, "docs"), (TOOLS, "good first issue")):
        office.does(acts.AddLabel, "anna", where, label)
    office.says("anna", PLAN, '/ecos ready --label "good first issue" --without-label docs')

    assert office.ready(label=("docs", "good first issue")) == [CHORE]
    assert "**1 ready**" in office.said(PLAN)[-1]
    taken = office.call("ada", tools.Next(label=("good first issue",), without_label=("docs",)))
    assert taken["item"] == f"gerivdb/{TOOLS}"


def test_done_does_not_close_an_issue_with_open_parts() -> None:
    office = Office()
    token = office.call("ada", tools.Claim(CHORE))["token"]
    office.says("anna", FLUENCE, f"Part of {CHORE}")
    refused = office.call("ada", tools.Done(CHORE, token))
    office.settle()

    assert f"is not closed: it waits for its part gerivdb/{FLUENCE}" in refused["message"]
    assert (office.is_open(CHORE), office.status(CHORE)) == (True, "claimed ada")


def test_a_transferred_issue_keeps_its_claim_its_notes_and_its_place_in_a_plan() -> None:
    office = Office()
    office.rewrite("anna", PLAN, "- [ ] #31")
    office.settle()
    token = office.call("ada", tools.Claim(CHORE))["token"]
    office.call("ada", tools.Note(CHORE, "Half done", token))
    office.does(acts.TransferIssue, "anna", CHORE, RepoName("gerivdb", "FLUENCE"))
    told = office.call("ada", tools.Context("FLUENCE#21"))

    assert (told["holder"], [one["text"] for one in told["notes"]]) == ("ada", ["Half done"])
    assert "0 of 1 done · 0 waiting · 1 in progress" in office.shown(PLAN)[0]
    assert office.call("ada", tools.Release(CHORE, token))["ok"]


def test_track_and_untrack() -> None:
    office = Office()
    office.rewrite("anna", CHORE, f"- {FLUENCE}\n- {TOOLS}")
    office.says("rita", CHORE, "/ecos track")
    assert office.shown(CHORE) == []

    office.says("tom", CHORE, "/ecos track")
    assert "0 of 2 done" in office.shown(CHORE)[0]
    office.says("tom", CHORE, "/ecos untrack")
    office.says("tom", PLAN, "/ecos untrack")
    assert office.shown(CHORE) == []
    assert "remove it from `master_issues`" in office.said(PLAN)[-1]


@pytest.mark.parametrize("notify", [True, False])
def test_people_hear_once_that_nothing_blocks_their_item(notify: bool) -> None:
    office = office_with(notify_when_free=notify)
    office.does(acts.Assign, "anna", CHORE, "anna")
    office.rewrite("tom", PULL, "Closes #31")
    office.says("anna", CHORE, f"Depends on {FLUENCE} and {TOOLS}")
    office.does(acts.CloseIssue, "anna", FLUENCE)
    assert office.said(CHORE) == []

    office.die()
    office.does(acts.CloseIssue, "anna", TOOLS)
    office.die()
    office.settle()
    assert office.said(CHORE) == ["@anna Nothing blocks this issue any more."] * notify
    assert office.said(PULL) == ["@tom Nothing blocks this pull request any more."] * notify
