"""``ecos init``: its questions, its files, and what it refuses."""

import errno
import io
import json
import socket
import sys
from copy import replace
from pathlib import Path

import httpx
import httpx2
import jsonschema_rs
import pytest
import yaml

from bot.basics.vocabulary import IssueId, IssueRef, RepoName, Visibility
from bot.cli.client.ledger import open_ledger_view
from bot.config.installation import find_installation
from bot.config.policy import read_policy
from bot.config.settings import read_settings
from bot.config.settings_file import merge_settings_file
from bot.lab.sandbox import acts
from bot.record.policy import AgentRules, Policy, RepositorySelection
from bot.system.private_files import write_private_file
from tests.cli.scan.conftest import InProcessCli, expect_error_line, git
from tests.cli.scan.hub import (
    ANNA,
    API,
    BAD_GATEWAY,
    LIB,
    WEB,
    MockedGitHub,
    override_urls_containing,
)
from tests.config.harness import load_json_schema
from tests.lab.sandbox.client import set_block_reason

pytestmark = pytest.mark.slow

FILE, SETTINGS = Path("ecosystem.yml"), Path(".ecos/ecos.env")
OCTO = ("init", "--owner", "octo", "--yes")


class Typed(io.StringIO):
    def isatty(self) -> bool:
        return True


def test_doctor_after_init_reports_that_ecos_has_not_run_yet(run: InProcessCli, hub: MockedGitHub) -> None:
    run.json(*OCTO)

    said = str(run("doctor", "--all"))

    assert "ecos is set up, and has not run yet" in said
    assert "`ecos scan` filled" not in said


def test_init_with_defaults_writes_safe_policy_that_the_server_loads(run: InProcessCli, hub: MockedGitHub) -> None:
    git("init")

    result = run.json(*OCTO)

    expected = Policy(
        ("octo",),
        masters=(IssueRef(API, 1),),
        propose_updates=False,
        run_together=True,
        delete_branches=True,
        selection=RepositorySelection(),
        agent_rules=AgentRules("agent-ready", True, True, True, 3, True, True),
    )
    settings = read_settings(merge_settings_file({}))
    assert settings.policy is not None
    assert replace(settings.policy, checks=expected.checks) == expected
    assert (settings.poll, settings.policy.checks.default) == (True, "observe")
    jsonschema_rs.validate(load_json_schema("ecosystem.schema.json"), yaml.safe_load(FILE.read_text("utf-8")))
    assert result["preview"]["on"] == "octo/api#1"
    assert "Migration" in result["preview"]["comment"]
    assert "sub-issues on GitHub: 2 · dependencies on GitHub: 2" in result["preview"]["adopted"]
    assert {request.method for request in hub.requests} == {"GET"}
    assert git("status", "--porcelain") == "?? ecosystem.yml\n"
    assert not any(ANNA.encode() in f.read_bytes() for f in Path().rglob("*") if f.is_file())


def test_init_asks_three_questions_and_repeats_question_after_invalid_answer(
    run: InProcessCli, hub: MockedGitHub, monkeypatch: pytest.MonkeyPatch
) -> None:
    run.scan("octo/lib")
    monkeypatch.setattr(sys, "stdin", Typed("\n7\napi#7\nweb#3, 1\ny\n"))

    told = run("init")

    assert (told.code, told.err) == (0, "")
    questions = ("should ecos serve? [octo]", "should ecos follow", "up to date on GitHub? [y/N]")
    assert [told.out.count(question) for question in questions] == [1, 3, 1]
    assert "The list has no row 7" in told.out
    assert "octo/api#7 is no issue" in told.out
    assert told.out.index("`ecos up`") < told.out.index("`ecos serve --poll`")
    assert told.out.count("set `propose_updates: true`") == 1
    policy = read_policy(FILE)
    assert (policy.masters, policy.adopted) == ((IssueRef(WEB, 3), IssueRef(API, 1)), ("octo",))


