"""End-to-end tests of the installed command-line programs, as a user runs them on one machine."""

import asyncio
import json
import re
import shlex
import subprocess
import sys
from contextlib import asynccontextmanager
from pathlib import Path
from typing import Any

import httpx2
import pytest

from tests.crews.provider import Provider
from tests.data_folders import require_outside_data
from tests.end_to_end.up.tutorial_reader import follow_tutorial
from tests.recorded_github import serve_recording
from tests.systems.conftest import IS_WINE, GitHub, Running, User, find_free_port, start_sandbox

PLAN = "Déployer → 本番"
ROLL_UP, REPLY = "Progress of", "Linked:"
TASKS = "## Plan\n\n- [ ] Network protocols: gerivdb/FLUENCE#20\n- [ ] Write the manual\n"


@pytest.mark.long
def test_ecos_bot_alias_runs_same_program_and_uses_its_own_name_in_messages(user: User) -> None:
    assert user.run("version", name="ecos-bot") == user.run("version")
    assert "ecos-bot status 'api#12'" in user.run("--help", name="ecos-bot")
    assert "ecos unlink" not in user.run("unlink", "--help", name="ecos-bot")
    assert "`ecos-bot scan OWNER`" in user.run("status", name="ecos-bot", code=2)
    assert "`ecos scan OWNER`" in user.run("status", code=2)


@pytest.mark.long
def test_scan_of_recorded_repositories_reports_expected_items_and_plan_progress(user: User) -> None:
    data = require_outside_data("real/bitcoin-core.json.gz")
    github = user.stack.enter_context(serve_recording(data))
    user.environment |= {"ECOS_GITHUB_API_URL": github.url, "GH_TOKEN": "any"}

    scan = json.loads(user.run("scan", "bitcoin-core", "--json"))

    assert (len(scan["items"]), scan["counts"]["parked"]) == (2_703, 0)
    plans = {plan["item"][-4:]: (plan["done"], plan["total"]) for plan in scan["plans"]}
    assert (plans["1235"], plans["1392"], plans["1065"]) == ((12, 14), (13, 17), (4, 5))


@pytest.mark.long
def test_status_and_backup_work_after_scan_and_piped_output_keeps_unicode(user: User) -> None:
    github = start_sandbox(user)
    number = github.post("WAZAA/issues", title=PLAN, body=TASKS)["number"]
    user.environment |= {"ECOS_GITHUB_API_URL": str(github.api.base_url), "GH_TOKEN": github.token}

    user.run("scan", "gerivdb")

    assert PLAN in user.run("status", f"WAZAA#{number}")
    assert "all intact" in user.run("backup", "copy.sqlite")


@pytest.mark.long
def test_polling_bot_resumes_after_kill_and_answers_each_command_once(user: User) -> None:
    github, issue = start_sandbox(user, "--no-app"), "WAZAA/issues/1"
    github.post("WAZAA/issues", title=PLAN, body=TASKS)
    user.environment |= {
        "ECOS_GITHUB_API_URL": str(github.api.base_url),
        "GH_TOKEN": github.token,
        "ECOS_PORT": str(find_free_port()),
        "ECOS_DASHBOARD_PORT": str(find_free_port()),
    }
    user.run("init", "--owner", "gerivdb", "--master", "WAZAA#1", "--adopt", "--yes")
    policy = user.folder / "ecosystem.yml"
    policy.write_text(policy.read_text("utf-8"), "utf-16", newline="\r\n")  # as PowerShell 5 does

    def answers(target: str) -> list[str]:
        return [body for body in github.comments(issue, REPLY) if target in body]

    first = user.start("serve", "--poll")
    first.until(lambda: github.comments(issue, ROLL_UP))
    github.post(f"{issue}/comments", body="/ecos link DevTools#162 as depends-on")
    first.until(lambda: answers("DevTools"))
    first_address = user.run("status", "--dashboard").strip()
    first.kill()
    github.post(f"{issue}/comments", body="/ecos link Extension#1 as depends-on")
    second = user.start("serve", "--poll")
    second.until(lambda: answers("Extension"))

    with httpx2.Client(follow_redirects=True, trust_env=False, timeout=None) as browser:
        assert browser.get(first_address).status_code == 401, "its key has ended"
        page = browser.get(user.run("status", "--dashboard").strip())
        assert (page.url.query, PLAN in page.text) == (b"", True)
        form = {"csrf": re.findall('name="csrf" value="(.*?)"', page.text)[0], "item": "gerivdb/WAZAA/1"}
        assert browser.post(page.url.join("/actions/stop"), data=form).status_code == 200
    assert second.stop() == 0
    assert [len(answers(target)) for target in ("DevTools", "Extension")] == [1, 1]
    assert len(github.comments(issue, ROLL_UP)) == 1
    assert "all intact" in user.run("log", "verify")


@pytest.mark.long
def test_ecos_up_sets_up_bot_resumes_after_kill_and_stops_cleanly(user: User) -> None:
    github = start_sandbox(user, "--no-app")
    github.post("WAZAA/issues", title=PLAN, body=TASKS)
    user.environment |= {"ECOS_GITHUB_API_URL": str(github.api.base_url), "GH_TOKEN": github.token}
    answers = ("--owner", "gerivdb", "--master", "WAZAA#1", "--adopt", "--yes")

    first = user.start("up", "--no-browser", *answers)
    first.until(lambda: github.comments("WAZAA/issues/1", ROLL_UP))
    assert first.wait_for_word_after("Dashboard:") in user.run("up", "--no-browser")
    first.kill()
    second = user.start("up", "--no-browser")

    page = httpx2.get(second.wait_for_word_after("Dashboard:"), follow_redirects=True, trust_env=False, timeout=None)
    assert PLAN in page.text
    assert PLAN in user.run("status")
    assert second.stop() == 0
    assert not (user.folder / ".ecos").exists()


