"""``ecos setup``: how it interprets its options, and its warnings and error messages."""

import io
import socket
from collections.abc import Callable, Mapping
from copy import replace
from pathlib import Path

import httpx2
import pytest

from bot.basics.errors import Misconfigured, Outage
from bot.cli.main import main
from bot.cli.new_app import files
from bot.cli.new_app.account import AccountKind, fetch_account_kind
from bot.cli.new_app.exchange import RegisteredApp
from bot.cli.new_app.first_policy import needs_first_policy, write_first_policy
from bot.cli.new_app.manifest import NewApp, derive_api_url, derive_webhook_url, explain_why_public
from bot.cli.new_app.setup import choose_merging, choose_updates, list_start_steps
from bot.cli.new_app.site import CALLBACK_PATH, SetupSite
from bot.config.settings import read_settings
from bot.config.settings_file import read_settings_file
from bot.crews.install_check import IMAGE_MARKER
from bot.lab.sandbox.faults import ErrorStatus, FaultSchedule, Rule
from tests.cli.living import open_live_sandbox

URL = ("--url", "https://ecos.example")
MADE = RegisteredApp(7, "ecos-geri", "geri", "https://github.com/apps/ecos-geri", "a key\n", "a secret")


def new(api: str = "http://127.0.0.1:1/api", org: str = "") -> NewApp:
    return NewApp(api, "http://127.0.0.1:1", "https://ecos.example/webhooks", org, "mine", False)


@pytest.mark.parametrize(
    ("written", "api"),
    [
        ("https://github.com", "https://api.github.com"),
        ("https://api.github.com/", "https://api.github.com"),
        ("https://geri.ghe.com", "https://api.geri.ghe.com"),
        ("https://api.geri.ghe.com", "https://api.geri.ghe.com"),
        ("https://git.example.org/", "https://git.example.org/api/v3"),
        ("https://git.example.org/api/v3/", "https://git.example.org/api/v3"),
    ],
)
def test_api_url_is_derived_from_github_web_or_api_url(written: str, api: str) -> None:
    assert derive_api_url(written) == api


@pytest.mark.parametrize("server", ["https://git.example.org", "https://github.com"])
def test_organization_page_url_is_rejected_as_github_server_url(server: str) -> None:
    with pytest.raises(Misconfigured, match=f"address of the server, {server}, .* with --org"):
        derive_api_url(f"{server}/orgs/acme")


def test_webhook_url_gets_webhooks_path_and_localhost_is_rejected() -> None:
    pages = "https://github.com"

    assert derive_webhook_url("https://ecos.example/", pages) == "https://ecos.example/webhooks"
    assert derive_webhook_url("https://a.example/b/webhooks", pages) == "https://a.example/b/webhooks"
    with pytest.raises(Misconfigured, match=r"github\.com cannot reach"):
        derive_webhook_url("http://localhost:8000", pages)


def test_app_must_be_public_to_serve_accounts_other_than_its_owner() -> None:
    assert explain_why_public(["Geri"], "geri") == ""
    assert explain_why_public(["geri", "Geri"], "") == ""
    assert explain_why_public([], "acme") == ""
    assert explain_why_public(["geri"], "acme") == "it belongs to acme, and ecos serves geri"
    assert explain_why_public(["geri", "acme"], "acme") == "ecos serves several accounts (geri, acme)"


def test_setup_suggests_org_option_before_registering_private_personal_app() -> None:
    """Without it the App is private and a person's, and an organization cannot install it."""
    assert "start it again with --org Geri" in replace(new(), owners=("Geri",)).ownership_warning
    assert "start it again with --org NAME" in new().ownership_warning
    assert new(org="Geri").ownership_warning == replace(new(), public=True).ownership_warning == ""


def test_advice_about_org_option_depends_on_account_type() -> None:
    meant = replace(new(), owners=("Geri",))

    assert "Since Geri is an organization" in replace(meant, kind=AccountKind.ORGANIZATION).ownership_warning
    assert replace(meant, kind=AccountKind.PERSON).ownership_warning.endswith("sign in as Geri")
    assert "check the name after --org" in replace(new(org="Gery"), kind=AccountKind.HIDDEN).ownership_warning


@pytest.mark.anyio
async def test_account_type_is_looked_up_on_github_and_unknown_on_failure(tmp_path: Path) -> None:
    async with open_live_sandbox(tmp_path) as life:
        api = life.box.api_url
        kinds = [await fetch_account_kind(api, login) for login in ("Anna", "gerivdb", "no/body")]
        life.world.faults = FaultSchedule(rules=(Rule(ErrorStatus(502), "GET"),))
        failing = await fetch_account_kind(api, "anna")

    assert kinds == [AccountKind.PERSON, AccountKind.ORGANIZATION, AccountKind.HIDDEN]
    assert failing is await fetch_account_kind(api, "anna") is AccountKind.UNKNOWN