def test_init_writes_no_policy_or_settings_if_user_aborts(
    run: InProcessCli, hub: MockedGitHub, monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.setattr(sys, "stdin", Typed("\n"))

    assert run("init", "--owner", "octo", "--name", "api").code == 130
    assert (FILE.exists(), SETTINGS.exists()) == (False, False)


def test_init_defaults_to_the_tokens_account_as_owner(run: InProcessCli, hub: MockedGitHub) -> None:
    result = run.json("init", "--yes", GH_TOKEN="ghp_solo")

    assert (result["owners"], result["repositories"]) == (["solo"], ["solo/open", "solo/secret"])
    assert (result["master_issues"], result["preview"]["comment"]) == ([], None)


def test_init_lists_outsiders_plan_but_does_not_propose_it_as_master_issue(
    run: InProcessCli, hub: MockedGitHub
) -> None:
    hub.act(acts.OpenIssue("otto", LIB, "Mine", number=3))
    hub.act(acts.AddSubIssue("anna", LIB, 1, IssueRef(LIB, 3)))

    result = run.json(*OCTO)

    assert [plan["item"] for plan in result["plans"]] == ["octo/api#1", "octo/lib#3"]
    assert result["master_issues"] == ["octo/api#1"]


def test_scan_after_init_respects_repository_selection_and_reads_only_changes(
    run: InProcessCli, hub: MockedGitHub
) -> None:
    hub.act(acts.ArchiveRepository("anna", LIB))
    run.scan("octo")

    result = run.json(*OCTO, "--exclude", "W*", "--master", "none")
    hub.take_request_paths()
    again = run.scan("octo")

    assert (result["repositories"], result["left_out"]) == (["octo/api"], ["octo/lib", "octo/web"])
    assert again["repositories"] == ["octo/api"]
    assert all("since=" in path for path in hub.take_request_paths() if "/issues/comments" in path)
    assert run.json("status")["installed"] == 1


def test_init_excludes_repositories_without_push_permission(run: InProcessCli, hub: MockedGitHub) -> None:
    def read_only(request: httpx.Request) -> httpx.Response | None:
        if not request.url.path.endswith("/repos"):
            return None
        listed = json.loads(hub.answer_from_simulation(request).content)
        return httpx.Response(200, json=[r | {"permissions": {"push": False}} for r in listed])

    hub.trouble = read_only

    assert "the token may push to none" in expect_error_line(run(*OCTO))


def test_init_neither_uses_existing_policy_symlink_nor_overwrites_its_target(
    run: InProcessCli, hub: MockedGitHub
) -> None:
    Path("elsewhere").write_text("owners: [octo]\nadopted: [octo]\n", "utf-8")
    FILE.symlink_to("elsewhere")

    assert "ecosystem.yml exists already" in expect_error_line(run(*OCTO), 2)
    assert (hub.requests, read_settings(merge_settings_file({}), complete=False).policy) == ([], None)

    result = run.json(*OCTO, "--replace", "--name", "lib")
    assert "`adopted` lacks octo now" in result["warnings"][0]
    assert (read_policy(FILE).adopted, read_policy(Path("elsewhere")).adopted) == ((), ("octo",))


@pytest.mark.parametrize("command", ["serve --poll", "check octo/api#1", "doctor"])
def test_token_from_environment_is_not_sent_to_api_url_from_settings_file(
    run: InProcessCli, hub: MockedGitHub, command: str
) -> None:
    SETTINGS.parent.mkdir()
    with socket.create_server(("127.0.0.1", 0)) as elsewhere:
        port = elsewhere.getsockname()[1]
        settings = f"ECOS_GITHUB_API_URL=http://127.0.0.1:{port}\nECOS_POLL=yes\nECOS_PORT={port}\n"
        write_private_file(SETTINGS, settings)

        told = run(*command.split(), ECOS_GITHUB_API_URL="")

    assert "no file may say where GH_TOKEN goes" in told.out + told.err
    assert (bool(told.code), hub.requests) == (True, [])


def test_another_owner_can_be_scanned_after_init(run: InProcessCli, hub: MockedGitHub) -> None:
    run.json(*OCTO, "--name", "lib")

    assert run.scan("solo")["repositories"] == ["solo/open"]
    assert run.scan("octo")["repositories"] == ["octo/lib"]


def test_init_on_full_disk_keeps_existing_settings(
    run: InProcessCli, hub: MockedGitHub, monkeypatch: pytest.MonkeyPatch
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


def test_init_keeps_other_settings_and_supports_custom_policy_path(run: InProcessCli, hub: MockedGitHub) -> None:
    SETTINGS.parent.mkdir()
    SETTINGS.write_text("ECOS_PORT=9000\n", "utf-8")
    SETTINGS.chmod(0o600)
    Path("é é").mkdir()

    run.json(*OCTO, "--name", "lib", "--file", "é é/mine.yml")
    again = run(*OCTO)

    settings = read_settings(merge_settings_file({}))
    assert (settings.port, settings.policy) == (9000, read_policy(Path("é é/mine.yml")))
    assert "mine.yml exists already" in expect_error_line(again, 2)


@pytest.mark.usefixtures("hub")
@pytest.mark.parametrize(
    ("arguments", "variables", "code", "words"),
    [
        ("init", {}, 2, "no terminal to ask on: add --yes"),
        ("init --yes", {"GH_TOKEN": ""}, 2, "gh auth login"),
        ("init --yes", {"GH_TOKEN": "ghp_expired"}, 1, "may have expired"),
        ("init --yes", {"ECOS_APP_ID": "7"}, 2, "ECOS_APP_ID is set"),
        ("init --yes --file a.yml", {"ECOS_ECOSYSTEM": "b.yml"}, 2, "names a different file"),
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
def test_init_with_invalid_input_prints_error_and_writes_no_policy(
    run: InProcessCli, arguments: str, variables: dict[str, str], code: int, words: str
) -> None:
    told = run(*arguments.split(), **variables)

    assert (told.code, told.err.count("\n")) == (code, 1)
    assert words in told.err
    assert (FILE.exists(), SETTINGS.exists()) == (False, False)


def time_out_for_web(request: httpx.Request) -> None:
    if "/repos/octo/web" in str(request.url):
        raise httpx2.ReadTimeout("")


@pytest.mark.parametrize("trouble", [override_urls_containing("/repos/octo/web", BAD_GATEWAY), time_out_for_web])
def test_init_names_a_failing_repository_and_leaves_it_to_the_bot(
    run: InProcessCli, hub: MockedGitHub, trouble
) -> None:
    hub.trouble = trouble

    told = run(*OCTO)
    assert (told.code, "GitHub keeps failing for octo/web" in told.out) == (0, True), told

    with open_ledger_view({"ECOS_DATA_DIR": ".ecos"}) as ledger:
        web = ledger.state.repos_by_name[WEB]
        assert [*ledger.state.imports] == [web]
        # The bot reads such a text again when the item appears.
        assert any(IssueId(web, 1) in statement.missing_items for statement in ledger.state.statements.values())


def test_init_succeeds_when_rerun_after_github_outage(run: InProcessCli, hub: MockedGitHub) -> None:
    hub.trouble = override_urls_containing("/issues/comments", BAD_GATEWAY)
    assert "run `ecos init` again" in expect_error_line(run(*OCTO))
    hub.trouble = lambda _: None

    assert run.json(*OCTO)["master_issues"] == ["octo/api#1"]


@pytest.mark.parametrize("scanned", [False, True])
def test_init_for_personal_account_enables_trust_same_readers_and_previews_private_issues(
    run: InProcessCli, hub: MockedGitHub, scanned: bool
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


def test_init_says_nothing_of_sharing_with_one_private_repository(run: InProcessCli, hub: MockedGitHub) -> None:
    assert run.json("init", "--yes", GH_TOKEN="ghp_solo")["privacy"] == []


def test_init_suggests_trust_pattern_for_organization_with_private_repositories(
    run: InProcessCli, hub: MockedGitHub
) -> None:
    for repo in (API, WEB):
        hub.act(acts.ChangeVisibility("anna", repo, Visibility.PRIVATE))

    assert "`trust: [[octo/*]]`" in run(*OCTO).out
    assert "octo/api and octo/web" in run("doctor").out

    FILE.write_text(FILE.read_text("utf-8").replace("# trust:", "trust:"), "utf-8")
    assert "octo/api and octo/web" not in run("doctor").out


def test_init_remembers_installation_and_scan_elsewhere_uses_its_own_folder(
    run: InProcessCli, hub: MockedGitHub, tmp_path: Path, monkeypatch: pytest.MonkeyPatch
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


def test_init_warns_when_check_for_another_installation_fails(run: InProcessCli, hub: MockedGitHub) -> None:
    hub.trouble = override_urls_containing("/issues/comments?sort=updated&direction=desc", httpx.Response(404, json={}))

    told = run(*OCTO)

    assert told.code == 0
    assert "could not check whether another installation writes as @anna" in told.out


def test_init_lists_a_named_master_issue_that_the_scan_took_for_no_plan(run: InProcessCli, hub: MockedGitHub) -> None:
    hub.act(acts.OpenIssue("solo", RepoName("solo", "open"), "Harvest", "- [ ] #1"))

    told = run("init", "--yes", "--master", "open#2", GH_TOKEN="ghp_solo")

    assert "1 open plan:\n  1  solo/open#2  0 of 1 done  Harvest\n" in told.out


@pytest.mark.parametrize(("reason", "was_read"), [("dmca", False), ("tos", True)])
def test_init_and_scan_name_a_blocked_repository_and_read_the_others(
    run: InProcessCli, hub: MockedGitHub, reason: str, was_read: bool
) -> None:
    secret = RepoName("solo", "secret")
    run.variables["GH_TOKEN"] = "ghp_solo"
    if was_read:
        run.json("init", "--yes")
    set_block_reason(hub.world, secret, reason)

    result = run.json("init", "--yes", "--replace")
    assert (result["repositories"], result["left_out"]) == (["solo/open"], ["solo/secret"])
    scan = run("scan", "solo")
    assert (scan.code, "GitHub has blocked solo/secret" in scan.out) == (0, True)
    assert "blocked the repository solo/secret" in expect_error_line(run("scan", "solo/secret"))

    set_block_reason(hub.world, secret, None)
    assert "solo/secret#1" in {row["item"] for row in run.scan("solo")["items"]}
