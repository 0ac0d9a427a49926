"""The error for a wrong terminal command quotes the operator's input, or names the missing argument."""

import msgspec
import pytest

from bot.basics.vocabulary import Permission
from bot.orchestrator.inputs.quoted_input import add_terminal_line
from bot.orchestrator.say.audience import Audience
from bot.orchestrator.say.replies import render_reply
from bot.orchestrator.shell import find_operator_answer as told
from bot.record import codec
from bot.record.link import Provenance
from bot.record.payload import Decided
from tests.orchestrator.decider import Decider


def answered(*words: str, after: tuple[str, ...] = ()) -> str:
    decider = Decider()
    decider.install_app_and_open_items()
    if after:
        decider.type_on_terminal(*after)
    decider.type_on_terminal(*words)
    decided = codec.decode(decider.entries[-1].entry)
    assert isinstance(decided, Decided)
    messages = told(decided)
    assert messages is not None
    return render_reply(messages, Audience(decider.state, add_terminal_line(words, decider.words), ""))


@pytest.mark.parametrize(
    ("line", "said"),
    [
        ("help zz", "Unknown command: `zz`."),
        ("lnik FLUENCE#1", "Unknown command: `lnik`. Did you mean `link`?"),
        ("link FLUENCE#1 as foo", "Unknown relation: `foo`."),
        ("link FLUENCE#1 --to x", "Unknown option: `--to`."),
        ("docs --link-theory --auto-update --stop", "Unexpected argument: `--stop`."),
        ("link zz from WAZAA#1", "No known issue or pull request is named `zz`."),
        ("approve nonsense", "No draft is named `nonsense`"),
        ("help zz" + "z" * 200, "z`."),
    ],
)
def test_terminal_error_message_quotes_the_invalid_input(line: str, said: str) -> None:
    assert said in answered(*line.split())
    assert len(answered(*line.split())) < 300


@pytest.mark.parametrize(
    ("line", "lacks"),
    [
        ("link FLUENCE#1", "`from <item>`. Write it as `ecos link <item> [as"),
        ("unlink FLUENCE#1", "`from <item>`. Write it as `ecos unlink <item>"),
        ("confirm FLUENCE#1", "`from <item>`. Write it as `ecos confirm [<item>]"),
        ("link", "`<item>`. Write it as `ecos link <item>"),
        ("status", "`<item>`. Write it as `ecos status [<item>]`."),
        ("graph", "`<item>`. Write it as `ecos graph"),
        ("why", "`<item>`. Write it as `ecos why"),
        ("docs --link-theory", "`--issue <item>`. Write it as `ecos docs --link-theory"),
    ],
)
def test_terminal_reports_missing_argument_that_is_implicit_in_a_thread(line: str, lacks: str) -> None:
    assert answered(*line.split()).startswith(f"An argument is missing: {lacks}")


def test_list_of_items_on_the_terminal_links_each_and_names_the_missing_one() -> None:
    linked, refused = answered("link", "WAZAA#2", "uses", "FLUENCE#1,", "FLUENCE#999").split("\n\n")

    assert linked.startswith("Linked:")
    assert refused.startswith("`FLUENCE#999`: There is no such issue")


def test_link_from_the_terminal_does_not_name_the_account_of_the_machine() -> None:
    reasons = answered("why", "WAZAA#2", after=("link", "WAZAA#2", "uses", "FLUENCE#1"))

    assert "by operator" in reasons
    assert "root" not in reasons


@pytest.mark.parametrize("line", ["link WAZAA#2 uses FLUENCE#1", "track WAZAA#2"])
def test_decision_on_a_terminal_command_of_an_earlier_release_has_no_account_of_the_machine(line: str) -> None:
    decider = Decider()
    decider.install_app_and_open_items()
    decider.type_on_terminal(*line.split())
    decision = decider.entries[-1].entry.payload

    assert b'"login":"operator"' in decision
    assert b"root" not in decision


@pytest.mark.parametrize(
    ("by", "right", "read_as"),
    [(0, Permission.ADMIN, "operator"), (7, Permission.ADMIN, "root"), (0, Permission.NONE, "root")],
)
def test_stored_provenance_of_the_operator_is_read_without_the_account_of_the_machine(
    by: int, right: Permission, read_as: str
) -> None:
    stored = {"by": by, "login": "root", "right": right.value}

    assert msgspec.convert(stored, Provenance).login == read_as


def test_link_without_a_relation_is_not_answered_with_the_syntax_of_comments() -> None:
    refusal = answered("link", "WAZAA#2", "FLUENCE#1")

    assert "`part-of`" in refusal
    assert "/ecos" not in refusal