def test_setup_explains_who_can_sign_in_to_dashboard_with_private_app() -> None:
    assert "only you can sign in to the dashboard" in new().privacy_note
    assert "only members of Geri can sign in" in new(org="Geri").privacy_note
    assert replace(new(), public=True).privacy_note == ""


def test_setup_warns_when_private_app_was_registered_under_wrong_owner() -> None:
    """Somebody forgot ``--org``."""
    meant = replace(new(), owners=("Geri",))

    assert meant.advise_making_public("geri", "mine") == ""
    assert replace(meant, public=True).advise_making_public("anna", "mine") == ""
    assert meant.advise_making_public("anna", "mine") == (
        "The App belongs to anna, and ecos should serve Geri: "
        "make it public on http://127.0.0.1:1/settings/apps/mine/advanced"
    )


def test_app_registration_url_uses_organization_settings_when_org_is_given() -> None:
    assert new().build_form_url("s") == "http://127.0.0.1:1/settings/apps/new?state=s"
    assert "/organizations/a%2Fb/settings/apps/new?" in new(org="a/b").build_form_url("s")


def test_setup_overwrites_existing_app_files_only_with_replace_option(
    tmp_path: Path, capsys: pytest.CaptureFixture[str]
) -> None:
    files.write_app_files(tmp_path, MADE, {}, replace=False)
    later = RegisteredApp(8, "b", "b", "", "another key", "another secret")
    given = {"ECOS_DATA_DIR": str(tmp_path)}

    assert main(["setup", *URL], given) == 2
    assert "app.pem and " in (told := capsys.readouterr().err)
    assert "--replace" in told
    with pytest.raises(FileExistsError):
        files.write_app_files(tmp_path, later, {}, replace=False)
    assert (tmp_path / "app.pem").read_text() == "a key\n"

    with (tmp_path / "ecos.env").open("a") as file:
        file.write("ECOS_PORT=9000\n")
    files.write_app_files(tmp_path, later, {}, replace=True)
    kept = read_settings_file(tmp_path)
    assert (kept["ECOS_APP_ID"], kept["ECOS_PORT"]) == ("8", "9000")
    assert (tmp_path / "app.pem").read_text() == "another key"
    assert len(list(tmp_path.iterdir())) == 2


def test_setup_reports_busy_port_invalid_options_and_unusable_data_folder(
    tmp_path: Path, capsys: pytest.CaptureFixture[str]
) -> None:
    def told(*options: str, **given: str) -> str:
        assert main(["setup", *options], {"ECOS_DATA_DIR": str(tmp_path), **given}) == 2
        return capsys.readouterr().err

    with socket.create_server(("127.0.0.1", 0)) as taken:
        port = taken.getsockname()[1]
        assert f"port {port} (Address already in use)" in told(*URL, "--port", str(port))
    assert "--url is ''" in told("--url", "")
    assert "--url is 'ecos.example'" in told("--url", "ecos.example")
    assert "--name has 35 characters: GitHub takes 34" in told(*URL, "--name", "a" * 35)
    assert "--github is 'here'" in told(*URL, "--github", "here")
    assert "ECOS_DATA_DIR" in told(*URL, ECOS_DATA_DIR="/proc/x")


@pytest.mark.parametrize(
    ("option", "is_terminal", "typed", "contents"),
    [
        (None, False, "y\n", "read"),
        (None, True, "\n", "read"),
        (None, True, "y\n", "write"),
        (False, True, "y\n", "read"),
        (True, False, "", "write"),
    ],
)
def test_app_may_write_code_only_if_a_person_chooses_merging(
    monkeypatch: pytest.MonkeyPatch, *, option: bool | None, is_terminal: bool, typed: str, contents: str
) -> None:
    monkeypatch.setattr("sys.stdin", io.StringIO(typed))
    monkeypatch.setattr("sys.stdin.isatty", lambda: is_terminal)

    manifest = replace(new(), may_merge=choose_merging(option)).build_manifest("")

    assert manifest["default_permissions"]["contents"] == contents


@pytest.mark.parametrize(("org", "may_merge"), [("", True), ("geri", False)])
def test_first_policy_has_the_label_rule_joint_runs_and_the_choice_of_merging(
    tmp_path: Path, org: str, may_merge: bool
) -> None:
    write_first_policy(tmp_path, "geri", replace(new(org=org), may_merge=may_merge), propose_updates=False)

    policy = read_settings(read_settings_file(tmp_path), complete=False).policy
    assert policy is not None
    assert (policy.owners, policy.agent_rules.label, policy.run_together) == (("geri",), "agent-ready", True)
    assert (policy.merge, policy.trust_same_readers) == (may_merge, not org)