@pytest.fixture
def served(user: User) -> tuple[GitHub, Running]:
    """A bot with an App and webhooks, the plan WAZAA#1, and the issue WAZAA#2."""
    github = start_sandbox(user, "--webhook", f"http://127.0.0.1:{find_free_port()}/webhooks")
    user.environment["ECOS_DATA_DIR"] = str(github.data)
    bot = user.start("serve")
    bot.wait_for_word_after("Dashboard:")
    github.post("WAZAA/issues", title=PLAN, body=TASKS)
    github.post("WAZAA/issues", title="Write the manual")
    github.post("WAZAA/issues/1/comments", body="/ecos track")
    bot.until(lambda: github.comments("WAZAA/issues/1", ROLL_UP))
    return github, bot


@pytest.mark.long
def test_serve_locks_ledger_requires_dashboard_sign_in_and_stops_cleanly(
    user: User, served: tuple[GitHub, Running]
) -> None:
    github, bot = served
    user.environment |= {"ECOS_PORT": "0", "ECOS_DASHBOARD_PORT": "0"}

    assert "another ecos is writing this database" in user.run("serve", code=2)
    page = httpx2.get(bot.wait_for_word_after("Dashboard:"), follow_redirects=True, trust_env=False)
    assert (page.status_code, "Sign in" in page.text) == (401, True)
    findings = json.loads(user.run("doctor", "--json"))["findings"]
    assert [row["level"] for row in findings if row["check"] == "files"] == ["ok"]
    assert bot.stop() == 0
    assert "Traceback" not in bot.output
    assert not (github.data / "address").exists()


@pytest.mark.long
@pytest.mark.usefixtures("served")
def test_agent_claims_issue_through_mcp_over_stdio(user: User) -> None:
    token = json.loads(user.run("agent", "add", "ada", "--repositories", "WAZAA", "--json"))["token"]
    user.environment["ECOS_TOKEN"] = token
    server = user.popen("mcp", stdin=subprocess.PIPE, stdout=subprocess.PIPE)
    assert server.stdin is not None

    def ask(method: str, **params: Any) -> Any:
        assert server.stdin is not None
        assert server.stdout is not None
        request = {"jsonrpc": "2.0", "id": 1, "method": method, "params": params}
        server.stdin.write(json.dumps(request, ensure_ascii=False).encode() + b"\r\n")
        server.stdin.flush()
        return json.loads(server.stdout.readline())["result"]

    def call(name: str, **arguments: Any) -> Any:
        answer = ask("tools/call", name=name, arguments=arguments)["structuredContent"]
        assert answer["ok"], answer
        return answer

    client = {"name": "test", "version": "1"}
    ask("initialize", protocolVersion="2025-06-18", capabilities={}, clientInfo=client)
    claim = call("claim", item="WAZAA#2")
    call("note", item="WAZAA#2", text=PLAN, token=claim["token"])

    assert PLAN in str(call("context", item="WAZAA#2"))
    server.stdin.close()
    assert server.wait() == 0


@pytest.mark.long
def test_docs_command_generates_draft_with_crewai_model(user: User, request: pytest.FixtureRequest) -> None:
    if IS_WINE:
        pytest.skip("Wine has no Python for CrewAI")
    user.run("crewai", "--install")
    user.environment |= user.stack.enter_context(Provider()).environment
    request.getfixturevalue("served")

    draft = json.loads(user.run("docs", "--link-theory", "--issue", "WAZAA#1", "--json"))

    assert "the model `openai/fake`" in draft["text"], "else words were compared"


@pytest.mark.long
def test_the_demo_passes_its_audit_and_leaves_no_file(user: User, tmp_path: Path) -> None:
    (temporary := tmp_path / "temporary").mkdir()
    user.environment |= dict.fromkeys(("TMPDIR", "TEMP", "TMP"), str(temporary))

    assert "All checks passed" in user.run("demo", "--once", "--port", "0")
    assert [*temporary.iterdir(), *user.folder.iterdir()] == []


@pytest.mark.long
def test_status_command_finds_running_demo_until_demo_is_stopped(user: User) -> None:
    demo = user.start("demo", "--port", "0")
    demo.wait_for_word_after("Ready.")

    assert "WAZAA#29" in user.run("status")
    assert demo.stop() == 0
    assert "has no data" in user.run("status", code=2)


@pytest.mark.long
def test_tutorial_reaches_its_merge_and_leaves_no_installation(user: User) -> None:
    @asynccontextmanager
    async def start_command(line, _shown):
        practice = user.start(*shlex.split(line.removeprefix("ecos ")))
        yield practice
        assert practice.stop() == 0
        assert "Traceback" not in practice.output

    asyncio.run(follow_tutorial(start_command))

    assert "has no data" in user.run("status", code=2)


@pytest.mark.long
def test_command_exits_silently_when_stdout_pipe_is_closed(user: User) -> None:
    process = user.popen("version", stdout=subprocess.PIPE, stderr=subprocess.PIPE)
    assert process.stdout is not None
    assert process.stderr is not None
    process.stdout.close()

    assert (process.stderr.read(), process.wait()) == (b"", 1)


if sys.platform == "win32":

    @pytest.mark.parametrize("words", ["orchestrate --agents a,b,c", "demo --replicas 3"])
    def test_command_unsupported_on_windows_fails_with_one_line_message(user: User, words: str) -> None:
        (line,) = user.run(*words.split(), code=2).splitlines()

        assert "Linux or macOS" in line
