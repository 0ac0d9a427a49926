"""No template guesses: each value that code passes has its own words, and an unknown one gets no other's words."""

from pathlib import Path

import pytest

from bot.basics.vocabulary import Language
from bot.dashboard.render import get_template_environment
from bot.text.templates import TemplateMacros
from tests.text.switch_values import OPEN_WALKS, TRUE_FOR_ALL, WALKS
from tests.text.switches import UNKNOWN_VALUE, Switch, find_all_switches, find_switches

CHAIN = '{% if why == "a" %}A{% elif why in ("b", "c") %}B'


def list_switches(name: str) -> list[tuple[Language, Switch]]:
    """Return the switch ``name`` of each language that has it. An English text may print the value itself."""
    return [(language, switch) for language in Language if (switch := find_all_switches(language).get(name))]


def find_switch(body: str) -> Switch | None:
    return find_switches("{% macro said(why, other) %}" + body + "{% endmacro %}").get("said:why")


def test_each_switch_of_a_template_is_listed_once() -> None:
    """Add a new switch to ``WALKS`` in ``switch_values.py``, with the enum that it switches on."""
    found = {name for language in Language for name in find_all_switches(language)}

    assert sorted([*WALKS, *OPEN_WALKS, *TRUE_FOR_ALL]) == sorted(found)


@pytest.mark.parametrize("name", WALKS)
def test_switch_has_words_for_each_value_in_both_languages(name: str) -> None:
    for language, switch in list_switches(name):
        assert [value for value in WALKS[name] if switch.can_fail(value)] == [], language


@pytest.mark.parametrize("name", WALKS)
def test_switch_fails_for_an_unknown_value(name: str) -> None:
    """Name the last case too, and end the chain with ``{% else %}{{ unknown_case(value) }}``."""
    assert [language for language, switch in list_switches(name) if not switch.can_fail(UNKNOWN_VALUE)] == []


@pytest.mark.parametrize("name", OPEN_WALKS)
def test_switch_on_free_text_names_each_known_value_and_never_fails(name: str) -> None:
    for language, switch in list_switches(name):
        assert set(OPEN_WALKS[name]) - switch.list_cases() == set(), language
        assert not switch.can_fail(UNKNOWN_VALUE), language


@pytest.mark.parametrize(
    ("body", "failing"),
    [
        (CHAIN + "{% else %}{{ unknown_case(why) }}{% endif %}", "d"),
        (CHAIN + "{% else %}D{% endif %}", ""),
        (CHAIN + "{% endif %}", ""),
        (CHAIN + "{% else %}{{ unknown_case(other) }}{% endif %}", ""),
        (CHAIN + '{% elif why == "d" and other %}D{% else %}{{ unknown_case(why) }}{% endif %}', "d"),
        (CHAIN + '{% elif why == "d" or other %}D{% else %}{{ unknown_case(why) }}{% endif %}', ""),
        ('{% if why == "a" %}A{% elif why %}B{% else %}{{ unknown_case(why) }}{% endif %}', ""),
        ('{% if why not in ("a", "b") %}{{ unknown_case(why) }}{% else %}A{% endif %}', "cd"),
        ('{{ "A" if why == "a" else "B" }}', ""),
        ('{{ {"a": "A", "b": "B"}[why] }}', "cd"),
        ('{% set words = {"a": "A"} %}{{ words[why] }}', "bcd"),
        ('{{ {"a": "A"}.get(why, "B") }}', ""),
    ],
)
def test_switch_is_found_and_followed_to_the_values_for_which_it_fails(body: str, failing: str) -> None:
    switch = find_switch(body)

    assert switch is not None
    assert "".join(filter(switch.can_fail, "abcd")) == failing


@pytest.mark.parametrize("body", ['{% if why == "a" %}A{% endif %}', '{{ "" if why == "1" else "s" }}'])
def test_single_question_or_plural_is_no_switch(body: str) -> None:
    assert find_switch(body) is None


def test_text_raises_for_an_unknown_case(tmp_path: Path) -> None:
    file = tmp_path / "texts.en.md"
    file.write_text("{% macro said(why) %}{{ unknown_case(why) }}{% endmacro %}", "utf-8")

    with pytest.raises(ValueError, match="no words for 'd'"):
        TemplateMacros(file).said(why="d")


def test_page_raises_for_an_unknown_case() -> None:
    page = get_template_environment(Language.ENGLISH).from_string("{{ unknown_case(why) }}")

    with pytest.raises(ValueError, match="no words for 'd'"):
        page.render(why="d")
