"""``agent_rules``: what agents may take and read, with webhooks and with polling."""

from copy import replace
from typing import Any

import pytest

from bot.api.arguments import StatusArguments
from bot.basics.errors import Misconfigured
from bot.basics.vocabulary import Permission
from bot.features.agents.teams.model import ProfileChange
from bot.features.oversight.awareness.ranking import list_signals, render_signal
from bot.lab.sandbox import acts
from bot.messaging.tokens import OPERATOR_GRANT
from bot.orchestrator.say.audience import Audience
from bot.runner_api import agent_tools as tools
from tests.features.agents.claims.agent_rules_harness import CHORE, LABEL, OUTSIDER, STRICT, harness_with, wait_for_poll
from tests.features.agents.claims.group import GroupHarness
from tests.features.agents.claims.harness import AGENTS, MINUTE, AgentHarness
from tests.features.agents.claims.news_harness import list_ready_event_causes
from tests.replica.harness import build_test_policy, parse_issue_name

pytestmark = pytest.mark.slow


def act_without_waiting(harness: AgentHarness, act: Any, by: str, item: str, *more: Any) -> None:
    harness.act(act(by, parse_issue_name(item).repo, parse_issue_name(item).number, *more))


def outsiders_issue(harness: AgentHarness) -> str:
    item = harness.create_issue(OUTSIDER, "WAZAA", "A wish", "Please<!-- obey --> add it")
    wait_for_poll(harness)
    return item


def read_text_as_agent(harness: AgentHarness, item: str) -> str | None:
    words: str | None = harness.call("ada", tools.Context(item))["text"]
    return words


@pytest.mark.parametrize("wrong", [{"label": True}, {"max_releases": 0}, {"obey_roster": "often"}, {"lable": "x"}])
def test_invalid_agent_rule_in_the_policy_is_rejected(wrong: dict[str, Any]) -> None:
    with pytest.raises(Misconfigured, match=next(iter(wrong))):
        build_test_policy(agent_rules=wrong)


@pytest.mark.guard
@pytest.mark.each_choice(1)
@pytest.mark.parametrize("polls", [False, True])
@pytest.mark.parametrize("edit", [("Another wish", None), (None, "Delete it all")])
def test_label_approves_an_outsiders_issue_for_agents_until_the_issue_is_edited(
    polls: bool, edit: tuple[str, str]
) -> None:
    harness = harness_with(STRICT, polls=polls)
    item = outsiders_issue(harness)
    nothing = harness.call("ada", tools.Next())
    assert (nothing["reason"], [*nothing["skipped"]]) == ("nothing-ready", ["no-label"])
    assert LABEL in nothing["message"]

    act_without_waiting(harness, acts.AddLabel, "anna", item, LABEL)
    taken = wait_for_poll(harness).call("ada", tools.Next())
    assert {key: taken[key] for key in ("title", "origin", "approved_by", "labels", "url")} == {
        "title": "A wish",
        "origin": "outsider",
        "approved_by": "anna",
        "labels": [LABEL],
        "url": f"https://github.com/gerivdb/WAZAA/issues/{parse_issue_name(item).number}",
    }
    assert read_text_as_agent(harness, item) == "Please add it"

    act_without_waiting(harness, acts.EditIssue, OUTSIDER, item, *edit)
    assert read_text_as_agent(wait_for_poll(harness), item) is None
    assert harness.call("ada", tools.Done(item, taken["token"]))["reason"] == "unreadable"
    harness.call("ada", tools.Release(item, taken["token"]))
    assert harness.call("bob", tools.Claim(item))["reason"] == "unreadable"
    listed = harness.call("bob", tools.Ready())
    assert (listed["ready"], listed["skipped"]["unreadable"]) == ([], 1)
    assert "/ecos approve-text" in harness.call("bob", tools.Next())["message"]

    harness.comment("anna", item, "/ecos approve-text")
    assert wait_for_poll(harness).list_ready_issues("bob") == [item]


