"""Which sign-ins keep an agent out of bubblewrap, as told by the files and variables of its user."""

import json
import sqlite3
import sys
from contextlib import closing

import pytest

from bot.runner.agents.fence.disk import LocalDisk
from bot.runner.agents.fence.mounts import FenceRequest, build_fence
from bot.runner.agents.profiles import load_profile
from bot.runner.agents.sign_ins import AgentHome, explain_hidden_sign_in
from tests.runner.git.origin import write_files

pytestmark = pytest.mark.skipif(sys.platform != "linux", reason="only Linux has bubblewrap")
KILO_ACCOUNT = {".local/share/kilo-uts/of-another-version": ""}
OAUTH = json.dumps({"openai": {"type": "oauth"}})
KEY_FILE = {".config/kilo/kilo.json": '{"apiKey": "{file:~/keys/gateway}"}', "keys/gateway": "key"}
OPENCODE_2 = {".local/share/opencode/opencode.db": ""}
GOOSE = {".config/goose/config.yaml": "GOOSE_PROVIDER: openai"}
CODEX_KEYRING = {".codex/config.toml": 'cli_auth_credentials_store = "keyring"'}
GEMINI = {".gemini/settings.json": '{"security": {"auth": {"selectedType": "gemini-api-key"}}}'}
CLAUDE_KEY = {".claude.json": '{"primaryApiKey": "key"}'}


def explain(home, program, variables=(), listed=(), *, has_gateway=False):
    paths = (*load_profile(program, None, {}).agent_paths.read, *listed)
    request = FenceRequest(str(home), agent_read=tuple(path.replace("~", str(home)) for path in paths))
    agent_home = AgentHome(request, build_fence(request, LocalDisk()), dict.fromkeys(variables, "key"), has_gateway)
    return explain_hidden_sign_in(program, agent_home)


@pytest.mark.parametrize(
    ("program", "files", "variables", "cause"),
    [
        ("copilot", {}, [], "a token for GitHub"),
        ("kilo", KILO_ACCOUNT, ["OPENAI_API_KEY"], "your Kilo account"),
        ("kilo", {".local/share/kilo/auth.json": OAUTH}, [], "renewed sign-in"),
        ("kilo", KEY_FILE, [], "~/keys/gateway"),
        ("opencode", {".local/share/opencode/auth.json": OAUTH}, [], "renewed sign-in"),
        ("opencode", OPENCODE_2, [], "database"),
        ("goose", GOOSE, [], "keyring"),
        ("codex", CODEX_KEYRING, [], "keyring"),
        ("gemini", GEMINI, [], "GEMINI_API_KEY"),
        ("claude", CLAUDE_KEY, [], ".claude.json"),
        ("claude", {".claude/settings.json": '{"apiKeyHelper": "pass show key"}'}, [], "apiKeyHelper"),
    ],
)
def test_sign_in_that_bubblewrap_hides_is_named(tmp_path, program, files, variables, cause):
    write_files(tmp_path, files)

    assert cause in explain(tmp_path, program, variables)


@pytest.mark.parametrize(
    ("program", "files", "variables"),
    [
        ("kilo", {}, []),
        ("kilo", KILO_ACCOUNT, ["KILO_API_KEY"]),
        ("kilo", {".local/share/kilo/auth.json": json.dumps({"openai": {"type": "api"}})}, []),
        ("kilo", {".config/kilo/kilo.json": '{"apiKey": "{file:./key}"}', ".config/kilo/key": "key"}, []),
        ("opencode", OPENCODE_2, ["OPENAI_API_KEY"]),
        ("opencode", OPENCODE_2 | {".local/share/opencode/auth.json": "{}"}, []),
        ("goose", GOOSE, ["OPENAI_API_KEY"]),
        ("goose", GOOSE | {".config/goose/secrets.yaml": ""}, []),
        ("codex", {".codex/config.toml": "", ".codex/auth.json": "{}"}, []),
        ("codex", CODEX_KEYRING, ["CODEX_API_KEY"]),
        ("gemini", GEMINI, ["GEMINI_API_KEY"]),
        ("gemini", GEMINI | {".gemini/oauth_creds.json": "{}"}, []),
        ("claude", CLAUDE_KEY, ["ANTHROPIC_API_KEY"]),
        ("claude", {".claude.json": "{}", ".claude/.credentials.json": "{}"}, []),
        ("aider", {}, []),
    ],
)
def test_sign_in_in_a_shown_file_or_a_variable_is_no_obstacle(tmp_path, program, files, variables):
    write_files(tmp_path, files)

    assert explain(tmp_path, program, variables) is None


def test_kilo_behind_a_gateway_needs_neither_its_account_nor_a_providers_sign_in(tmp_path):
    write_files(tmp_path, KILO_ACCOUNT | {".local/share/kilo/auth.json": OAUTH})

    assert explain(tmp_path, "kilo", has_gateway=True) is None


def test_key_file_that_the_profile_lists_is_no_obstacle(tmp_path):
    write_files(tmp_path, KEY_FILE)

    assert explain(tmp_path, "kilo", listed=["~/keys/gateway"]) is None


@pytest.mark.parametrize("handle", [None, "signed-in"])
def test_folder_of_kilos_account_counts_only_if_somebody_is_signed_in(tmp_path, handle):
    write_files(tmp_path, KILO_ACCOUNT)
    with closing(sqlite3.connect(tmp_path / ".local/share/kilo-uts/production.keyring.sqlite")) as database, database:
        database.execute("CREATE TABLE account (id INTEGER PRIMARY KEY, handle TEXT)")
        database.execute("INSERT INTO account VALUES (1, ?)", (handle,))

    assert (explain(tmp_path, "kilo") is None) == (handle is None)
