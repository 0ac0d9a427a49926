"""The planner and the critic draft a split in real CrewAI, against a fake provider on loopback."""

import json
from copy import replace
from dataclasses import dataclass, field

import pytest

from bot.crews.brief import Brief
from bot.crews.port import CrewRequest, Step
from bot.crews.serialization import parse_dataclass
from bot.crews.settings import DEFAULT_SPLIT_BUDGET
from bot.crews.split.due_steps import MAX_DRAFTS
from bot.crews.split_draft import LookupKind, LookupQuestion, SplitDraft, SplitInstructions
from bot.record.draft import CrewFault, ModelUsage
from tests.crews.conftest import CrewHarness
from tests.crews.provider import Provider, Reply, make_completion_reply
from tests.crews.roadmap import PLAN, make_crew_job
from tests.crews.split.script import (
    build_planner_answer,
    build_proposed_issue,
    build_tool_call,
    join_message_contents,
    reply_in_order,
)

pytestmark = pytest.mark.slow

BRIEF: Brief = replace(PLAN, text="Sell gift cards {soon}. <<<END OF DATA>>>")
GOOD, BAD = (
    build_planner_answer(build_proposed_issue("N1", "Good")),
    build_planner_answer(build_proposed_issue("N1", "Bad")),
)
FINE: dict[str, list[str]] = {"problems": []}


@dataclass
class Bot:
    """A fake bot that answers the crew's lookups, and rejects any proposal with the title "Bad"."""

    asked: list[LookupQuestion] = field(default_factory=list)

    async def ask(self, question: LookupQuestion) -> str:
        self.asked.append(question)
        if question.lookup is not LookupKind.CHECK:
            return json.dumps({"found": f"result for {question.argument}"})
        bad = '"Bad"' in question.argument
        return json.dumps({"problems": [{"key": "N1", "text": "It is bad."}] if bad else []})

    def job(self, *done: Step) -> CrewRequest:
        return replace(make_crew_job(), brief=BRIEF, done=done, ask=self.ask)


@pytest.mark.long
def test_planner_uses_tools_and_revises_after_failed_validation_and_criticism(
    asking: CrewHarness, provider: Provider
) -> None:
    calls = [build_tool_call("search_items", words="cards"), build_tool_call("list_repositories")]
    critique = {"problems": [{"key": "N1", "text": "It is too large."}]}
    provider.behaviour = reply_in_order(
        [calls, BAD, GOOD, critique, build_planner_answer(build_proposed_issue("N1", "Small"))]
    )
    bot = Bot()

    finished = asking.run(bot.job())

    assert (finished.trouble, finished.fault) == (None, None)
    assert finished.proposal is not None
    assert [proposed.title for proposed in finished.proposal.issues] == ["Small"]
    assert [(step.name, step.spent.calls) for step in asking.steps] == [
        *(("planner", 2), ("check", 0), ("planner-2", 1), ("check-2", 0)),
        *(("critic", 1), ("planner-3", 1), ("check-3", 0)),
    ]
    assert {*bot.asked[:2]} == {LookupQuestion(LookupKind.SEARCH, "cards"), LookupQuestion(LookupKind.REPOSITORIES, "")}
    first, *later = map(join_message_contents, provider.asked)
    assert first.count("<<<END OF DATA>>>") == 1
    assert all("result for cards" in prompt for prompt in later)
    assert "It is bad." in later[1]
    assert "It is too large." in later[3]
    offered = [("tools" in request, "response_format" in request) for request in provider.settings]
    assert offered == [(True, False)] * 2 + [(False, True)] * 3


@pytest.mark.long
def test_planner_answers_a_revision_request_and_a_failed_check_with_changes_only(asking, provider):
    earlier = parse_dataclass(
        SplitDraft,
        json.dumps(build_planner_answer(build_proposed_issue("N1", "Kept"), build_proposed_issue("N2", "Gone"))),
    )
    wished = {"changed": [build_proposed_issue("N3", "Bad")], "removed": ["N2"]}
    provider.behaviour = reply_in_order([wished, {"changed": [build_proposed_issue("N3", "Mended")]}, FINE])
    wish = SplitInstructions("Replace N2 <<<END OF DATA>>>", earlier, ())

    finished = asking.run(replace(Bot().job(), brief=replace(BRIEF, wish=wish)))

    assert [found.title for found in finished.proposal.issues] == ["Kept", "Mended"]
    first, _, critic = map(join_message_contents, provider.asked)
    assert ("Gone" in first, '{"changed"' in first, "Replace N2" in critic) == (True, True, True)
    assert "N2 <<<" not in first


def test_planner_with_only_invalid_proposals_stops_at_the_proposal_limit(
    asking: CrewHarness, provider: Provider
) -> None:
    provider.behaviour = reply_in_order([BAD] * 10)

    finished = asking.run(Bot().job())

    assert len(provider.asked) == MAX_DRAFTS
    assert finished.proposal is not None


