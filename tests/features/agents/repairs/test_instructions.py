"""The words after ``/ecos repair`` reach the agent, wherever they were written."""

import pytest

from bot.commands.command import CommandMistake
from bot.commands.parser import parse_commands
from bot.lab.sandbox import acts
from bot.runner_api.agent_tools import Context
from bot.text.relations import build_grammar_settings
from tests.features.agents.repairs.repair_harness import ISSUE, NUMBER, PULL, WAZAA, RepairHarness

pytestmark = pytest.mark.slow

PLAN_FEEDBACK = "round half to even, as in #3"


@pytest.fixture
def shift():
    shift = RepairHarness()
    shift.deliver()
    return shift


def read_reviews(shift):
    reviews = shift.call("ada", Context(ISSUE))["reviews"]
    return [(review["by"], review["origin"], review["text"]) for review in reviews]


@pytest.mark.parametrize(
    ("line", "number", "wish"),
    [
        ("repair", None, None),
        ("repair #3.", 3, None),
        ("repair do it as in #3", None, "do it as in #3"),
        ("repair #3's way is better", None, "#3's way is better"),
        ("repair #3 use --force from now on!", 3, "use --force from now on!"),
        ("repair WAZAA #3: 2 spaces, not 4.", 3, "2 spaces, not 4."),
        ("repair 2 spaces", None, "2 spaces"),
        ("repair use 4", None, "use 4"),
        ("repair --force is wrong", None, "--force is wrong"),
        ('repair: the 5" screen, "wide', None, 'the 5" screen, "wide'),
        ("repair : arrondis à l’unité", None, "arrondis à l’unité"),
    ],
)
def test_repair_command_parses_only_a_leading_reference_as_target_and_the_rest_as_text(line, number, wish):
    (placed,) = parse_commands(f"Thanks.\n/ecos {line}\nBye", build_grammar_settings(aliases=("WAZAA",)))
    command = placed.command
    assert (command.target and command.target.number) == number
    assert (command.wish and command.wish.words) == wish


@pytest.mark.parametrize(("words", "meant"), [("30", "#30"), ("WAZAA 30", "WAZAA#30")])
def test_repair_command_with_a_bare_number_suggests_the_issue_reference(words, meant):
    (placed,) = parse_commands(f"/ecos repair {words}", build_grammar_settings(aliases=("WAZAA",)))
    assert isinstance(placed.command, CommandMistake)
    assert placed.command.suggestion == meant


@pytest.mark.parametrize(("thread", "item"), [(ISSUE, ""), ("FLUENCE#20", f"gerivdb/{ISSUE}")])
def test_repair_instructions_written_on_an_issue_are_listed_with_the_reviews(shift, thread, item):
    shift.comment_and_settle("anna", thread, f"Not for the agent.\n/ecos repair {item} {PLAN_FEEDBACK}")
    assert shift.repairs() == ["repair-requested"]
    assert read_reviews(shift) == [("anna", "maintainer", PLAN_FEEDBACK)]


@pytest.mark.parametrize(
    "act",
    [
        acts.Comment("anna", WAZAA, NUMBER, f"/ecos repair {PLAN_FEEDBACK}"),
        acts.Review("anna", WAZAA, NUMBER, f"/ecos repair {PLAN_FEEDBACK}"),
        acts.Review("anna", WAZAA, NUMBER, f"/ecos repair {PLAN_FEEDBACK}", at_line=True),
    ],
    ids=["comment", "review", "line"],
)
def test_repair_instructions_written_on_the_pull_request_are_listed_once(shift, act):
    shift.do(act)
    assert shift.repairs() == ["repair-requested"]
    assert read_reviews(shift) == [("anna", "maintainer", f"/ecos repair {PLAN_FEEDBACK}")]


def test_repair_instructions_from_the_terminal_are_kept_until_the_repair_is_done(shift):
    shift.run_terminal_command("repair", PULL, *PLAN_FEEDBACK.split())
    shift.run_terminal_command("repair", ISSUE, "Add a test.\nAnd a line in the manual.")
    shift.crash_and_restart()
    shift.settle()
    assert shift.repairs() == ["repair-requested"]
    assert read_reviews(shift) == [
        ("operator", "maintainer", "Add a test.\nAnd a line in the manual."),
        ("operator", "maintainer", PLAN_FEEDBACK),
    ]
    shift.finish()
    assert (read_reviews(shift), shift.repairs()) == ([], [])


def test_repair_instructions_are_removed_when_their_comment_is_deleted(shift):
    comment = shift.comment("anna", ISSUE, f"/ecos repair {PLAN_FEEDBACK}")
    shift.settle()
    shift.do(acts.DeleteComment("anna", comment))
    assert read_reviews(shift) == []


def test_repair_instructions_written_by_an_agent_have_the_origin_agent(shift):
    shift.comment_and_settle("renobot", ISSUE, f"/ecos repair {PLAN_FEEDBACK}")
    assert [origin for _, origin, _ in read_reviews(shift)] == ["agent"]
