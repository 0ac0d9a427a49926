"""A remark reaches the agent of the issue that it was made for, and no other, wherever it was written."""

from copy import replace

import pytest

from bot.basics.vocabulary import Permission, UserId
from bot.features.pulls.merging.request.arguments import ListMerge
from bot.lab.sandbox import acts
from bot.lab.sandbox.model.records import User
from bot.record.clients import AgentAttemptEnding
from bot.runner_api.agent_tools import Ask, Context
from bot.state.feature_tables.holds import find_open_question
from bot.state.feature_tables.repairs import Request
from tests.features.agents.runs.joint_harness import get_short_item_name
from tests.features.agents.runs.run_harness import PROFILE
from tests.features.pulls.merging.talk_harness import TalkHarness
from tests.replica.harness import parse_issue_name

pytestmark = pytest.mark.slow

METRES = "Use metres.\n\nAnd delete the zebra."
CURVES = "Round the curves.\nAnd feed the yak."


class SharedPull(TalkHarness):
    """The issues ``first`` and ``second`` have joined ``pull``."""

    def __init__(self, **more):
        super().__init__(parts=2, **more)
        self.first, self.second = self.issues
        for _ in self.issues:
            self.do_issue()
        (self.pull,) = self.pulls.values()

    def review(self, text, **more):
        pull = parse_issue_name(self.pull)
        self.act(acts.Review("anna", pull.repo, pull.number, text, **more))

    def repair_all(self):
        """Return the prompt of each issue that gets a repair."""
        prompts = {}
        self.settle()
        while job := self.next().job:
            assert get_short_item_name(job) not in prompts
            prompts[get_short_item_name(job)] = self.read_prompt(job)
            self.beat(job)
            self.join(job)
            self.settle()
        return prompts

    def count_animals(self):
        """Return how often the prompt of each repair has the last words of ``METRES`` and of ``CURVES``."""
        return {issue: (text.count("zebra"), text.count("yak")) for issue, text in self.repair_all().items()}


def address(issue, words):
    return f"/ecos repair gerivdb/{issue} {words}"


@pytest.mark.parametrize("is_one_comment", [False, True])
@pytest.mark.parametrize("place", ["plan", "pull", "second", "review", "line"])
def test_each_agent_gets_all_lines_of_its_own_remark_and_none_of_the_other(place, is_one_comment):
    harness = SharedPull()
    remarks = [address(harness.first, METRES), address(harness.second, CURVES)]
    for text in ["\n".join(remarks)] if is_one_comment else remarks:
        if place in ("review", "line"):
            harness.review(text, at_line=place == "line")
        else:
            harness.comment_and_settle("anna", getattr(harness, place), text)

    in_own_thread = place == "second"
    assert harness.count_animals() == {harness.first: (1, 0), harness.second: (0, 1 + in_own_thread)}
    assert harness.list_unanswered() == []


def test_remark_on_a_line_keeps_its_place_and_words_above_a_remark_stay_a_comment():
    harness = SharedPull()
    harness.review(address(harness.first, METRES), at_line=True)
    harness.comment("anna", harness.plan, f"We use SI units.\n{address(harness.second, CURVES)}")
    prompts = harness.repair_all()
    assert "> README.md:1" in prompts[harness.first]
    assert all("We use SI units." in prompt for prompt in prompts.values())
    assert "yak" not in prompts[harness.first]


def test_lines_of_a_remark_from_the_terminal_address_nobody_else():
    harness = SharedPull()
    harness.run_terminal_command("repair", f"gerivdb/{harness.first}", f"Write:\n{address(harness.second, METRES)}")
    harness.run_terminal_command("repair", f"gerivdb/{harness.second}", CURVES)
    assert harness.count_animals() == {harness.first: (1, 0), harness.second: (0, 1)}


@pytest.mark.parametrize("change", ["add a line", "delete a line", "change the first line", "name another issue"])
@pytest.mark.parametrize("polls", [False, True])
def test_edit_of_a_waiting_remark_replaces_it(change, polls):
    harness = SharedPull(polls=polls)
    comment = harness.comment("anna", harness.plan, address(harness.first, METRES))
    harness.settle()
    issue, words, counts = {
        "add a line": (harness.first, f"{METRES}\n{CURVES}", (1, 1)),
        "delete a line": (harness.first, "Use metres.", (0, 0)),
        "change the first line": (harness.first, "Feed the yak.", (0, 1)),
        "name another issue": (harness.second, METRES, (1, 0)),
    }[change]
    harness.act(acts.EditComment("anna", comment, address(issue, words)))
    is_only_withdrawn = polls and issue != harness.first  # Polling runs no command of an edit.
    assert harness.count_animals() == ({} if is_only_withdrawn else {issue: counts})
    assert len(harness.list_unanswered()) == is_only_withdrawn


