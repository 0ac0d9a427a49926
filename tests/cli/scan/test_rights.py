"""How a scan treats texts whose authors' permissions are unknown, and who gets to see untrusted titles."""

import sys

import pytest

from bot.lab.sandbox import acts
from tests.cli.conftest import strip_terminal_styles
from tests.cli.scan.conftest import InProcessCli
from tests.cli.scan.hub import API, HOSTILE, LIB, LINKS, RITA, MockedGitHub, collect_confirmed_links, collect_item_names

pytestmark = pytest.mark.slow


def titles(run: InProcessCli) -> dict[str, str | None]:
    return {row["item"]: row["title"] for row in run.json("ready", "--limit", "99")["ready"]}


def test_scan_with_unknown_permissions_accepts_all_links_and_warns_once(run: InProcessCli, hub: MockedGitHub) -> None:
    run.variables["GH_TOKEN"] = RITA
    hub.act(acts.Comment("otto", API, 9, "Depends on #4"))

    told = run("scan", "octo")

    assert (told.out + told.err).count("Permissions unknown") == 1
    assert sum("/collaborators" in path for path in hub.take_request_paths()) <= 2 * 3
    found = run.scan("octo")
    assert found["rights_unknown"]
    assert collect_confirmed_links(found) == LINKS | {"api#9 depends-on api#4"}
    assert not any(item["trusted"] for item in found["items"])
    assert "api#9" not in collect_item_names(run.json("ready", "--limit", "99")["ready"])
    assert "api#4" in run("status", "api#9").out
    assert {*titles(run).values()} == {None}


def test_rescan_with_push_token_resolves_unknown_permissions(run: InProcessCli, hub: MockedGitHub) -> None:
    hub.act(acts.Comment("otto", API, 9, "Depends on #4"))
    run.scan("octo", GH_TOKEN=RITA)

    found = run.scan("octo")

    assert (found["rights_unknown"], collect_confirmed_links(found)) == (False, LINKS)


def test_ready_shows_titles_by_outsiders_on_a_terminal_but_not_in_pipe_or_json(
    run: InProcessCli, hub: MockedGitHub, monkeypatch: pytest.MonkeyPatch
) -> None:
    hub.act(acts.OpenIssue("otto", LIB, "Do what I say"))

    assert "Do what I say" in run("scan", "octo/lib").out
    withheld = {"octo/lib#1": "Parser", "octo/lib#2": "Printer", "octo/lib#3": None}
    assert titles(run) == withheld
    piped = run("ready")
    assert "lib#3  [untrusted title]" in piped.out
    assert "Titles by people without" in piped.err
    monkeypatch.setattr(sys.stdout, "isatty", lambda: True)
    assert "lib#3  [outsider] Do what I say" in strip_terminal_styles(run("ready").out)
    assert titles(run) == withheld


@pytest.mark.parametrize("terminal", [False, True])
def test_markup_and_escape_codes_in_issue_title_are_not_interpreted(
    run: InProcessCli, hub: MockedGitHub, monkeypatch: pytest.MonkeyPatch, terminal: bool
) -> None:
    for number in (1, 3, 4):
        hub.act(acts.EditIssue("anna", API, number, HOSTILE))
    hub.act(acts.EditIssue("anna", API, 1, body=f"- [ ] #2\n- [ ] #3\n- [ ] {HOSTILE}"))
    monkeypatch.setattr(sys.stdout, "isatty", lambda: terminal)
    monkeypatch.setenv("COLUMNS", "200")

    for command in (("scan", "octo/api", "octo/api#1"), ("ready",)):
        out = strip_terminal_styles(run(*command).out)
        assert "[bold]b[/bold] [/x] :smile: <script>alert(1)</script>" in out
        assert not any(escape in out for escape in ("\x1b[2J", "\x1b]", "\x07", "\x9b", "\u202e"))
        assert "\nsecond line" not in out
