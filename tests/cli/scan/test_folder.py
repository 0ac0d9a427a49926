"""Which data folders a scan refuses, and how other commands use a folder that a scan has filled."""

from pathlib import Path

import httpx
import pytest

from bot.basics.errors import Outage
from bot.basics.vocabulary import DAY, Instant
from bot.log.reader import LedgerReader
from bot.system.clock import wall_clock
from tests.cli.scan.conftest import InProcessCli, expect_error_line, git
from tests.cli.scan.hub import MockedGitHub

pytestmark = pytest.mark.slow


def test_scan_data_folder_is_ignored_by_git(run: InProcessCli, hub: MockedGitHub) -> None:
    git("init")

    run.scan("octo/lib")

    assert git("status", "--porcelain", "--ignored") == "!! .ecos/\n"


def test_scan_does_not_hide_users_own_files_in_data_folder_from_git(run: InProcessCli, hub: MockedGitHub) -> None:
    git("init")
    Path(".ecos").mkdir()
    Path(".ecos/notes.txt").touch()

    run.scan("octo/lib")

    assert git("status", "--porcelain", "-uall") == "?? .ecos/notes.txt\n"


@pytest.mark.parametrize("named", [".ecos", "link"])
def test_commands_refuse_data_folder_tracked_by_git(run: InProcessCli, hub: MockedGitHub, named: str) -> None:
    git("init")
    run.scan("octo/lib")
    git("add", "--force", ".ecos")
    Path("link").symlink_to(".ecos")
    hub.take_request_paths()

    for command in (("scan", "octo/lib"), ("status",), ("ready",), ("brief",), ("serve",)):
        assert "git tracks" in expect_error_line(run(*command, ECOS_DATA_DIR=named), 2), command
    assert hub.requests == []


def test_scan_writes_no_future_timestamps_when_local_clock_is_ahead(
    run: InProcessCli, hub: MockedGitHub, monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.setattr("bot.cli.scan.replica.wall_clock", lambda: wall_clock() + 365 * DAY)

    run.scan("octo/lib")

    with LedgerReader(Path(".ecos/ledger.sqlite")) as history:
        assert history.find_index_at_time(Instant(wall_clock() + DAY)) == history.get_head().index


def test_scan_refuses_data_folder_of_a_github_app(folder: Path, run: InProcessCli, hub: MockedGitHub) -> None:
    before = run("status", ECOS_DATA_DIR=str(folder))

    assert "of an App" in expect_error_line(run("scan", "octo", ECOS_DATA_DIR=str(folder)), 2)
    assert run("status", ECOS_DATA_DIR=str(folder)) == before


def test_scan_refuses_data_folder_filled_from_another_github_host(run: InProcessCli, hub: MockedGitHub) -> None:
    def enterprise(request: httpx.Request) -> httpx.Response:
        content = hub.answer_from_simulation(request).content.replace(b"//github.com", b"//git.example.org")
        return httpx.Response(200, content=content)

    run.scan("octo/lib")
    hub.trouble = enterprise

    told = run("scan", "octo/lib", ECOS_GITHUB_API_URL="https://git.example.org")

    assert "has a scan of github.com" in expect_error_line(told, 2)


def test_doctor_says_that_the_ledger_of_a_scan_cannot_be_read(
    run: InProcessCli, hub: MockedGitHub, monkeypatch: pytest.MonkeyPatch
) -> None:
    def damaged(*_: object) -> None:
        raise Outage("the ledger is damaged")

    run.scan("octo/lib")
    monkeypatch.setattr("bot.cli.doctor.command.recover_state", damaged)

    told = run("doctor")

    assert told.code == 1
    assert "log: the ledger is damaged" in told.out


def test_reading_commands_work_after_scan_without_github_requests(run: InProcessCli, hub: MockedGitHub) -> None:
    run.scan("octo")
    hub.take_request_paths()

    for command, expected in {
        ("status",): "14 items in 3 repositories",
        ("status", "api#3"): "lib#1",
        ("ready",): "Parser",
        ("ready", "api#1"): "Migration",
        ("ready", "--repository", "web"): "Icons",
        ("brief",): "lib#1 `Parser` is first on the critical path",
        ("graph", "api#1"): "Endpoint",
        ("plan", "api#1"): "Add the schema",
        ("why", "api#3"): "lib#1",
        ("doctor",): "`ecos scan` filled",
        ("rebuild", "--check"): "",
        ("log", "verify"): "",
    }.items():
        told = run(*command)
        assert (told.code, told.err) == (0, ""), command
        assert expected in told.out, command
    assert hub.requests == []