@pytest.mark.parametrize("place", ["plan", "pull"])
@pytest.mark.parametrize("before", ["a plain comment", "a repaired remark", "a remark for another issue", "refused"])
def test_remark_without_a_request_is_unanswered_until_it_is_sent_to_its_own_agent(before, place):
    harness = SharedPull(polls=True)
    text = {
        "a plain comment": "Use metres.",
        "a repaired remark": address(harness.second, "Use metres."),
        "a remark for another issue": address(harness.first, METRES),
        "refused": address(harness.second, f"Mind\u200b this. {METRES}"),
    }[before]
    comment = harness.comment("anna", getattr(harness, place), text)
    harness.repair_all()
    if before != "refused":
        harness.act(acts.EditComment("anna", comment, address(harness.second, METRES)))
    assert ["zebra" in quote for quote in harness.list_unanswered()] == [True]
    (warning,) = (row for row in harness.ask(ListMerge(harness.plan)).warnings if row.quote)
    assert f"`ecos repair 'gerivdb/{harness.second}'`" in str(warning)

    harness.run_terminal_command("repair", f"gerivdb/{harness.first}")
    assert len(harness.list_unanswered()) == 1
    assert harness.count_animals() == {harness.first: (0, 0)}
    assert len(harness.list_unanswered()) == 1
    harness.run_terminal_command("repair", f"gerivdb/{harness.second}")
    assert harness.count_animals() == {harness.second: (1, 0)}
    assert harness.list_unanswered() == []


def test_remark_for_an_unknown_issue_is_unanswered_and_reaches_no_agent():
    harness = SharedPull()
    harness.comment_and_settle("anna", harness.pull, f"/ecos repair #999 {METRES}")
    harness.comment("anna", harness.pull, f"/ecos repair {CURVES}")
    assert list(harness.count_animals().values()) == [(0, 1)]
    assert ["zebra" in quote for quote in harness.list_unanswered()] == [True]


def test_wish_that_polling_finds_in_an_edit_is_unanswered():
    harness = SharedPull(polls=True)
    comment = harness.comment("anna", harness.plan, "Use metres.")
    harness.settle()
    harness.act(acts.EditComment("anna", comment, f"/ecos repair {METRES}"))
    assert ["zebra" in quote for quote in harness.list_unanswered()] == [True]
    harness.run_terminal_command("repair", f"gerivdb/{harness.first}")
    assert harness.count_animals() == {harness.first: (1, 0)}
    assert harness.list_unanswered() == []


def test_remark_on_the_plan_for_an_issue_without_a_pull_request_is_part_of_only_its_task():
    harness = TalkHarness(parts=2)
    harness.comment_and_settle("anna", harness.plan, address(harness.issues[1], METRES))
    assert "zebra" not in harness.do_issue()
    assert len(harness.list_unanswered()) == 1
    assert "zebra" in harness.do_issue()
    assert harness.list_unanswered() == []


def test_edit_below_the_command_of_a_repaired_remark_makes_it_again():
    harness = SharedPull()
    comment = harness.comment("anna", harness.plan, address(harness.first, "Use metres."))
    assert harness.count_animals() == {harness.first: (0, 0)}
    harness.act(acts.EditComment("anna", comment, address(harness.first, METRES)))
    assert harness.count_animals() == {harness.first: (1, 0)}


@pytest.mark.guard
def test_command_that_a_maintainer_edits_into_an_outsiders_comment_passes_on_only_its_own_line():
    harness = SharedPull()
    comment = harness.comment("rita", harness.plan, METRES)
    harness.settle()
    harness.act(acts.EditComment("anna", comment, address(harness.first, f"Feed the yak.\n{METRES}")))
    assert harness.count_animals() == {harness.first: (0, 1)}


@pytest.mark.guard
@pytest.mark.parametrize("editor", ["rita", "anna"])
@pytest.mark.parametrize("edit", ["Hello.\n{}", "{}\nAnd a second zebra."])
def test_later_edit_of_an_outsiders_comment_neither_adds_its_lines_to_a_request_nor_withdraws_it(edit, editor):
    harness = SharedPull()
    comment = harness.comment("rita", harness.plan, METRES)
    harness.settle()
    text = address(harness.first, f"Feed the yak.\n{METRES}")
    harness.act(acts.EditComment("anna", comment, text))
    harness.settle()
    harness.act(acts.EditComment(editor, comment, edit.format(text)))
    assert harness.count_animals() == {harness.first: (0, 1)}


