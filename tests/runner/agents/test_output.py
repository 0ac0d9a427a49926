"""What is read from an agent's output. The events are written from the vendors' documentation, not recorded."""

import json
from pathlib import Path
from typing import Any

import pytest

from bot.runner.agents import log
from bot.runner.agents.output import READERS_BY_FORMAT, AcpUpdateReader, classify_error
from bot.text.secrets import SecretScanner

PRINTED = "FAILED: quota exceeded, not logged in"
TOOL = {"type": "user", "message": {"content": [{"type": "tool_result", "content": PRINTED}]}}


def result(**fields: object) -> dict[str, object]:
    return {"type": "result", "subtype": "success"} | fields


def failed(words: str) -> dict[str, object]:
    return {"type": "turn.failed", "error": {"message": words}}


@pytest.mark.parametrize(
    ("kind", "events", "end", "dollars"),
    [
        ("claude", [TOOL, result(result=PRINTED, total_cost_usd=0.25)], "exited", 0.25),
        ("claude", [TOOL, result(is_error=True, result="API Error: 500")], "crashed", None),
        ("claude", [result(is_error=True, result="Invalid API key")], "sign-in", None),
        ("claude", [{"type": "assistant", "error": "rate_limit"}, result(is_error=True)], "quota", None),
        ("claude", [result(subtype="error_max_budget_usd", total_cost_usd=2)], "limit", 2),
        ("claude", [result(total_cost_usd=cost) for cost in (-1, "1", float("inf"), 10**400)], "exited", None),
        ("codex", [{"type": "error", "message": PRINTED}, {"type": "turn.completed"}], "exited", None),
        ("codex", [failed("You've hit your usage limit.")], "quota", None),
        ("codex", [failed("unexpected status 401 Unauthorized")], "sign-in", None),
        ("gemini", [result(status="error", error={"message": "RESOURCE_EXHAUSTED"})], "quota", None),
        ("text", [result(is_error=True, result=PRINTED)], None, None),
    ],
)  # fmt: skip
def test_outcome_and_cost_come_only_from_the_agents_result_events_not_from_tool_output(
    kind: str, events: list[Any], end: str | None, dollars: float | None
) -> None:
    reader = READERS_BY_FORMAT[kind](Path())
    for line in ("a warning", "[" * 5_000, "[]", *map(json.dumps, events)):
        reader.feed_line(line)

    assert (reader.end, reader.dollars) == (end, dollars)


def fail_acp_call(error: str, **arguments: str) -> str:
    update = {"status": "failed", "kind": "edit", "rawInput": arguments, "rawOutput": {"error": error}}
    return json.dumps({"params": {"update": update}})


COPILOT_ERROR = "Permission denied and could not request permission from user"
DENIALS = [
    {"tool_name": "Write", "tool_input": {"file_path": ".vscode/settings.json", "content": "{}"}},
    {"tool_name": "Bash", "tool_input": {"command": "touch .claude/a"}},
]


@pytest.mark.parametrize(
    ("kind", "output", "calls"),
    [
        ("claude", json.dumps(result(permission_denials=DENIALS * 2)),
         ["Write .vscode/settings.json", "Bash touch .claude/a"]),
        ("claude", json.dumps(result(permission_denials=[None, 1, {"tool_name": "Skill"}])), ["Skill"]),
        ("claude", json.dumps(result(permission_denials=7)), []),
        ("copilot", f"✗ Show it (shell)\r\n  │ cat /etc/hostname\r\n  └ {COPILOT_ERROR}\r",
         ["Show it (shell): cat /etc/hostname"]),
        ("copilot", f"✗ Edit a.txt\n   {COPILOT_ERROR}", ["Edit a.txt"]),
        ("copilot", f"✗ Send\n  │ curl -u half-of\n  │ -a-key\n  └ {COPILOT_ERROR}", ["Send: curl -u …"]),
        ("copilot", f"✗ Read a\n  └ No such file\n● Search\n  └ {COPILOT_ERROR}", []),
        ("text", f"✗ Edit a.txt\n  └ {COPILOT_ERROR}", []),
        ("acp", fail_acp_call("The user has specified a rule which prevents you from", filePath="a"), ["edit a"]),
        ("acp", fail_acp_call("Permission denied: edit", path="a"), ["edit a"]),
        ("acp", fail_acp_call("Permission denied: /etc/a", path="/etc/a"), []),
    ],
)  # fmt: skip
def test_refused_calls_are_those_that_the_agent_itself_reports(kind: str, output: str, calls: list[str]) -> None:
    reader = (AcpUpdateReader if kind == "acp" else READERS_BY_FORMAT[kind])(Path())
    for line in output.split("\n"):
        reader.feed_line(line)

    assert reader.refused_calls == calls


