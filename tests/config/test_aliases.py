"""Tests that YAML aliases work, but that a few lines of them cannot expand to millions of values."""

import json
from collections.abc import Callable
from pathlib import Path

import pytest

from bot.basics.errors import Misconfigured
from bot.config.document import parse_document
from bot.config.group import read_group_file
from bot.config.pbft import read_member_file
from bot.config.policy import read_policy
from bot.lab.sandbox.stories.story import load_story, parse_story
from tests.cli.living import STORY

LEVELS = 6
"""A nesting depth well above the limit, yet small enough that a reader without a limit fails without
exhausting memory.
"""


def build_alias_bomb(first: str, wrap: str) -> str:
    """Build a YAML text in which each line repeats the previous line ten times."""
    rows = [wrap.format(", ".join([f"*a{nth}"] * 10)) for nth in range(LEVELS)]
    return "".join(f"a{nth}: &a{nth} {row}\n" for nth, row in enumerate([first, *rows]))


LISTS, MERGES = build_alias_bomb("[x]", "[{}]"), build_alias_bomb("{x: y}", "{{<<: [{}]}}")
LONG_TEXT = f"a: &a {'x' * 2_000}\nb: [{'*a, ' * 600}]\n"


@pytest.mark.parametrize("read", [read_policy, read_group_file, read_member_file, load_story])
@pytest.mark.parametrize(
    ("text", "told"),
    [
        (LISTS, r"line [67]: with \*a[45], aliases repeat more than 1,000,000 characters"),
        (MERGES, r"line [67]: with \*a[45], aliases repeat more than"),
        (LONG_TEXT, r"line 2: with \*a, aliases repeat more than"),
        ("owners: &a [*a]", r"line 1: \*a is inside the part that it refers to"),
    ],
    ids=["lists", "merges", "long text", "circle"],
)
def test_every_yaml_reader_rejects_alias_bombs_and_circular_aliases(
    read: Callable[[Path], object], text: str, told: str, tmp_path: Path
) -> None:
    (file := tmp_path / "file.yml").write_text(text)

    with pytest.raises(Misconfigured, match=told):
        read(file)


def test_date_string_in_a_story_file_is_not_parsed_again_as_yaml() -> None:
    hidden = json.dumps("&a 2025-03-02 9:00:00")

    with pytest.raises(Misconfigured, match="at: must be a date"):
        parse_story(STORY.replace("2025-03-02T09:00:00Z", hidden), "story.yml")


def test_fifty_agents_may_share_two_hundred_repositories_through_a_yaml_alias(tmp_path: Path) -> None:
    names = ", ".join(f"gerivdb/repository-number-{nth}" for nth in range(200))
    others = "".join(f"  agent{nth}: {{repositories: *all}}\n" for nth in range(1, 50))
    (file := tmp_path / "ecosystem.yml").write_text(
        f"owners: [gerivdb]\nagents:\n  agent0: {{repositories: &all [{names}]}}\n{others}"
    )

    assert [len(agent.repositories) for agent in read_policy(file).agents] == [200] * 50


def test_error_repeated_by_yaml_aliases_is_reported_once(tmp_path: Path) -> None:
    (file := tmp_path / "ecosystem.yml").write_text(f"owners: [&a [x]{', *a' * 100}]")

    with pytest.raises(Misconfigured, match="is not a name") as wrong:
        read_policy(file)

    assert "\n" not in str(wrong.value)


def test_key_that_overrides_a_merged_key_is_no_duplicate():
    text = "a: &a {x: 1, y: 1}\nb: &b {<<: *a, x: 2}\nc: {<<: [*b, *a], y: 3}\n"

    assert parse_document(text, "file.yml").value["c"] == {"x": "2", "y": "3"}