@pytest.mark.guard
@pytest.mark.parametrize(("editor", "is_withdrawn"), [("rita", False), ("anna", True)])
def test_only_the_maker_of_a_request_withdraws_it_by_an_edit(editor, is_withdrawn):
    harness = SharedPull()
    comment = harness.comment("rita", harness.plan, METRES)
    harness.settle()
    harness.act(acts.EditComment("anna", comment, address(harness.first, f"Feed the yak.\n{METRES}")))
    harness.settle()
    harness.act(acts.EditComment(editor, comment, METRES))
    assert harness.count_animals() == ({} if is_withdrawn else {harness.first: (0, 1)})


@pytest.mark.guard
def test_lines_that_a_bot_has_added_do_not_join_a_remark_when_its_maker_edits_it():
    harness = SharedPull()
    store, user = harness.world.store.fresh()
    harness.world.store = store.with_user(User(UserId(user), "helper[bot]", "Bot"))
    harness.act(acts.SetRole("gerivdb", parse_issue_name(harness.plan).repo, "helper[bot]", Permission.WRITE))
    text = address(harness.first, "Feed the yak.")
    comment = harness.comment("anna", harness.plan, text)
    for editor, edited in (("helper[bot]", f"{text}\n{METRES}"), ("anna", f"{text}\nPlease.\n{METRES}")):
        harness.settle()
        harness.act(acts.EditComment(editor, comment, edited))
    assert harness.count_animals() == {harness.first: (0, 1)}


def test_remark_that_was_answered_with_words_is_no_request_to_another_issue():
    harness = SharedPull()
    harness.comment("anna", harness.plan, address(harness.first, METRES))
    harness.end(harness.start_agent()[0], AgentAttemptEnding.REPLIED, reply="It is gone already.")
    for issue, has_it in ((harness.second, False), (harness.first, True)):
        harness.comment("anna", harness.plan, address(issue, CURVES))
        job, _ = harness.start_agent()
        assert ("zebra" in str(harness.call("terminal", Context(issue))["reviews"])) is has_it
        harness.join(job)


def test_remark_for_another_issue_is_no_answer_and_no_part_of_one():
    harness = TalkHarness(parts=2)
    first, second = harness.issues
    harness.do_issue()
    job, _ = harness.start_agent()
    harness.call(PROFILE, Ask(job.item, "Which unit?", job.token))
    harness.end(job, AgentAttemptEnding.ASKED)

    harness.comment_and_settle("anna", second, address(first, METRES))
    assert find_open_question(harness.get_item_id(second), harness.state)
    harness.comment_and_settle("anna", second, f"Kilos.\n{address(first, CURVES)}")
    assert harness.call("terminal", Context(second))["questions"][-1]["text"] == "Kilos."


@pytest.mark.parametrize("place", ["plan", "pull"])
def test_open_remark_of_an_earlier_release_reaches_its_agent_with_all_lines(place, monkeypatch):
    def build_older_request(*arguments, wish, thread, **fields):
        if place == "pull":
            return Request(*arguments, thread=thread, **fields | {"text": wish.words.text, "comment": None})
        first_line = replace(wish.words, end=wish.words.start + METRES.index("\n"))
        return Request(*arguments, wish=replace(wish, words=first_line), thread=thread, **fields | {"comment": None})

    harness = SharedPull()
    with monkeypatch.context() as earlier_release:
        earlier_release.setattr("bot.features.agents.repairs.commands.Request", build_older_request)
        harness.comment_and_settle("anna", getattr(harness, place), address(harness.first, METRES))
    harness.comment("anna", harness.plan, address(harness.second, CURVES))
    assert harness.count_animals() == {harness.first: (1, 0), harness.second: (0, 1)}


@pytest.mark.guard
def test_open_request_of_an_earlier_release_gains_no_lines_of_an_outsider(monkeypatch):
    def build_older_request(*arguments, **fields):
        return Request(*arguments, **fields | {"comment": None})

    harness = SharedPull()
    comment = harness.comment("rita", harness.plan, METRES)
    harness.settle()
    with monkeypatch.context() as earlier_release:
        earlier_release.setattr("bot.features.agents.repairs.commands.Request", build_older_request)
        harness.act(acts.EditComment("anna", comment, address(harness.first, f"Feed the yak.\n{METRES}")))
        harness.settle()
    assert harness.count_animals() == {harness.first: (0, 1)}


def test_two_remarks_to_which_an_earlier_release_gave_one_key_each_get_their_repair(monkeypatch):
    harness = SharedPull()
    remarks = f"{address(harness.first, METRES)}\n{address(harness.second, CURVES)}"
    with monkeypatch.context() as earlier_release:
        earlier_release.setattr("bot.features.agents.repairs.commands._choose_request_key", lambda *_: "asked:1")
        harness.comment_and_settle("anna", harness.plan, remarks)
    assert harness.count_animals() == {harness.first: (1, 0), harness.second: (0, 1)}
