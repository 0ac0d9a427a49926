"""What ``ecos doctor`` reports when it cannot check something, or when its observations differ from the log."""

import os
import re
import shutil
import threading
from collections.abc import Iterator, Mapping
from datetime import UTC, datetime
from http.server import BaseHTTPRequestHandler, HTTPServer
from pathlib import Path
from types import SimpleNamespace
from typing import Any

import pytest

from bot.basics.vocabulary import DAY, InstallationId, Instant
from bot.cli.checkup import deliveries, gates, machine
from bot.cli.doctor import command as doctor
from bot.cli.main import main
from bot.config.folder import get_bot_address_path, get_ledger_path, get_settings_path
from bot.github.writes.check_run import DEPENDENCIES_CHECK_NAME
from bot.log.reader import LedgerReader
from bot.orchestrator.runtime.recovery import recover_state
from bot.orchestrator.why.waits import IN_PROGRESS_REASON, STALLED_AFTER_MS, STOPPED_BOT_REPORT, PendingWork
from bot.state.backlog import BacklogKind
from bot.state.model import State
from tests.cli.conftest import Ecos
from tests.cli.living import WAZAA
from tests.lab.sandbox.client import APP_ID

NO_CREW = {"ECOS_CREW_PYTHON": "/nowhere"}
"""Saves the start of an interpreter."""


def passed(out: str) -> set[str]:
    return {*re.findall(r"(?m)^ok +([^:]+):", out)}


@pytest.mark.slow
def test_doctor_lists_problems_first_and_summarizes_passed_checks(ecos: Ecos) -> None:
    short, whole = (ecos("doctor", *more, **NO_CREW) for more in ((), ("--all",)))
    *problems, drafts, count, command = short.out.splitlines()
    words = [line.split()[0] for line in whole.out.splitlines() if not line.startswith(" ")]

    assert words == sorted(words, key=["wrong", "warn", "skip", "ok"].index)
    assert problems == whole.out.partition("\nok ")[0].splitlines()
    assert drafts == "ok     drafts: written without a model, by comparing words"
    assert count == f"ok     {words.count('ok')} checks passed"
    assert command.endswith("`ecos doctor --all`")
    assert short.code == whole.code == 1


@pytest.mark.slow
def test_doctor_does_not_pass_github_checks_without_running_bot(ecos: Ecos, tmp_path: Path) -> None:
    (policy := tmp_path / "ecosystem.yml").write_text("owners: [gerivdb]")
    found = passed(ecos("doctor", "--all", ECOS_ECOSYSTEM=str(policy), **NO_CREW).out)

    assert found >= {"log", "disk"}
    assert not found & {"deliveries", "service", "owner gerivdb"}


@pytest.mark.slow
@pytest.mark.parametrize("place", [get_ledger_path, get_settings_path])
def test_doctor_does_not_pass_checks_that_need_unreadable_ledger_or_settings(
    ecos: Ecos, folder: Path, place: Any
) -> None:
    place(folder).write_text("neither a ledger nor settings " * 200)

    assert not passed(ecos("doctor", "--all", **NO_CREW).out) & {"ecosystem.yml", "crews, budget"}


@pytest.mark.parametrize(("free", "status"), [(9, "wrong"), (499, "warn"), (500, "ok")])
def test_doctor_checks_free_disk_space_before_data_folder_exists(
    tmp_path: Path, monkeypatch: pytest.MonkeyPatch, free: int, status: str
) -> None:
    given = {"ECOS_DATA_DIR": str(tmp_path / "not/yet")}
    assert f" MB free for {tmp_path}/not/yet" in machine.check_disk(given).words
    monkeypatch.setattr(shutil, "disk_usage", lambda _: SimpleNamespace(free=free * machine.BYTES_PER_MB))

    assert machine.check_disk(given).status == status


