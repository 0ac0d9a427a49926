"""``ecos agent setup`` in empty folders, and among files that people wrote."""

import json
import tomllib
from pathlib import Path

import pytest

from bot.cli.agents.agent_setup import INSTRUCTIONS_SECTION, SECTION_END, SECTION_START
from bot.cli.main import main

URL = "https://ecos.example.org/mcp"
FILES = {
    "claude": Path(".mcp.json"),
    "codex": Path(".codex/config.toml"),
    "copilot": Path(".vscode/mcp.json"),
    "cursor": Path(".cursor/mcp.json"),
}
AGENTS, CLAUDE = Path("AGENTS.md"), Path("CLAUDE.md")


@pytest.fixture(autouse=True)
def _folder(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    for file in FILES.values():
        (tmp_path / "project" / file).parent.mkdir(exist_ok=True)
    monkeypatch.chdir(tmp_path / "project")


def run(client: str, url: str = "https://ecos.example.org/") -> int:
    return main(["agent", "setup", client], {"ECOS_URL": url, "ECOS_TOKEN": "ecos_abc123"})


def files() -> dict[Path, bytes]:
    return {path: path.read_bytes() for path in Path().rglob("*") if path.is_file()}


def test_agent_setup_writes_each_clients_config_idempotently_without_the_token() -> None:
    def server(reference: str, **more: str) -> object:
        return {"ecos": {"url": URL, "headers": {"Authorization": f"Bearer {reference}"}, **more}}

    Path(".cursor").rmdir()
    assert {run(client) for client in FILES} == {0}
    written = files()
    claude, codex, copilot, cursor = (file.read_text() for file in FILES.values())

    assert json.loads(claude) == {"mcpServers": server("${ECOS_TOKEN}", type="http")}
    assert json.loads(cursor) == {"mcpServers": server("${env:ECOS_TOKEN}")}
    assert json.loads(copilot)["servers"] == server("${input:ecos-token}", type="http")
    assert json.loads(copilot)["inputs"][0]["id"] == "ecos-token"
    assert tomllib.loads(codex) == {"mcp_servers": {"ecos": {"url": URL, "bearer_token_env_var": "ECOS_TOKEN"}}}
    assert (AGENTS.read_text(), CLAUDE.read_text()) == (f"{INSTRUCTIONS_SECTION}\n", "@AGENTS.md\n")
    assert b"abc123" not in b"".join(written.values())
    assert {run(client, URL) for client in FILES} == {0}
    assert files() == written


def test_agent_setup_writes_stdio_client_config_without_the_token() -> None:
    clients, address = ("gemini", "kilo", "opencode"), {"ECOS_URL": "https://ecos.example.org"}
    assert {run(client) for client in clients} == {0}
    written = files()
    gemini, kilo, opencode = (
        json.loads(written[Path(name)]) for name in (".gemini/settings.json", ".kilo/kilo.json", "opencode.json")
    )
    local = {"type": "local", "command": ["ecos-bot", "mcp"], "timeout": 660_000}

    assert gemini["mcpServers"]["ecos"] == {
        "command": "ecos-bot",
        "args": ["mcp"],
        "env": address | {"ECOS_TOKEN": "$ECOS_TOKEN"},
        "timeout": 660_000,
    }
    assert kilo.pop("$schema") == "https://app.kilo.ai/config.json"
    assert opencode.pop("$schema") == "https://opencode.ai/config.json"
    assert kilo == {"mcp": {"ecos": local | {"environment": address}}}
    token = {"ECOS_TOKEN": "{env:ECOS_TOKEN}"}
    assert opencode == {"mcp": {"ecos": local | {"environment": address | token}}}
    assert (AGENTS.read_text(), written[Path("GEMINI.md")]) == (f"{INSTRUCTIONS_SECTION}\n", b"@./AGENTS.md\n")
    assert {run(client) for client in clients} == {0}
    assert files() == written


@pytest.mark.parametrize(
    ("client", "name", "text", "keys"),
    [
        ("kilo", "kilo.jsonc", '{"mcp": {"a": {}}}', ["mcp"]),
        ("opencode", "opencode.jsonc", '{"model": "m"}', ["mcp"]),
        ("opencode", "opencode.json", '{"mcp": {"servers": {}}, "servers": 1}', ["mcp", "servers"]),
    ],
)
def test_agent_setup_reuses_existing_config_file_and_its_layout(
    client: str, name: str, text: str, keys: list[str]
) -> None:
    Path(name).write_text(text)

    assert (run(client), run(client)) == (0, 0)
    assert files().keys() == {Path(name), AGENTS}
    servers = json.loads(Path(name).read_text())
    for key in keys:
        servers = servers[key]
    assert servers["ecos"]["command"] == ["ecos-bot", "mcp"]
    assert Path(name).read_text().count("ecos-bot") == 1


def test_agent_setup_prints_cline_settings_instead_of_writing_them(capfd: pytest.CaptureFixture[str]) -> None:
    assert (run("cline"), [*files()]) == (0, [AGENTS])
    said = capfd.readouterr().out
    server = json.loads(said[said.index("{") :])["mcpServers"]["ecos"]
    assert (server["command"], server["env"]["ECOS_TOKEN"]) == ("ecos-bot", "${env:ECOS_TOKEN}")


@pytest.mark.parametrize(
    ("client", "text"),
    [
        ("copilot", '\ufeff// {é\r\n{\r\n\t"servers": {"a": {"url": "x://y"},}, "inputs": [{}]}'),
        ("copilot", '{"a": {"servers": {}}, "servers": { /* "ecos": */ }, "inputs": []}'),
        ("cursor", "// none yet"),
        ("codex", '# mine\r\n[mcp_servers.a]\r\ncommand = "a"'),
    ],
)
def test_agent_setup_preserves_existing_content_line_endings_and_file_mode(client: str, text: str) -> None:
    file = FILES[client]
    file.write_bytes(text.encode())
    file.chmod(0o600)

    assert (run(client), run(client)) == (0, 0)
    new = file.read_bytes().decode()
    letters = iter(new)
    assert all(letter in letters for letter in text)
    assert new.count(URL) == 1
    assert new.count("\r") in (0, new.count("\n"))
    assert file.stat().st_mode & 0o777 == 0o600


@pytest.mark.parametrize(
    ("client", "data", "why"),
    [
        ("claude", b"{\n oops", "line 2"),
        ("claude", b"[]", "no JSON object"),
        ("claude", b'{"mcpServers": []}', "does not begin with {"),
        ("claude", "{}".encode("utf-16"), "UTF-8"),
        ("cursor", b'{"mcpServers": {"ecos": {"command": "ecos"}}}', "other settings"),
        ("codex", b"mcp_servers = {}", "TOML"),
    ],
)
def test_agent_setup_leaves_unusable_config_unchanged_and_prints_text_to_add(
    client: str, data: bytes, why: str, capfd: pytest.CaptureFixture[str]
) -> None:
    FILES[client].write_bytes(data)
    AGENTS.write_text(f"{SECTION_START}\nmine")
    before = files()

    assert run(client) == 1
    said = capfd.readouterr().err
    assert [part for part in (why, URL, INSTRUCTIONS_SECTION) if part not in said] == []
    assert before.items() <= files().items()


def test_agent_setup_keeps_symlinks_and_follows_them_only_inside_the_project(tmp_path: Path) -> None:
    CLAUDE.write_text(f"before\n{SECTION_START}\nold\n{SECTION_END}\nafter")
    AGENTS.symlink_to(CLAUDE)
    FILES["cursor"].symlink_to(tmp_path / "other")

    assert (run("claude"), run("cursor")) == (0, 1)
    assert AGENTS.is_symlink()
    assert CLAUDE.read_text() == f"before\n{INSTRUCTIONS_SECTION}\nafter"
    assert not (tmp_path / "other").exists()


def test_agent_setup_fails_without_ecos_url(capfd: pytest.CaptureFixture[str]) -> None:
    assert (run("claude", ""), files()) == (2, {})
    assert "ECOS_URL is not set" in capfd.readouterr().err