@pytest.mark.parametrize(
    ("option", "is_terminal", "typed", "is_on"),
    [
        (None, False, "y\n", False),
        (None, True, "\n", False),
        (None, True, "y\n", True),
        (False, True, "y\n", False),
        (True, False, "", True),
    ],
)
def test_first_policy_proposes_updates_only_if_a_person_chooses_that(
    tmp_path: Path, monkeypatch: pytest.MonkeyPatch, *, option: bool | None, is_terminal: bool, typed: str, is_on: bool
) -> None:
    monkeypatch.setattr("sys.stdin", io.StringIO(typed))
    monkeypatch.setattr("sys.stdin.isatty", lambda: is_terminal)

    write_first_policy(tmp_path, "geri", new(), propose_updates=choose_updates(option))

    policy = read_settings(read_settings_file(tmp_path), complete=False).policy
    assert policy is not None
    assert policy.propose_updates is is_on


def test_set_up_in_a_container_says_to_start_a_container_and_not_a_second_program_in_it(
    tmp_path: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    exported = {"ECOS_DATA_DIR": str(tmp_path)}
    settings = read_settings(exported, complete=False)
    monkeypatch.setattr("sys.prefix", str(tmp_path))
    assert list_start_steps(new(), settings, exported)[0].endswith(" serve")

    (tmp_path / IMAGE_MARKER).touch()
    start, check = list_start_steps(new(), settings, exported)

    assert "docker compose up --detach" in start
    assert check.endswith("docker compose exec ecos ecos doctor")


@pytest.mark.parametrize(
    ("hook", "needs_proxy"),
    [("https://ecos.example/webhooks", True), ("http://127.0.0.1:8000/webhooks", False), ("", False)],
)
def test_set_up_asks_for_a_proxy_unless_webhooks_come_from_this_machine_or_not_at_all(
    tmp_path: Path, hook: str, needs_proxy: bool
) -> None:
    exported = {"ECOS_DATA_DIR": str(tmp_path)}

    _, check = list_start_steps(replace(new(), hook=hook), read_settings(exported, complete=False), exported)

    assert check.startswith("Let your HTTPS proxy" if needs_proxy else "Check all")


@pytest.mark.parametrize("existing", ["data/ledger.sqlite", "data/ecosystem.yml", "ecosystem.yml", "named.yml"])
def test_no_first_policy_is_written_where_the_user_may_have_one(
    tmp_path: Path, monkeypatch: pytest.MonkeyPatch, existing: str
) -> None:
    monkeypatch.chdir(tmp_path)
    Path("data").mkdir()
    variables = {"ECOS_DATA_DIR": "data"}
    assert needs_first_policy(read_settings(variables, complete=False))

    Path(existing).write_text("owners: [geri]")
    if existing == "named.yml":
        variables["ECOS_ECOSYSTEM"] = existing

    assert not needs_first_policy(read_settings(variables, complete=False))


Ask = Callable[[Mapping[str, str]], httpx2.Response]


@pytest.mark.anyio
async def test_setup_callback_state_is_single_use_and_failed_steps_can_be_retried(tmp_path: Path) -> None:
    """GitHub is not there at first; then the disk is full; the page offers to try again each time."""
    stored: list[RegisteredApp] = []
    told: list[str] = []

    def keep(made: RegisteredApp) -> None:
        if not stored:
            stored.append(made)
            raise Outage("the disk is full")
        stored.append(made)

    site = SetupSite(new(), "http://127.0.0.1:1", tmp_path, keep, told.append)
    first = site.state
    wire = httpx2.ASGITransport(site.build_asgi_app())
    async with httpx2.AsyncClient(transport=wire, base_url="http://127.0.0.1:1") as browser:

        async def back(state: str) -> httpx2.Response:
            return await browser.get(CALLBACK_PATH, params={"code": "<b>", "state": state})

        assert (await back("a stranger's")).status_code == 400
        assert (await back("")).status_code == 400
        away = await back(first)
        assert away.status_code == 502
        assert "127.0.0.1 cannot be reached" in away.text
        assert f"code=%3Cb%3E&amp;state={site.state}" in away.text
        assert (await back(first)).status_code == 400

        site.received_app = MADE
        assert "the disk is full" in (await back(site.state)).text
        assert MADE.install_url in (await back(site.state)).text
    assert stored == [MADE, MADE]
    assert site.stored_app.result() == MADE
    assert "a key" not in " ".join(told)
