"""A message has its fact in the first line, and a labelled command in each further line."""

from bot.text.advice import get_fact, indent_commands, join_messages, list_command_lines
from bot.text.templates import Markdown

STOPPED = Markdown("web#7 was stopped.\nResume: `ecos release 'web#7'`")


def test_fact_has_no_command_and_stays_markdown():
    assert get_fact(STOPPED) == "web#7 was stopped."
    assert isinstance(get_fact(STOPPED), Markdown)
    assert list_command_lines(STOPPED) == ["Resume: `ecos release 'web#7'`"]


def test_joined_messages_have_all_facts_first_and_each_command_once():
    joined = join_messages(
        (STOPPED, Markdown(), Markdown("It blocks web#8."), Markdown("\nResume: `ecos release 'web#7'`"))
    )
    assert get_fact(joined) == "web#7 was stopped. It blocks web#8."
    assert list_command_lines(joined) == ["Resume: `ecos release 'web#7'`"]


def test_commands_are_indented_below_the_fact():
    assert indent_commands(STOPPED).splitlines() == ["web#7 was stopped.", "  Resume: `ecos release 'web#7'`"]
