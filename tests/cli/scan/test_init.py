"""``ecos init``: its questions, its files, and what it refuses."""

import errno
import io
import json
import socket
import sys
from dataclasses import replace
from pathlib import Path

import httpx
import jsonschema_rs
import pytest
import yaml

from bot.config.installation import find_installation
from bot.config.policy import read_policy
from bot.config.saved import merge_settings_file
from bot.config.settings import read_settings
from bot.lab.sandbox import acts
from bot.record.policy import AgentRules, Policy, RepositorySelection
from bot.system.private_files import write_private_file
from bot.vocabulary import IssueRef, RepoName, Visibility
from tests.cli.scan.conftest import Shell, complaint, git
from tests.cli.scan.hub import ANNA, API, BAD_GATEWAY, LIB, WEB, Hub, at
from tests.config.test_schema import schema

FILE, SETTINGS = Path("ecosystem.yml"), Path(".ecos/ecos.env")
OCTO = ("init", "--owner", "octo", "--yes")


class Typed(io.StringIO):
    def isatty(self) -> bool:
        return True


def test_doctor_says_how_to_start_what_was_set_up(run: Shell, hub: Hub) -> None:
    run.json(*OCTO)

    said = str(run("doctor", "--all"))

    assert "ecos is set up, and has not run yet" in said
    assert "`ecos scan` filled" not in said


def test_the_proposals_make_a_safe_policy_that_the_server_finds(run: Shell, hub: Hub) -> None:
    git("init")

    result = run.json(*OCTO)

    expected = Policy(
        ("octo",),
        masters=(IssueRef(API, 1),),
        propose_updates=False,
        selection=RepositorySelection(),
        agent_rules=AgentRules("agent-ready", True, True, True, 3, True, True),
    )
    settings = read_settings(merge_settings_file({}))
    assert settings.policy is not None
    assert replace(settings.policy, checks=expected.checks) == expected
    assert (settings.poll, settings.policy.checks.default) == (True, "observe")
    jsonschema_rs.validate(schema("ecosystem.schema.json"), yaml.safe_load(FILE.read_text("utf-8")))
    assert result["preview"]["on"] == "octo/api#1"
    assert "Migration" in result["preview"]["comment"]
    assert "sub-issues on GitHub: 2 · dependencies on GitHub: 2" in result["preview"]["adopted"]
    assert {request.method for request in hub.requests} == {"GET"}
    assert git("status", "--porcelain") == "?? ecosystem.yml\n"
    assert not any(ANNA.encode() in f.read_bytes() for f in Path().rglob("*") if f.is_file())


def test_it_asks_three_questions_and_again_after_a_mistake(
    run: Shell, hub: Hub, monkeypatch: pytest.MonkeyPatch
) -> None:
    run.scan("octo/lib")
    monkeypatch.setattr(sys, "stdin", Typed("\n7\napi#7\nweb#3, 1\ny\n"))

    told = run("init")

    assert (told.code, told.err) == (0, "")
    questions = ("should ecos serve? [octo]", "should get a roll-up", "Adopt ecos now? [y/N]")
    assert [told.out.count(question) for question in questions] == [1, 3, 1]
    assert "The list has no row 7" in told.out
    assert "octo/api#7 is no issue" in told.out
    assert "`ecos serve --poll`" in told.out
    policy = read_policy(FILE)
    assert (policy.masters, policy.adopted) == ((IssueRef(WEB, 3), IssueRef(API, 1)), ("octo",))