def test_streamed_json_events_are_logged_as_plain_text_lines() -> None:
    reader = READERS_BY_FORMAT["gemini"](Path())
    parts = [{"type": "message", "content": chunk, "delta": True} for chunk in ("I re", "ad.\nThen")]
    events = [{"type": "init"}, *parts, {"type": "tool_use", "parameters": {"command": "ls"}}]

    assert [reader.feed_line(json.dumps(event)) for event in events] == [None, None, "I read.", "Then\nls"]


def test_agent_log_strips_terminal_escapes_and_masks_secrets(tmp_path: Path) -> None:
    written = log.ProgramLog(tmp_path / "log", SecretScanner(["the-secret"]))
    last = written.append_text("\x1b]52;c;eA==\x07\x1b[31mé\x9b\ud800\r\nthe-\x1b[0msecret\x1b\n\n")
    written.close()

    assert (last, (tmp_path / "log").read_text("utf-8")) == ("***", "é\n***\n")


def test_log_rotation_keeps_only_the_newest_lines(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr(log, "ROTATE_AFTER_BYTES", 10)
    written = log.ProgramLog(tmp_path / "log")
    for number in range(1_000, 1_010):
        written.append_text(str(number))
    written.close()

    kept = [path.read_text("utf-8").split() for path in sorted(tmp_path.iterdir())]
    assert kept == [["1009"], ["1006", "1007", "1008"]]


@pytest.mark.parametrize("between", [1, 2, 3])
def test_a_reader_gets_each_line_once_while_the_log_rotates(
    tmp_path: Path, monkeypatch: pytest.MonkeyPatch, between: int
) -> None:
    monkeypatch.setattr(log, "ROTATE_AFTER_BYTES", 10)
    written, reader = log.ProgramLog(tmp_path / "log"), log.LogReader(tmp_path / "log")
    lines, read = [str(number) for number in range(1_000, 1_024)], []
    for count, line in enumerate(lines, 1):
        written.append_text(line)
        if count % between == 0:
            read += reader.read_new_lines()
    written.close()

    assert (read, reader.read_new_lines()) == (lines, [])


def test_log_reader_notices_that_two_rotations_took_unread_lines(tmp_path: Path) -> None:
    path = tmp_path / "log"
    reader = log.LogReader(path)
    path.write_bytes(b"one\n")
    reader.read_new_lines()
    for texts, has_missed in (([b"two\n"], False), ([b"three\n", b"four\n"], True)):
        for text in texts:
            path.replace(tmp_path / "log.1")
            path.write_bytes(text)
        reader.read_new_lines()
        assert reader.has_missed_lines == has_missed


def test_fields_that_each_update_of_a_tool_repeats_are_logged_once(tmp_path: Path) -> None:
    reader = AcpUpdateReader(tmp_path)
    updates = [
        {"toolCallId": "1", "title": "ls", "rawInput": {"command": "ls"}},
        {"toolCallId": "1", "title": "ls"},
        {"toolCallId": "1", "title": "ls", "content": "a.py", "rawOutput": {"output": "a.py"}},
        {"toolCallId": "2", "title": "ls"},
    ]
    logged = [reader.feed_line(json.dumps({"params": {"update": update}})) for update in updates]
    assert logged == ["ls", None, "a.py", "ls"]


def test_cost_counts_only_in_dollars_and_never_shrinks() -> None:
    reader = AcpUpdateReader(Path())
    for amount, currency in ((2, "USD"), (1, "USD"), (300, "JPY")):
        reader.feed_line(json.dumps({"params": {"update": {"cost": {"amount": amount, "currency": currency}}}}))

    assert reader.dollars == 2


def test_cost_of_mini_swe_agent_comes_from_its_report_file(tmp_path: Path) -> None:
    (tmp_path / "mini.json").write_text(json.dumps({"info": {"model_stats": {"instance_cost": 0.5}}}))
    reader = READERS_BY_FORMAT["mini"](tmp_path)

    reader.poll_report_file()

    assert reader.dollars == 0.5


@pytest.mark.parametrize(
    "error", ['{"code":"quota_exceeded"}', "you've hit a rate limit", "exceeded your monthly quota", "rate_limited"]
)
def test_limit_of_copilot_is_a_quota(error):
    assert classify_error(error) == "quota"
