"""Texts whose writers' rights are unknown, and whose titles are shown to whom."""

import sys

import pytest

from bot.lab.sandbox import acts
from tests.cli.conftest import unstyled
from tests.cli.scan.conftest import Shell
from tests.cli.scan.hub import API, HOSTILE, LIB, LINKS, RITA, Hub, links, names


def titles(run: Shell) -> dict[str, str | None]:
    return {one["item"]: one["title"] for one in run.json("ready", "--limit", "99")["ready"]}


def test_with_rights_unknown_all_texts_count_and_it_is_said_once(run: Shell, hub: Hub) -> None:
    run.variables["GH_TOKEN"] = RITA
    hub.act(acts.Comment("otto", API, 9, "Depends on #4"))

    told = run("scan", "octo")

    assert (told.out + told.err).count("Rights unknown") == 1
    assert sum("/collaborators" in one for one in hub.take()) <= 2 * 3
    found = run.scan("octo")
    assert found["rights_unknown"]
    assert links(found) == LINKS | {"api#9 depends-on api#4"}
    assert not any(one["trusted"] for one in found["items"])
    assert "api#9" not in names(run.json("ready", "--limit", "99")["ready"])
    assert "api#4" in run("status", "api#9").out
    assert {*titles(run).values()} == {None}


def test_a_token_that_may_push_settles_unknown_rights(run: Shell, hub: Hub) -> None:
    hub.act(acts.Comment("otto", API, 9, "Depends on #4"))
    run.scan("octo", GH_TOKEN=RITA)

    found = run.scan("octo")

    assert (found["rights_unknown"], links(found)) == (False, LINKS)


def test_only_a_terminal_gets_the_titles_of_outsiders(
    run: Shell, hub: Hub, monkeypatch: pytest.MonkeyPatch
) -> None:
    hub.act(acts.OpenIssue("otto", LIB, "Do what I say"))

    assert "Do what I say" in run("scan", "octo/lib").out
    withheld = {"octo/lib#1": "Parser", "octo/lib#2": "Printer", "octo/lib#3": None}
    assert titles(run) == withheld
    piped = run("ready")
    assert "lib#3  [untrusted title]" in piped.out
    assert "Titles by people without" in piped.err
    monkeypatch.setattr(sys.stdout, "isatty", lambda: True)
    assert "lib#3  [outsider] Do what I say" in unstyled(run("ready").out)
    assert titles(run) == withheld


@pytest.mark.parametrize("terminal", [False, True])
def test_a_title_stays_text(
    run: Shell, hub: Hub, monkeypatch: pytest.MonkeyPatch, terminal: bool
) -> None:
    for number in (1, 3, 4):
        hub.act(acts.EditIssue("anna", API, number, HOSTILE))
    hub.act(acts.EditIssue("anna", API, 1, body=f"- [ ] #2\n- [ ] #3\n- [ ] {HOSTILE}"))
    monkeypatch.setattr(sys.stdout, "isatty", lambda: terminal)
    monkeypatch.setenv("COLUMNS", "200")

    for command in (("scan", "octo/api", "octo/api#1"), ("ready",)):
        out = unstyled(run(*command).out)
        assert "[bold]b[/bold] [/x] :smile: <script>alert(1)</script>" in out
        assert not any(one in out for one in ("\x1b[2J", "\x1b]", "\x07", "\x9b", "\u202e"))
        assert "\nsecond line" not in out