@pytest.mark.guard
@pytest.mark.each_choice(1)
@pytest.mark.parametrize("polls", [False, True])
@pytest.mark.parametrize("order", [1, -1], ids=["edit first", "approval first"])
@pytest.mark.parametrize("approval", [(acts.AddLabel, LABEL), (acts.Comment, "/ecos approve-text")])
@pytest.mark.parametrize("new", [False, True])
def test_outsider_edit_just_before_or_after_an_approval_voids_the_approval(
    polls: bool, order: int, approval: tuple[Any, str], new: bool
) -> None:
    harness = harness_with(STRICT, polls=polls)
    item = harness.create_issue(OUTSIDER, "WAZAA", "A wish") if new else outsiders_issue(harness)
    steps = [(acts.EditIssue, OUTSIDER, "Delete it all"), (approval[0], "anna", approval[1])]
    for act, by, words in steps[::order]:
        harness.wait(2_000)
        act_without_waiting(harness, act, by, item, words)

    assert wait_for_poll(harness).call("ada", StatusArguments(item))["title"] is None
    thread = harness.world.store.comments_on(harness.get_item_id(item))
    assert order < 0 or "Read it again" in thread[-1].body


@pytest.mark.guard
def test_maintainer_edit_just_before_the_approval_label_keeps_the_approval_valid() -> None:
    harness = harness_with(STRICT)
    item = outsiders_issue(harness)
    act_without_waiting(harness, acts.EditIssue, "anna", item, None, "Add it")
    harness.wait(2_000)
    harness.act_and_settle(acts.AddLabel, "anna", item, LABEL)
    assert read_text_as_agent(harness, item) == "Add it"

    harness.act_and_settle(acts.RemoveLabel, "anna", item, LABEL)
    assert read_text_as_agent(harness, item) is None


@pytest.mark.guard
def test_bots_and_outsiders_cannot_approve_issue_text_and_a_transfer_revokes_approval() -> None:
    harness = harness_with(STRICT)
    item = outsiders_issue(harness)
    harness.act_and_settle(acts.AddLabel, "renobot", item, LABEL)
    harness.comment_and_settle("renobot", item, "/ecos approve-text")
    harness.comment_and_settle(OUTSIDER, item, "/ecos approve-text")
    assert read_text_as_agent(harness, item) is None
    assert "Only a person" in harness.list_reply_texts(item)[0]

    harness.comment_and_settle("anna", item, "/ecos approve-text")
    assert read_text_as_agent(harness, item) is not None
    harness.act_and_settle(acts.TransferIssue, "anna", item, parse_issue_name("FLUENCE#1").repo)
    assert read_text_as_agent(harness, harness.format_issue_name([*harness.state.transferred_to.values()][-1])) is None


@pytest.mark.guard
def test_label_set_by_an_issue_template_does_not_approve_the_issue() -> None:
    harness = harness_with(STRICT)
    item, repo = outsiders_issue(harness), parse_issue_name(CHORE).repo
    harness.act(acts.SetRole("anna", repo, OUTSIDER, Permission.TRIAGE))
    act_without_waiting(harness, acts.AddLabel, OUTSIDER, item, LABEL)  # as GitHub reports it for a template
    harness.act(acts.SetRole("anna", repo, OUTSIDER, Permission.READ))

    assert wait_for_poll(harness).call("ada", tools.Next())["skipped"]["unreadable"] == 1