def test_nothing_is_written_if_the_user_stops(
    run: Shell, hub: Hub, monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.setattr(sys, "stdin", Typed("\n"))

    assert run("init", "--owner", "octo", "--name", "api").code == 130
    assert (FILE.exists(), SETTINGS.exists()) == (False, False)


def test_the_owner_of_the_token_is_proposed(run: Shell, hub: Hub) -> None:
    result = run.json("init", "--yes", GH_TOKEN="ghp_solo")

    assert (result["owners"], result["repositories"]) == (["solo"], ["solo/open", "solo/secret"])
    assert (result["master_issues"], result["preview"]["comment"]) == ([], None)


def test_an_outsiders_plan_is_listed_but_not_proposed(run: Shell, hub: Hub) -> None:
    hub.act(acts.OpenIssue("otto", LIB, "Mine", number=3))
    hub.act(acts.AddSubIssue("anna", LIB, 1, IssueRef(LIB, 3)))

    result = run.json(*OCTO)

    assert [plan["item"] for plan in result["plans"]] == ["octo/api#1", "octo/lib#3"]
    assert result["master_issues"] == ["octo/api#1"]


def test_a_later_scan_follows_the_selection_and_reads_only_changes(run: Shell, hub: Hub) -> None:
    hub.act(acts.ArchiveRepository("anna", LIB))
    run.scan("octo")

    result = run.json(*OCTO, "--exclude", "W*", "--master", "none")
    hub.take()
    again = run.scan("octo")

    assert (result["repositories"], result["left_out"]) == (["octo/api"], ["octo/lib", "octo/web"])
    assert again["repositories"] == ["octo/api"]
    assert all("since=" in path for path in hub.take() if "/issues/comments" in path)
    assert run.json("status")["installed"] == 1


def test_repositories_without_the_right_to_push_are_left_out(run: Shell, hub: Hub) -> None:
    def read_only(request: httpx.Request) -> httpx.Response | None:
        if not request.url.path.endswith("/repos"):
            return None
        listed = json.loads(hub.usual(request).content)
        return httpx.Response(200, json=[r | {"permissions": {"push": False}} for r in listed])

    hub.trouble = read_only

    assert "the token may push to none" in complaint(run(*OCTO))


def test_a_file_of_a_checkout_is_neither_used_nor_replaced(run: Shell, hub: Hub) -> None:
    Path("elsewhere").write_text("owners: [octo]\nadopted: [octo]\n", "utf-8")
    FILE.symlink_to("elsewhere")

    assert "ecosystem.yml exists already" in complaint(run(*OCTO), 2)
    assert (hub.requests, read_settings(merge_settings_file({}), complete=False).policy) == (
        [],
        None,
    )

    result = run.json(*OCTO, "--replace", "--name", "lib")
    assert "`adopted` lacks octo now" in result["warnings"][0]
    assert (read_policy(FILE).adopted, read_policy(Path("elsewhere")).adopted) == ((), ("octo",))


@pytest.mark.parametrize("command", ["serve --poll", "check octo/api#1", "doctor"])
def test_the_settings_file_cannot_say_where_a_token_of_the_environment_goes(
    run: Shell, hub: Hub, command: str
) -> None:
    SETTINGS.parent.mkdir()
    with socket.create_server(("127.0.0.1", 0)) as elsewhere:
        port = elsewhere.getsockname()[1]
        settings = f"ECOS_GITHUB_API_URL=http://127.0.0.1:{port}\nECOS_POLL=yes\nECOS_PORT={port}\n"
        write_private_file(SETTINGS, settings)

        told = run(*command.split(), ECOS_GITHUB_API_URL="")

    assert "no file may say where GH_TOKEN goes" in told.out + told.err
    assert (bool(told.code), hub.requests) == (True, [])


def test_another_owner_can_be_scanned_afterwards(run: Shell, hub: Hub) -> None:
    run.json(*OCTO, "--name", "lib")

    assert run.scan("solo")["repositories"] == ["solo/open"]
    assert run.scan("octo")["repositories"] == ["octo/lib"]


def test_a_full_disk_loses_no_setting(
    run: Shell, hub: Hub, monkeypatch: pytest.MonkeyPatch
) -> None:
    def full(path: Path, _: str) -> None:
        write_private_file(path, "")
        raise OSError(errno.ENOSPC, "No space left on device")

    SETTINGS.parent.mkdir()
    write_private_file(SETTINGS, "ECOS_PORT=9000\n")
    monkeypatch.setattr("bot.cli.init.files.write_private_file", full)

    assert "No space left" in run(*OCTO, "--name", "lib").err
    assert SETTINGS.read_text("utf-8") == "ECOS_PORT=9000\n"
    assert [*Path().rglob("*.new"), *Path().glob("*.yml")] == []


def test_other_settings_stay_and_the_file_may_be_elsewhere(run: Shell, hub: Hub) -> None:
    SETTINGS.parent.mkdir()
    SETTINGS.write_text("ECOS_PORT=9000\n", "utf-8")
    SETTINGS.chmod(0o600)
    Path("é é").mkdir()

    run.json(*OCTO, "--name", "lib", "--file", "é é/mine.yml")
    again = run(*OCTO)

    settings = read_settings(merge_settings_file({}))
    assert (settings.port, settings.policy) == (9000, read_policy(Path("é é/mine.yml")))
    assert "mine.yml exists already" in complaint(again, 2)


@pytest.mark.usefixtures("hub")
@pytest.mark.parametrize(
    ("arguments", "variables", "code", "words"),
    [
        ("init", {}, 2, "no terminal to ask on: add --yes"),
        ("init --yes", {"GH_TOKEN": ""}, 2, "gh auth login"),
        ("init --yes", {"GH_TOKEN": "ghp_expired"}, 1, "may have expired"),
        ("init --yes", {"ECOS_APP_ID": "7"}, 2, "ECOS_APP_ID is set"),
        ("init --yes --file a.yml", {"ECOS_ECOSYSTEM": "b.yml"}, 2, "names another file"),
        ("init --yes --file .", {}, 2, "is a folder"),
        ("init --yes --file no/such.yml", {}, 2, "cannot be written"),
        ("init --yes --owner octo/api", {}, 2, "--name selects repositories"),
        ("init --yes --owner nobody", {}, 1, "shows no account nobody"),
        ("init --yes --name ^api", {}, 2, "is no pattern"),
        ("init --yes --owner octo --topic none", {}, 1, "No repository of octo is selected"),
        ("init --yes --owner octo --name lib --master lib#9", {}, 1, "is no issue"),
        ("init --yes --owner octo --name api --master lib#1", {}, 1, "not among the selected"),
    ],
)
def test_a_mistake_is_told_and_no_policy_is_written(
    run: Shell, arguments: str, variables: dict[str, str], code: int, words: str
) -> None:
    told = run(*arguments.split(), **variables)

    assert (told.code, told.err.count("\n")) == (code, 1)
    assert words in told.err
    assert (FILE.exists(), SETTINGS.exists()) == (False, False)


def test_it_goes_on_after_an_outage(run: Shell, hub: Hub) -> None:
    hub.trouble = at("/issues/comments", BAD_GATEWAY)
    assert "run `ecos init` again" in complaint(run(*OCTO))
    hub.trouble = lambda _: None

    assert run.json(*OCTO)["master_issues"] == ["octo/api#1"]


@pytest.mark.parametrize("scanned", [False, True])
def test_personal_account_gets_the_key_and_a_preview_across_private_repositories(
    run: Shell, hub: Hub, scanned: bool
) -> None:
    home = RepoName("solo", "open")
    hub.act(acts.ChangeVisibility("solo", home, Visibility.PRIVATE))
    hub.act(acts.OpenIssue("solo", home, "Plan", "- [ ] secret#1"))
    if scanned:
        run.scan("solo", GH_TOKEN="ghp_solo")

    result = run.json("init", "--yes", "--master", "open#2", GH_TOKEN="ghp_solo")

    assert read_policy(FILE).trust_same_readers
    assert "Private" in result["preview"]["comment"]
    (notice,) = result["privacy"]
    assert "history of edits" in notice


def test_organization_with_private_repositories_is_shown_the_pattern(run: Shell, hub: Hub) -> None:
    for repo in (API, WEB):
        hub.act(acts.ChangeVisibility("anna", repo, Visibility.PRIVATE))

    assert "`trust: [[octo/*]]`" in run(*OCTO).out
    assert "octo/api and octo/web" in run("doctor").out

    FILE.write_text(FILE.read_text("utf-8").replace("# trust:", "trust:"), "utf-8")
    assert "octo/api and octo/web" not in run("doctor").out


def test_init_is_remembered_and_a_scan_keeps_apart_from_it(
    run: Shell, hub: Hub, tmp_path: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    user = {"XDG_STATE_HOME": str(tmp_path / "state")}
    installation = Path(".ecos").resolve()
    run.json(*OCTO, **user)
    Path("other").mkdir()
    monkeypatch.chdir("other")

    scan = run("scan", "octo/lib", **user)

    assert scan.code == 0
    assert f"not your bot in {installation}" in scan.err
    assert Path(".ecos/ledger.sqlite").exists()
    assert find_installation(user) == installation


def test_it_says_if_it_could_not_look_for_another_installation(run: Shell, hub: Hub) -> None:
    hub.trouble = at("/issues/comments?sort=updated&direction=desc", httpx.Response(404, json={}))

    told = run(*OCTO)

    assert told.code == 0
    assert "could not check whether another installation writes as @anna" in told.out
