"""Tests that a link command takes a list of items, which counts like one line for each item."""

import pytest

from bot.commands.added_lines import drop_items_listed_before
from bot.commands.catalogue import format_canonical_command
from bot.commands.command import Command, CommandMistake
from bot.commands.item_lists import MAX_ITEMS_PER_LINE
from bot.commands.parser import parse_commands, parse_terminal_line
from bot.text.relations import build_grammar_settings

GRAMMAR = build_grammar_settings(aliases=("web", "uses"))
URL = "https://github.com/acme/web/issues"


def list_meanings(words: str) -> list[str]:
    """Return the canonical form of each command of a line, and the kind and the words of each mistake."""
    source = f"/ecos {words}"
    return [
        f"{line.command.kind}: {source[line.command.start : line.command.end]}"
        if isinstance(line.command, CommandMistake)
        else line.key
        for line in parse_commands(source, GRAMMAR)
    ]


@pytest.mark.parametrize(
    "separator",
    [", ", ",", " ", " , ", "; ", " and ", ", and ", " et ", " ET ", " & ", "/", "+", " ainsi que ", " et par "],
)
def test_each_separator_makes_a_list(separator: str) -> None:
    assert list_meanings(f"blocked by #2{separator}#3.") == ["link #2 as depends-on", "link #3 as depends-on"]


@pytest.mark.parametrize(
    ("form", "meant"),
    [
        ("link {}", "link {} as relates"),
        ("link {}, as uses from #1", "link {} as uses from #1"),
        ("link {} --as=uses", "link {} as uses"),
        ("link #1 depends on {}", "link {} as depends-on from #1"),
        ("link #1 uses {}", "link {} as uses from #1"),
        ("link {} part of #1", "link #1 as part-of from {}"),
        ("link #1 as uses from {}", "link #1 as uses from {}"),
        ("dépend de : {}, merci", "link {} as depends-on"),
        ("related {}", "link {} as relates"),
        ("lier {}", "link {} as relates"),
        ("unlink {} as depends-on", "unlink {} as depends-on"),
        ("délie {}", "unlink {}"),
        ("confirm {} please", "confirm {}"),
    ],
)
def test_each_form_of_a_link_command_takes_a_list_of_items_however_they_are_named(form: str, meant: str) -> None:
    items = f"#2, web #3, acme/web#4,{URL}/5 [six]({URL}/6), `#7` and #2"
    names = ("#2", "web#3", "acme/web#4", "acme/web#5", "acme/web#6", "#7")

    assert list_meanings(form.format(items)) == [meant.format(name) for name in names]


@pytest.mark.parametrize(
    ("words", "meanings"),
    [
        ("unlink #2, nope#3, #4", ["unlink #2", "bad-reference: nope#3", "unlink #4"]),
        ("unlink nope#3 and #4", ["bad-reference: nope#3", "unlink #4"]),
        ("unlink #2, 3", ["unlink #2", "bad-reference: 3"]),
    ],
)
def test_wrong_item_is_a_mistake_of_its_own_and_the_others_count(words: str, meanings: list[str]) -> None:
    assert list_meanings(words) == meanings


@pytest.mark.parametrize(
    ("words", "mistake"),
    [
        ("blocked by #2 or #3", "too-many-arguments: or"),
        ("unlink #2, not #3", "too-many-arguments: not"),
        ("délier #2 de #3", "too-many-arguments: de"),
        ("délier #2, de #3", "too-many-arguments: de"),
        ("unlink #2 (as uses)", "too-many-arguments: (as"),
        ("blocked by #2 (or #3)", "too-many-arguments: (or"),
        ("blocked by #2, nope #3", "too-many-arguments: nope"),
        ("blocked by #2, #3 and", "too-many-arguments: and"),
        ("link #2, #3 as usse", "unknown-relation: usse"),
        ("status #2, #3", "too-many-arguments: #3"),
    ],
)
def test_word_that_may_change_the_meaning_refuses_the_whole_line(words: str, mistake: str) -> None:
    assert list_meanings(words) == [mistake]


@pytest.mark.parametrize(
    "words",
    [
        "dépend de #2, de #3",
        "blocked by #2, by #3",
        "blocked by issues #2 and #3",
        "bloqué par les issues #2 et #3",
        "bloqué par l'issue #2 et par la PR #3",
        "blocked by both #2 and #3",
        "blocked by #2 and PR #3",
        "depends on #2 and also #3",
        "blocked by #2 (api), #3 (the web site)",
    ],
)
def test_list_may_be_worded_as_in_a_text(words: str) -> None:
    assert list_meanings(words) == ["link #2 as depends-on", "link #3 as depends-on"]


def test_single_item_may_be_described_too() -> None:
    assert list_meanings("blocked by issue #2 (api)") == ["link #2 as depends-on"]


@pytest.mark.parametrize("words", ["link #2 #3", "link #2 web #3 as blocks", "lier #2 #3"])
def test_link_refuses_two_items_that_only_a_space_separates(words: str) -> None:
    assert [meaning.partition(":")[0] for meaning in list_meanings(words)] == ["too-many-arguments"]


@pytest.mark.parametrize("words", ["link #2, #3", "link #2 #3 #4", "link #2 #3 part of #1", "related #2 #3"])
def test_other_lists_after_link_are_not_ambiguous(words: str) -> None:
    assert {meaning.split()[0] for meaning in list_meanings(words)} == {"link"}


def test_list_beyond_the_limit_is_refused_whole() -> None:
    longest = " ".join(f"#{number + 1}" for number in range(MAX_ITEMS_PER_LINE))

    assert len(list_meanings(f"link {longest}")) == MAX_ITEMS_PER_LINE
    assert [meaning.partition(":")[0] for meaning in list_meanings(f"link {longest} #999")] == ["too-long"]


def test_terminal_takes_a_list_too() -> None:
    commands = parse_terminal_line(["unlink", "web#2,", "web#3", "from", "web#1"], GRAMMAR)

    forms = [format_canonical_command(command) for command in commands if isinstance(command, Command)]
    assert forms == ["unlink web#2 from web#1", "unlink web#3 from web#1"]


@pytest.mark.parametrize(
    ("before", "after", "run"),
    [
        ("#2, #99", "#2, #3", ["unlink #3"]),
        ("#2", "#2 and #3", ["unlink #3"]),
        ("#2, #99", "#2", []),
        ("#2", "#2 please", ["unlink #2"]),
    ],
)
def test_edit_of_a_list_runs_only_the_items_that_it_adds(before: str, after: str, run: list[str]) -> None:
    old, new = (parse_commands(f"/ecos unlink {items}", GRAMMAR) for items in (before, after))

    assert [line.key for line in drop_items_listed_before(new, old)] == run