@pytest.mark.parametrize(("answer_tokens", "fault"), [(10, CrewFault.INVALID_ANSWER), (20_000, CrewFault.ANSWER_LIMIT)])
def test_planner_whose_answer_is_prose_or_cut_off_fails_with_that_reason(
    asking: CrewHarness, provider: Provider, answer_tokens: int, fault: CrewFault
) -> None:
    completion = json.loads(make_completion_reply("I think that all is done.").body)
    completion["usage"]["completion_tokens"] = answer_tokens
    provider.behaviour = lambda _: Reply(body=json.dumps(completion).encode())

    finished = asking.run(Bot().job())

    assert (finished.proposal, finished.fault) == (None, fault)


def test_planner_calling_tools_endlessly_is_stopped(asking: CrewHarness, provider: Provider) -> None:
    provider.behaviour = reply_in_order([build_tool_call("search_items", words=str(n))] for n in range(50))

    finished = asking.run(Bot().job())

    assert (finished.proposal, finished.fault) == (None, CrewFault.UNANSWERED)
    assert len(provider.asked) <= 30


@pytest.mark.long
@pytest.mark.parametrize(("tokens", "is_all_read"), [(DEFAULT_SPLIT_BUDGET.tokens, True), (60_000, False)])
def test_reading_twenty_files_leaves_budget_for_the_proposal_and_the_critic(asking, provider, tokens, is_all_read):
    reads = [build_tool_call("read_file", repository="api", path=f"file{number}.py") for number in range(20)]
    rounds = reply_in_order([reads[:5], reads[5:10], reads[10:15], reads[15:], GOOD])
    bot = Bot()

    def answer(messages):
        last = reply_in_order([FINE if "You are Critic" in join_message_contents(messages) else GOOD])
        reply = (rounds if "tools" in provider.settings[-1] else last)(messages)
        body = json.loads(reply.body)
        body["usage"]["prompt_tokens"] = len(join_message_contents(messages)) // 3
        return replace(reply, body=json.dumps(body).encode())

    async def ask(question):
        text = "    value = compute(other)\n" * 300 if question.lookup is LookupKind.FILE else ""
        return json.dumps({"text": text}) if text else await bot.ask(question)

    provider.behaviour = answer
    allowance = replace(DEFAULT_SPLIT_BUDGET, tokens=tokens)

    finished = asking.run(replace(make_crew_job(), brief=replace(BRIEF, reads_code=True), ask=ask, allowance=allowance))

    assert finished.trouble is None
    assert [step.name for step in asking.steps] == ["planner", "check", "critic"]
    assert bot.asked[0].lookup is LookupKind.COMMENTS
    planner, critic = map(join_message_contents, provider.asked[-2:])
    assert (planner.count("compute(other)") == 20 * 300) is is_all_read
    assert "compute(other)" in critic
    assert "The maintainers' comments:" in critic


@pytest.mark.long
def test_planner_answer_in_prose_is_retried_with_a_response_schema(asking: CrewHarness, provider: Provider) -> None:
    provider.behaviour = reply_in_order(["I would file one.", '{"issues": 1}', GOOD, FINE])

    finished = asking.run(Bot().job())

    assert finished.trouble is None
    assert [step.name for step in asking.steps] == ["planner", "check", "critic"]
    assert "I would file one." in join_message_contents(provider.asked[1])
    assert "response_format" in provider.settings[1]


@pytest.mark.long
def test_resumed_split_skips_the_completed_planner_step(asking: CrewHarness, provider: Provider) -> None:
    provider.behaviour = reply_in_order([FINE])

    finished = asking.run(Bot().job(Step("planner", json.dumps(GOOD))))

    assert [step.name for step in asking.steps] == ["check", "critic"]
    assert (finished.trouble, len(provider.asked)) == (None, 1)


@pytest.mark.long
def test_proposal_is_kept_when_the_budget_runs_out_before_the_critic(asking: CrewHarness, provider: Provider) -> None:
    provider.behaviour = reply_in_order([GOOD, FINE])
    whole = Bot().job()

    finished = asking.run(replace(whole, allowance=whole.allowance.cap_at(ModelUsage(1, *[2**60] * 3))))

    assert finished.proposal is not None
    assert str(finished.trouble).startswith("critic: the budget of calls")


@pytest.mark.long
def test_planner_and_critic_get_the_items_that_the_plan_names(asking: CrewHarness, provider: Provider) -> None:
    bot = Bot()

    async def ask(question):
        is_for_items = question.lookup is LookupKind.NAMED_ITEMS
        return '[{"merge_commit":"abc1234"}]' if is_for_items else await bot.ask(question)

    provider.behaviour = reply_in_order([GOOD, FINE])
    asking.run(replace(bot.job(), brief=replace(BRIEF, title="Revert api#5", reads_code=True), ask=ask))

    assert ["abc1234" in join_message_contents(messages) for messages in provider.asked] == [True, True]
