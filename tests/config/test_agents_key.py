"""Tests the policy key ``agents``. It grants rights, so only the server's file may have it, and it is parsed
strictly.
"""

import jsonschema_rs
import pytest
import yaml

from bot.basics.vocabulary import RepoName
from bot.config.document import ConfigMistakes, parse_document
from bot.config.policy import find_policy_warnings, parse_policy
from bot.config.repository_file import parse_config_file
from bot.record.policy import Agent, FileKind
from tests.config.harness import load_json_schema

GOOD = """\
agents:
  builder: {repositories: [a/b], as: anna}
  reno: {repositories: [a/b], bot: "renovate[bot]"}
  free: {as: "@tom"}
  plain: {repositories: [a/b]}
"""


def test_valid_agents_section_is_parsed_and_matches_the_schema() -> None:
    here = (RepoName("a", "b"),)

    assert parse_policy(parse_document(GOOD, "file")).agents == (
        Agent("builder", here, user="anna"),
        Agent("reno", here, bot="renovate[bot]"),
        Agent("free", user="tom"),
        Agent("plain", here),
    )
    jsonschema_rs.validate(load_json_schema("ecosystem.schema.json"), yaml.safe_load(GOOD))


@pytest.mark.parametrize(
    ("row", "said"),
    [
        ("Big: {as: anna}", "lower-case"),
        ("terminal: {as: anna}", "neither terminal nor stop"),
        ("x:", "say where it may work"),
        ("x: anna", "must be a mapping"),
        ("x: {bot: other}", "say where it may work"),
        ("x: {repos: [a/b], as: anna}", "known are repositories, as, bot"),
        ("x: {repositories: [], as: anna}", "is empty"),
        ("x: {repositories: [b]}", "is not owner/name"),
        ("x: {repositories: [a/b], as: }", "is not a name"),
        ("x: {repositories: [a/b], as: anna, bot: other}", "either `as` or `bot`"),
        ("x: {as: Anna Smith}", "is not a login"),
        ("x: {as: 'other[bot]'}", "write `bot` instead"),
    ],
)
def test_parser_and_schema_both_reject_an_invalid_agent_entry(row: str, said: str) -> None:
    text = f"{GOOD}  {row}\n"
    with pytest.raises(ConfigMistakes, match=f"^file, line 6: agents: .*{said}"):
        parse_policy(parse_document(text, "file"))
    assert not jsonschema_rs.is_valid(load_json_schema("ecosystem.schema.json"), yaml.safe_load(text))


def test_two_agents_cannot_share_a_bot_account() -> None:
    text = GOOD + "  x: {repositories: [a/c], bot: 'Renovate[bot]'}\n"
    with pytest.raises(ConfigMistakes, match=r"line 6: .* is the agent reno already"):
        parse_policy(parse_document(text, "file"))


def test_agent_repository_of_an_unlisted_owner_gets_a_warning() -> None:
    assert not [*find_policy_warnings(parse_policy(parse_document(f"{GOOD}owners: [A]", "file")))]
    assert "agent builder" in next(find_policy_warnings(parse_policy(parse_document(f"{GOOD}owners: [c]", "file"))))


@pytest.mark.parametrize("kind", [FileKind.OWNER, FileKind.REPOSITORY])
def test_owner_and_repository_config_files_cannot_define_agents(kind: FileKind) -> None:
    (mistake,) = parse_config_file(GOOD.encode(), kind).mistakes

    assert "only the server's file" in mistake.words
