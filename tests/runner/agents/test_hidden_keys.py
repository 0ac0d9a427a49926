"""The secrets that have no well-known form, and that neither a variable's name nor ``agent_paths`` point to."""

import json
from copy import replace

import pytest

from bot.runner.agents.known_secrets import gather_secrets
from bot.runner.agents.profiles import load_profiles

pytestmark = pytest.mark.guard
KEY = "q7Zr4Km9Xw2Lp8Vd"


def gather(home, agent, document, path):
    (home / path).parent.mkdir(parents=True, exist_ok=True)
    (home / path).write_text(document if isinstance(document, str) else json.dumps(document), "utf-8")
    return gather_secrets(load_profiles(None, {})[agent], {"HOME": str(home)}, ())


@pytest.mark.parametrize(
    ("agent", "path", "document"),
    [
        ("claude", ".claude.json", {"primaryApiKey": KEY}),
        ("claude", ".claude.json", {"mcpServers": {"wiki": {"headers": {"Authorization": f"Bearer {KEY}"}}}}),
        ("claude", ".claude.json", {"projects": {"/a": {"mcpServers": {"db": {"args": [f"mysql://me:{KEY}@db"]}}}}}),
        ("cursor", ".cursor/mcp.json", {"mcpServers": {"wiki": {"args": ["--api-key", KEY]}}}),
        ("copilot", ".copilot/mcp-config.json", {"mcpServers": {"wiki": {"env": {"WIKI_TOKEN": KEY}}}}),
        ("kilo", ".local/share/kilo/mcp-auth.json", {"wiki": {"tokens": {"accessToken": KEY}}}),
    ],
)
def test_key_in_a_file_that_isolation_hides_is_masked(tmp_path, agent, path, document):
    assert gather(tmp_path, agent, document, path).mask(f"It is {KEY}.") == "It is ***."


def test_history_and_ids_in_such_a_file_are_no_secrets(tmp_path):
    project = {"exampleFiles": ["checkout_service.py"], "lastCommit": "9f2c47be01d3a85566fe", "history": ["use Stripe"]}
    document = {"projects": {"/code/auth": project}, "oauthAccount": {"organizationRole": "workspace_developer"}}

    assert not gather(tmp_path, "claude", document, ".claude.json").values


def test_such_a_file_may_be_half_written(tmp_path):
    assert not gather(tmp_path, "claude", '{"projects": {', ".claude.json").values


def test_listed_variable_that_looks_generated_is_masked():
    profile = replace(load_profiles(None, {})["claude"], variables=("LICENCE",))

    secrets = gather_secrets(profile, {"LICENCE": KEY}, ())

    assert (secrets.mask(KEY), secrets.list_names([KEY])) == ("***", ["LICENCE"])
