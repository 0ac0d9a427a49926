"""Tests that the JSON schemas for editors, and the examples in the documentation, agree with the parser."""

import re
from typing import Any

import jsonschema_rs
import pytest
import yaml

from bot.config.document import Entry, parse_document
from bot.config.file_keys import KEYS_BY_FILE_KIND
from bot.config.policy import parse_policy
from bot.config.repository_file import parse_config_file
from bot.record.policy import FileKind
from bot.vocabulary import CheckLevel, Language, Relation
from tests.config.harness import DOCS, load_json_schema

NAMES = {
    "ecosystem.schema.json": FileKind.SERVER,
    "ecos.schema.json": FileKind.REPOSITORY,
}
EXAMPLE = re.compile(r"```yaml\n(# yaml-language-server: \$schema=\S+/(\S+)\n.*?)```", re.DOTALL)


def assert_parser_accepts(text: str, kind: FileKind) -> None:
    """Fail if the parser finds a mistake in ``text``."""
    if kind is FileKind.SERVER:
        parse_policy(parse_document(text, "example"))
    else:
        assert parse_config_file(text.encode(), kind).mistakes == ()


@pytest.mark.parametrize("name", NAMES)
def test_json_schema_lists_every_config_key_and_enum_value(name: str) -> None:
    told = load_json_schema(name)

    assert set(told["properties"]) == set(KEYS_BY_FILE_KIND[NAMES[name]])
    assert told["$defs"]["level"]["enum"] == [*CheckLevel]
    assert told["$defs"]["relation"]["enum"] == [*Relation]
    assert told["properties"]["language"]["enum"] == [*Language, None]


@pytest.mark.parametrize("name", NAMES)
def test_parser_accepts_every_example_in_the_json_schema(name: str) -> None:
    for key, value in load_json_schema(name)["properties"].items():
        for example in value.get("examples", ()):
            assert_parser_accepts(yaml.safe_dump({key: example}), NAMES[name])


def test_config_examples_in_the_documentation_pass_parser_and_schema() -> None:
    examples = EXAMPLE.findall((DOCS / "reference/configuration.md").read_text("utf-8"))

    assert [name for _, name in examples] == [*NAMES]
    for text, name in examples:
        assert_parser_accepts(text, NAMES[name])
        jsonschema_rs.validate(load_json_schema(name), yaml.safe_load(text))


@pytest.mark.parametrize(
    "wrong", [{"owner": []}, {"checks": "block"}, {"master_issues": "#29"}, {"repositories": ["x"]}]
)
def test_json_schema_and_parser_both_reject_invalid_policies(wrong: dict[str, Any]) -> None:
    assert not jsonschema_rs.is_valid(load_json_schema("ecosystem.schema.json"), wrong)
    with pytest.raises(Exception, match=next(iter(wrong))):
        parse_policy(Entry(wrong, "test"))
