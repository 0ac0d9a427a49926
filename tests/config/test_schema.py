"""Tests that the JSON schemas for editors, and the examples in the documentation, agree with the parser."""

import json
import os
import re
from typing import Any

import jsonschema_rs
import pytest
import yaml

from bot.config.document import Entry, parse_document
from bot.config.key_table import build_json_schema
from bot.config.policy import parse_policy
from bot.config.repository_file import parse_config_file
from bot.record.policy import FileKind
from tests.config.harness import DOCS, load_json_schema

NAMES = {"ecosystem.schema.json": FileKind.SERVER, "ecos.schema.json": FileKind.REPOSITORY}
EXAMPLE = re.compile(r"```yaml\n(# yaml-language-server: \$schema=\S+/(\S+)\n.*?)```", re.DOTALL)


def assert_parser_accepts(text: str, kind: FileKind) -> None:
    """Fail if the parser finds a mistake in ``text``."""
    if kind is FileKind.SERVER:
        parse_policy(parse_document(text, "example"))
    else:
        assert parse_config_file(text.encode(), kind).mistakes == ()


@pytest.mark.parametrize("name", NAMES)
def test_committed_json_schema_is_the_one_that_the_key_table_gives(name: str) -> None:
    generated = json.dumps(build_json_schema(NAMES[name]), indent=2) + "\n"
    if os.environ.get("REWRITE"):
        (DOCS / name).write_text(generated, "utf-8", newline="\n")

    assert (DOCS / name).read_text("utf-8") == generated, "run this test with REWRITE=1"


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
