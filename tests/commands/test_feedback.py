"""Which lines of a comment belong to a remark."""

import pytest

from bot.commands.added_lines import find_reworded_feedback
from bot.commands.parser import MAX_COMMAND_LINE_LENGTH, parse_commands
from bot.text.relations import build_grammar_settings

LONG = "x" * MAX_COMMAND_LINE_LENGTH


def parse(text):
    return parse_commands(text, build_grammar_settings())


@pytest.mark.parametrize(
    ("text", "expected"),
    [
        ("Thanks.\n/ecos repair #2 One.\r\n\r\n- Two.\n", [(2, "One.\r\n\r\n- Two.")]),
        ("/ecos repair #2\n#3 does it right.", [(2, "#3 does it right.")]),
        ("/ecos repair\n#3 does it right.", [(None, "#3 does it right.")]),
        ("/ecos repair #2 One.\nTwo.\n\n/ecos repair #3 Three.\nFour.", [(2, "One.\nTwo."), (3, "Three.\nFour.")]),
        ("/ecos repair #2 One.\n/ecos why\n\n/ecos status", [(2, "One.")]),
        ("/ecos repair #2 Say:\n/ecos is the prefix\nin bold.", [(2, "Say:\n/ecos is the prefix\nin bold.")]),
        ("/ecos repair #2 Say:\n```\n/ecos repair #3\n```", [(2, "Say:\n```\n/ecos repair #3\n```")]),
        ("One.\nTwo.\n\n/ecos repair #2", [(2, "One.\nTwo.")]),
        ("Thanks.\n/ecos repair", [(None, None)]),
        ("Thanks.\n/ecos repair #2\n/ecos repair #3", [(2, None), (3, None)]),
        ("/ecos why\nOne.", []),
    ],
)
def test_remark_has_all_lines_up_to_the_next_remark(text, expected):
    remarks = [line.remark for line in parse(text) if line.remark]
    assert [(row.target and row.target.number, row.words and row.words.words) for row in remarks] == expected
    assert all(text[row.words.start : row.words.end] == row.words.words for row in remarks if row.words)


@pytest.mark.parametrize("words", [LONG, "One\u200b."], ids=["too long", "hidden character"])
def test_remark_whose_command_is_refused_for_its_form_still_has_its_lines(words):
    text = f"/ecos repair #2 {words}\nTwo."
    (line,) = parse(text)
    assert (line.remark.target.number, line.remark.start, line.remark.end) == (2, 0, len(text))


@pytest.mark.parametrize(("below", "is_reworded"), [("\nThree.", True), ("", True), ("\n\ntwo.\n/ecos why", False)])
def test_edit_below_a_command_rewords_its_remark(below, is_reworded):
    before = parse("/ecos repair #2 One.\nTwo.")
    assert bool(find_reworded_feedback(parse(f"/ecos repair #2 One.{below}"), before)) is is_reworded
