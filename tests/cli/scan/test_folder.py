"""Which folders a scan refuses, and what other commands do with one that it filled."""

from pathlib import Path

import httpx
import pytest

from bot.errors import Outage
from bot.log.reader import LedgerReader
from bot.system.clock import wall_clock
from bot.vocabulary import DAY, Instant
from tests.cli.scan.conftest import Shell, complaint, git
from tests.cli.scan.hub import Hub


def test_git_does_not_see_the_folder(run: Shell, hub: Hub) -> None:
    git("init")

    run.scan("octo/lib")

    assert git("status", "--porcelain", "--ignored") == "!! .ecos/\n"


def test_other_files_in_the_folder_are_not_hidden_from_git(run: Shell, hub: Hub) -> None:
    git("init")
    Path(".ecos").mkdir()
    Path(".ecos/notes.txt").touch()

    run.scan("octo/lib")

    assert git("status", "--porcelain", "-uall") == "?? .ecos/notes.txt\n"


@pytest.mark.parametrize("named", [".ecos", "link"])
def test_a_folder_that_git_tracks_is_refused(run: Shell, hub: Hub, named: str) -> None:
    git("init")
    run.scan("octo/lib")
    git("add", "--force", ".ecos")
    Path("link").symlink_to(".ecos")
    hub.take()

    for command in (("scan", "octo/lib"), ("status",), ("ready",), ("brief",), ("serve",)):
        assert "git tracks" in complaint(run(*command, ECOS_DATA_DIR=named), 2), command
    assert hub.requests == []


def test_a_clock_that_is_ahead_does_not_date_the_log(
    run: Shell, hub: Hub, monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.setattr("bot.cli.scan.replica.wall_clock", lambda: wall_clock() + 365 * DAY)

    run.scan("octo/lib")

    with LedgerReader(Path(".ecos/ledger.sqlite")) as history:
        assert history.find_index_at_time(Instant(wall_clock() + DAY)) == history.get_head().index


def test_the_folder_of_an_app_is_refused(folder: Path, run: Shell, hub: Hub) -> None:
    before = run("status", ECOS_DATA_DIR=str(folder))

    assert "of an App" in complaint(run("scan", "octo", ECOS_DATA_DIR=str(folder)), 2)
    assert run("status", ECOS_DATA_DIR=str(folder)) == before


def test_a_scan_of_another_host_is_refused(run: Shell, hub: Hub) -> None:
    def enterprise(request: httpx.Request) -> httpx.Response:
        content = hub.usual(request).content.replace(b"//github.com", b"//git.example.org")
        return httpx.Response(200, content=content)

    run.scan("octo/lib")
    hub.trouble = enterprise

    told = run("scan", "octo/lib", ECOS_GITHUB_API_URL="https://git.example.org")

    assert "has a scan of github.com" in complaint(told, 2)


def test_doctor_says_that_the_ledger_of_a_scan_cannot_be_read(
    run: Shell, hub: Hub, monkeypatch: pytest.MonkeyPatch
) -> None:
    def damaged(*_: object) -> None:
        raise Outage("the ledger is damaged")

    run.scan("octo/lib")
    monkeypatch.setattr("bot.cli.checkup.doctor.recover_state", damaged)

    told = run("doctor")

    assert told.code == 1
    assert "log: the ledger is damaged" in told.out


def test_commands_answer_from_the_folder_without_a_request(run: Shell, hub: Hub) -> None:
    run.scan("octo")
    hub.take()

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