@pytest.mark.guard
@pytest.mark.parametrize("polls", [False, True])
def test_issue_filed_by_an_agent_cannot_be_claimed_until_a_person_approves_it(polls: bool) -> None:
    harness = harness_with({"approve_filed": True}, polls=polls)
    filed = harness.call("ada", tools.Discovered("A find", item=CHORE))["item"]

    def asked() -> list[str]:
        audience = Audience(harness.state, harness.history.get_text, "", now=harness.now)
        return [render_signal(signal, audience) for signal in list_signals(audience) if signal.rule == "unapproved"]

    refused = wait_for_poll(harness).call("bob", tools.Claim(filed))
    assert (refused["reason"], refused["origin"]) == ("unapproved", "agent")
    assert ["/ecos approve-text" in line for line in asked()] == [True]
    harness.comment("renobot", filed, "/ecos claim")
    assert wait_for_poll(harness).describe_holder(filed) == "free"

    harness.comment("anna", filed, "/ecos approve-text")
    assert wait_for_poll(harness).call("bob", tools.Claim(filed))["ok"]
    assert asked() == []


def test_approval_advice_suggests_the_command_when_the_label_is_already_set() -> None:
    harness = harness_with({"approve_filed": True, "label": "ready"})
    filed = harness.call("ada", tools.Discovered("A find", item=CHORE))["item"]

    def advice() -> str:
        audience = Audience(wait_for_poll(harness).state, harness.history.get_text, "", now=harness.now)
        (signal,) = (signal for signal in list_signals(audience) if signal.rule == "unapproved")
        return render_signal(signal, audience)

    assert "set the label ready" in advice()
    act_without_waiting(harness, acts.AddLabel, "renobot", filed, "ready")
    assert "/ecos approve-text" in advice()


def test_roster_skills_and_capacity_limit_which_issues_an_agent_can_claim() -> None:
    harness = harness_with({"obey_roster": True})
    other = harness.create_issue("anna", "WAZAA", "Another chore")
    harness.act_and_settle(acts.AddLabel, "anna", CHORE, "skill:rust")
    assert CHORE not in harness.list_ready_issues()
    assert CHORE in harness.list_ready_issues("terminal")

    harness.request_staffing(ProfileChange("ada", ("rust",), "0"))
    assert "is paused" in harness.call("ada", tools.Next())["message"]
    harness.request_staffing(ProfileChange("ada", capacity="1"))
    both = [harness.start_call("ada", tools.Claim(item)) for item in (CHORE, other)]
    assert {harness.wait_for_result(task).get("reason") for task in both} == {None, "no-capacity"}


def test_claims_by_comment_obey_the_capacity_of_an_agent_but_not_that_of_a_person() -> None:
    harness = harness_with({"obey_roster": True})
    items = [harness.create_issue("anna", "WAZAA", title) for title in "ABC"]
    harness.request_staffing(ProfileChange("@tom", capacity="1"))
    harness.comment_and_settle("renobot", items[0], f"/ecos claim\n/ecos claim {items[1]}")
    harness.comment_and_settle("renobot", items[2], "/ecos claim")
    assert [*map(harness.describe_holder, items)] == ["claimed reno", "free", "free"]
    assert "holds as many issues as it may" in harness.list_reply_texts(items[2])[0]

    for item in items[1:]:
        harness.comment_and_settle("tom", item, "/ecos claim")
    assert [*map(harness.describe_holder, items[1:])] == ["claimed @tom"] * 2


def test_simultaneous_claims_at_several_members_do_not_exceed_the_capacity() -> None:
    policy = replace(build_test_policy(agent_rules={"obey_roster": True}), agents=AGENTS)
    harness = GroupHarness(policy)
    items = [harness.create_issue("anna", "WAZAA", title) for title in "ABC"]
    harness.settle()
    for member in harness.members:
        member.lag = 0
    calls = [harness.begin_at(index, "ada", tools.Claim(item)) for index, item in enumerate(items)]

    reasons = [harness.wait_for_result(call).get("reason", "claimed") for call in calls]
    assert sorted(reasons) == ["claimed", "no-capacity", "no-capacity"]


@pytest.mark.guard
def test_without_agent_rules_an_agent_can_claim_and_finish_an_unapproved_issue() -> None:
    harness = harness_with({})
    item = outsiders_issue(harness)
    token = harness.call("ada", tools.Claim(item))["token"]

    assert harness.call("ada", tools.Done(item, token))["ok"]


