"""No known secret leaves the runner's machine by a log or a call."""

import json
import sys
from contextlib import closing
from copy import replace
from pathlib import Path

import pytest

from bot.cli.client.remote import mask_secrets_in_agent_run
from bot.cli.output.redaction import SecretRedactor
from bot.lab.runs.lab import MACHINE, PROFILE, run_lab
from bot.runner.agents.log import ProgramLog
from bot.runner.agents.output import READERS_BY_FORMAT
from bot.runner.agents.suite_command import run_test_command
from bot.runner.folder import Folder
from bot.runner_api.agent_tools import Ask
from tests.runner.agents.jobs import TOKEN, add_environment_variables, build_agent_job, build_python_command

LONG = "madeup4471902356q"
SHORT = "madeup9083"
"""It has no fingerprint, so only the agent's machine can mask it."""
CARELESS_AGENT = """
import http.client, json, os, subprocess, sys
env = os.environ
item, long, short = env["ECOS_ITEM"], env["A_KEY"], env["DB_PASS"]
ecos = [sys.executable, "-m", "bot"]

def write_note(text):
    params = {"name": "note", "arguments": {"item": item, "text": text}}
    return json.dumps({"jsonrpc": "2.0", "id": 1, "method": "tools/call", "params": params})

bot = http.client.HTTPConnection(env["ECOS_URL"].split("/")[2])
bot.request("POST", "/mcp", write_note("by HTTP " + long), {"authorization": "Bearer " + env["ECOS_TOKEN"]})
bot.getresponse().read()
print("printed", long, short)
with subprocess.Popen([*ecos, "mcp"], stdin=-1, stdout=-1, text=True) as server:
    start = {"protocolVersion": "2025-11-25", "capabilities": {}, "clientInfo": {"name": "a", "version": "1"}}
    initialize = {"jsonrpc": "2.0", "id": 0, "method": "initialize", "params": start}
    print(json.dumps(initialize), file=server.stdin, flush=True)
    server.stdout.readline()
    print(write_note("by stdio " + short), file=server.stdin, flush=True)
    server.stdout.readline()
subprocess.run([*ecos, "ask", item, "by terminal " + short])
"""


def read_all_files(folder: Path) -> bytes:
    return b"".join(file.read_bytes() for file in folder.rglob("*") if file.is_file())


@pytest.mark.anyio
async def test_a_careless_agent_leaves_no_secret_in_ledger_logs_or_comments(tmp_path: Path) -> None:
    async with run_lab(tmp_path) as lab:
        lab.open("api", "Chat")
        lab.profiles[PROFILE] = {
            "command": [sys.executable, "-c", CARELESS_AGENT],
            "variables": ["A_KEY", "DB_PASS", "PYTHONPATH"],
        }
        await lab.stage.rest()
        async with lab.runner("--once", A_KEY=LONG, DB_PASS=SHORT) as runner:
            await lab.until(lambda: runner.ended, runner)
        await lab.stage.rest()
        shown = f"{lab.stage.world.store.comments} {runner.events}"

    stored = read_all_files(tmp_path)
    ways = (b"by HTTP", b"by stdio", b"by terminal", b"printed")
    assert [way for way in ways if way + b" ***" not in stored] == []
    assert stored.count(b"madeup") == 0
    assert "by terminal" in shown
    assert "madeup" not in shown


@pytest.mark.anyio
async def test_output_of_the_test_command_masks_secrets_from_every_source(tmp_path: Path) -> None:
    values = [f"{LONG}{number}" for number in range(6)]
    job = build_agent_job(
        tmp_path,
        command=["agent", "--api-key", values[0], f"--token={values[1]}"],
        environment={"A_AUTH": values[2]},
        variables=["DB_PASS"],
        test=build_python_command(f"print(*{[*values, TOKEN]})"),
    )
    job = add_environment_variables(job, DB_PASS=values[3], ECOS_WEBHOOK_SECRET=values[4])

    ended = await run_test_command(replace(job, tokens=(values[5],)), job.profile.test[0])

    assert ended.ending.output.splitlines()[-1].split() == ended.output.split() == ["***"] * 7


def test_password_equal_to_the_repository_name_is_masked_in_text_but_not_in_the_issue_ref() -> None:
    call = Ask(f"{SHORT}#1", SHORT)
    assert mask_secrets_in_agent_run(call, {"DB_PASS": SHORT, "ECOS_CLAIM": "1"}) == Ask(f"{SHORT}#1", "***")


def test_long_streamed_line_is_not_split_inside_a_secret(tmp_path: Path) -> None:
    reader = READERS_BY_FORMAT["gemini"](tmp_path)
    pieces = ("word " * 400 + LONG[:9], f"{LONG[9:]}\n")
    lines = [reader.feed_line(json.dumps({"delta": True, "content": piece})) for piece in pieces]
    assert lines[1] == LONG


def test_secret_stays_whole_across_an_empty_event_and_in_a_line_without_spaces(tmp_path: Path) -> None:
    reader = READERS_BY_FORMAT["gemini"](tmp_path)
    events = (
        {"delta": True, "content": "," * 2_000 + LONG[:9]},
        {"type": "usage"},
        {"delta": True, "content": f"{LONG[9:]}\n"},
    )
    assert [reader.feed_line(json.dumps(event)) for event in events] == [None, None, "," * 2_000 + LONG]


@pytest.mark.parametrize("prefix", ["", "  12| "])
def test_private_key_that_arrives_line_by_line_is_masked(tmp_path: Path, prefix: str) -> None:
    border = "-----{} RSA PRIVATE KEY-----"
    lines = [border.format("BEGIN"), *["q7Zr" * 16] * 30, "q7Zr==", border.format("END"), "a" * 40]
    with closing(ProgramLog(tmp_path / "log")) as log:
        for line in lines:
            log.append_text(prefix + line)
    assert b"q7Zr" not in read_all_files(tmp_path)
    assert b"a" * 40 in read_all_files(tmp_path)


def test_cli_error_redaction_masks_an_npm_token_by_its_pattern() -> None:
    assert "q7Zr" not in SecretRedactor(())("npm_" + "q7Zr" * 9)


@pytest.mark.slow
@pytest.mark.anyio
async def test_an_error_that_quotes_a_secret_is_masked_in_event_and_log(tmp_path: Path) -> None:
    async with run_lab(tmp_path) as lab:
        item = lab.open("api", "Chat")
        lab.profiles[PROFILE] |= {"setup": [f"./{SHORT}"], "variables": ["DB_PASS"]}
        await lab.stage.rest()
        async with lab.runner("--once", DB_PASS=SHORT) as runner:
            await lab.until(lambda: runner.ended, runner)

    log = Folder(tmp_path / MACHINE).get_issue_files(item).log
    for shown in (str(runner.events), log.read_text("utf-8")):
        assert "./***" in shown
        assert SHORT not in shown
