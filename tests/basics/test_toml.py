"""TOML 1.1 is read wherever ecos reads a user's TOML."""

import pytest

from bot.basics.toml import TomlError, load_toml
from bot.toolchains.unchecked import parse_toml

NEWER = '[project]\nname = "orchard"\ngrid = {\n  rows = 4, # of 9\n}\nbell = "\\x07"\n'


def test_manifest_with_an_inline_table_over_several_lines_has_its_values():
    assert parse_toml(NEWER) == {"project": {"name": "orchard", "grid": {"rows": 4}, "bell": "\a"}}


@pytest.mark.parametrize(
    ("text", "line"), [("a = 1\nb =\n", 2), ("[a]\nb = 1\nb = 2\n\nc = 3\n", 3), (f"{NEWER}size =\n", 7)]
)
def test_error_names_the_line_of_the_mistake_and_not_that_of_newer_syntax(text, line):
    with pytest.raises(TomlError) as refusal:
        load_toml(text)

    assert refusal.value.line == line


def test_doubled_key_after_newer_syntax_has_its_line():
    with pytest.raises(TomlError, match=r"overwrite a value \(at line 7\)"):
        load_toml(f'{NEWER}name = "grove"\n')