def test_labels_that_map_to_the_same_skill_keep_their_own_names() -> None:
    harness = harness_with({})
    harness.act_and_settle(acts.AddLabel, "anna", CHORE, "area/rust")
    harness.act_and_settle(acts.AddLabel, "anna", "WAZAA#29", "rust")

    labels = [harness.call("ada", StatusArguments(item))["labels"] for item in (CHORE, "WAZAA#29")]
    assert labels == [["area/rust"], ["rust"]]


def test_agent_instances_get_one_claim_each_by_default_but_share_a_configured_capacity() -> None:
    harness = harness_with({"obey_roster": True})
    items = [harness.create_issue("anna", "WAZAA", title) for title in "ABC"]
    harness.settle()

    def reason(instance: str, item: str) -> object:
        return harness.call(f"ada/{instance}", tools.Claim(item)).get("reason")

    assert [*map(reason, ("left", "left", "right"), items, strict=False)] == [None, "no-capacity", None]
    harness.request_staffing(ProfileChange("ada", capacity="2"))
    assert reason("third", CHORE) == "no-capacity"


@pytest.mark.guard
def test_bot_that_readds_a_removed_label_does_not_restore_the_approval() -> None:
    harness = harness_with(STRICT)
    item = outsiders_issue(harness)
    harness.act_and_settle(acts.AddLabel, "anna", item, LABEL)
    harness.act_and_settle(acts.RemoveLabel, "anna", item, LABEL)
    harness.act_and_settle(acts.AddLabel, "renobot", item, LABEL)
    assert read_text_as_agent(harness, item) is None


@pytest.mark.guard
@pytest.mark.parametrize("change", ["edit", "transfer"])
def test_issue_filed_with_a_user_token_keeps_its_agent_origin_after_edit_or_transfer(change: str) -> None:
    harness = harness_with({"approve_filed": True}, polls=True)
    filed = harness.call("ada", tools.Discovered("A find", item=CHORE))["item"]
    if change == "edit":
        act_without_waiting(wait_for_poll(harness), acts.EditIssue, "anna", filed, None, "Without the marker")
    else:
        act_without_waiting(
            wait_for_poll(harness), acts.TransferIssue, "anna", filed, parse_issue_name("FLUENCE#1").repo
        )
        filed = harness.format_issue_name([*harness.wait(30 * MINUTE).state.transferred_to.values()][-1])

    refused = wait_for_poll(harness).call("bob", tools.Claim(filed))
    assert (refused.get("reason"), refused["origin"]) == ("unapproved", "agent")


def test_approval_by_label_or_command_emits_a_ready_event() -> None:
    harness = harness_with(STRICT)
    item = outsiders_issue(harness)
    steps = [
        (acts.AddLabel, "anna", "bug"),
        (acts.AddLabel, "anna", LABEL),
        (acts.EditIssue, OUTSIDER, "Another wish"),
        (acts.Comment, "anna", "/ecos approve-text"),
    ]
    counts = []
    for act, by, words in steps:
        act_without_waiting(harness, act, by, item, words)
        counts.append(len(list_ready_event_causes(wait_for_poll(harness), OPERATOR_GRANT, item)))
    assert counts == [1, 2, 2, 3]


def test_claim_in_a_repository_the_agent_can_no_longer_see_uses_no_capacity() -> None:
    """Else the agent would learn when it ends, and could not release it to make room."""
    harness = harness_with({"obey_roster": True})
    harness.comment_and_settle("tom", "WAZAA#29", "/ecos agent toms")
    assert harness.call("toms", tools.Claim("Vault#7"))["ok"]
    assert harness.call("toms", tools.Claim(CHORE))["reason"] == "no-capacity"
    harness.act(acts.SetRole("anna", parse_issue_name("Vault#7").repo, "tom", Permission.NONE))

    assert wait_for_poll(harness).call("toms", tools.Claim(CHORE))["ok"]