def test_doctor_warns_when_disk_has_no_room_for_backup(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    get_ledger_path(tmp_path).touch()
    os.truncate(get_ledger_path(tmp_path), 700 * machine.BYTES_PER_MB)  # sparse
    monkeypatch.setattr(shutil, "disk_usage", lambda _: SimpleNamespace(free=600 * machine.BYTES_PER_MB))

    assert machine.check_disk({"ECOS_DATA_DIR": str(tmp_path)}).status == "warn"


@pytest.mark.parametrize("body", [b"<html>", b"{}", b'{"checks": {}}'])
def test_doctor_detects_non_ecos_server_at_the_bots_address(tmp_path: Path, body: bytes) -> None:
    class Other(BaseHTTPRequestHandler):
        def do_GET(self) -> None:
            self.send_response_only(200)
            self.end_headers()
            self.wfile.write(body)

    with HTTPServer(("127.0.0.1", 0), Other) as server:
        get_bot_address_path(tmp_path).write_text(f"http://127.0.0.1:{server.server_port}")
        threading.Thread(target=server.handle_request, daemon=True).start()
        (found,) = machine.check_replica({"ECOS_DATA_DIR": str(tmp_path)})

    assert re.match("wrong  replica: what answers at .* is not ecos", str(found))


@pytest.fixture
def history(folder: Path) -> Iterator[LedgerReader]:
    with LedgerReader(get_ledger_path(folder)) as reader:
        yield reader


@pytest.mark.parametrize(
    ("changes", "line"),
    [
        ({}, "warn   deliveries: the log lacks 1 webhook that GitHub sent: "),
        ({"status_code": 202}, "warn   deliveries: the log lacks 1 webhook"),
        ({"age": 1}, "skip   deliveries: the log lacks 1 webhook"),
        ({"status_code": 204}, "ok     deliveries: none missing of the newest 1 "),
        ({"event": "star"}, "ok     deliveries: none missing"),
        ({"age": 2 * DAY // 1000}, "skip   deliveries: GitHub lists none to compare"),
    ],
    ids=["lost", "at another server", "on its way", "ignored", "not handled", "before the log"],
)
def test_doctor_finds_missing_webhooks_by_comparing_github_deliveries_with_log(
    history: LedgerReader, changes: Mapping[str, Any], line: str
) -> None:
    state = recover_state(history)
    now = state.recorded_at + DAY
    at = datetime.fromtimestamp(now // 1000 - changes.get("age", 60), UTC).isoformat()
    row = {"id": 1, "guid": "g", "delivered_at": at, "event": "issues", "action": "opened"}
    answer = {"at": now, "status": 200, "body": [{**row, "status_code": 502, **changes}]}

    (found,) = deliveries.compare_deliveries_with_log(lambda *_: answer, APP_ID, history, state)

    assert str(found).startswith(line)


@pytest.mark.parametrize(
    ("report", "line"),
    [
        (STOPPED_BOT_REPORT, "warn   replica: it gave no report"),
        ({}, "warn   replica: it gave no report"),
        ({"signatures": {"valid": 0, "wrong": 0, "last_valid": True}}, "skip   signatures: no"),
        ({"delays": {"deliveries": {"why": "502"}}}, "warn   deliveries: the bot cannot look"),
    ],
)
def test_doctor_does_not_pass_checks_for_which_the_bot_reports_no_data(
    history: LedgerReader, report: Mapping[str, Any], line: str
) -> None:
    (found,) = doctor._check_bot_report(State(), history, report, running=True)

    assert str(found).startswith(line)


def test_doctor_warns_about_work_stalled_in_progress() -> None:
    wait = PendingWork(BacklogKind.UPDATES, 1, Instant(0), IN_PROGRESS_REASON)

    assert doctor._check_waiting_work(wait, STALLED_AFTER_MS).status == "ok"
    assert doctor._check_waiting_work(wait, STALLED_AFTER_MS + 1).status == "warn"


def required_from(app: int) -> Mapping[str, Any]:
    checks = {"required_status_checks": [{"context": DEPENDENCIES_CHECK_NAME, "integration_id": app}]}
    return {"status": 200, "body": [{"type": "required_status_checks", "parameters": checks}]}


@pytest.mark.parametrize(
    ("rules", "words"),
    [
        (required_from(7), "ok main requires"),
        (required_from(8), "warn .* must come from the App 8, and ecos is 7"),
        ({"status": 403, "body": {"message": "Upgrade to GitHub Pro or"}}, "warn on GitHub's free"),
        ({"status": 403, "body": {"message": "Too fast"}}, r"warn cannot be .* 403 \(Too fast\)"),
    ],
)
def test_doctor_passes_merge_gate_only_if_branch_rule_requires_check_from_ecos_app(rules: Any, words: str) -> None:
    def ask(path: str, installation: int | None) -> Any:
        return rules if "/rules/" in path else {"status": 200, "body": {"default_branch": "main"}}

    found = gates._check_gate(ask, 7, WAZAA, InstallationId(1))

    assert re.match(words, f"{found.status} {found.words}")


@pytest.mark.parametrize("answer", [{"status": 502}, {"status": 404}, {"reason": "timeout"}])
def test_doctor_warns_when_github_delivery_list_cannot_be_fetched(history: LedgerReader, answer: Any) -> None:
    (found,) = deliveries.compare_deliveries_with_log(lambda *_: answer, APP_ID, history, State())

    assert str(found).startswith("warn   deliveries: cannot be checked, so some may be missing")


def test_doctor_says_once_that_nothing_is_set_up(tmp_path, monkeypatch, capsys) -> None:
    monkeypatch.chdir(tmp_path)

    assert main(["doctor"], {"HOME": str(tmp_path)}) == 1

    printed = capsys.readouterr().out
    assert printed.startswith("wrong  ecos is not set up")
    assert printed.count("wrong") == 1
