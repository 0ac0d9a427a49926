"""``ecos setup``: makes the GitHub App in the browser, and writes its key and the settings into the data folder."""

import asyncio
import os
import re
import socket
import sys
import webbrowser
from collections.abc import Iterator, Mapping
from contextlib import suppress
from copy import replace
from dataclasses import dataclass
from functools import partial
from pathlib import Path
from threading import Thread
from typing import Any
from urllib.parse import parse_qs, urlsplit

import click

from bot.api.server import HttpServer, get_socket_url
from bot.basics.errors import Misconfigured, Outage, UserMistake
from bot.cli.new_app import files, first_policy
from bot.cli.new_app.account import AccountKind, fetch_account_kind
from bot.cli.new_app.exchange import RegisteredApp
from bot.cli.new_app.manifest import (
    MAX_APP_NAME_LENGTH,
    NewApp,
    derive_api_url,
    derive_webhook_url,
    explain_why_public,
)
from bot.cli.new_app.site import SetupSite
from bot.cli.output.formatting import print_safe_text, show_result
from bot.cli.terminal import Terminal, json_option
from bot.config import dashboard
from bot.config.folder import get_app_key_path, get_settings_path
from bot.config.settings import Settings, read_settings
from bot.config.settings_file import read_settings_file
from bot.config.variables import PRIVATE_KEY_PATH_VARIABLE, PRIVATE_KEY_VARIABLE, get_data_dir
from bot.crews.install_check import is_container_image
from bot.system.terminal import WINDOWS, format_command_line, format_unset_variables, has_terminal

DEFAULT_PORT = 8027
OAUTH_CLIENT_VARIABLES = (dashboard.CLIENT_ID_VARIABLE, dashboard.CLIENT_SECRET_VARIABLE)
POLL_VARIABLE = "ECOS_POLL"
APP_VARIABLES = (
    "ECOS_APP_ID",
    PRIVATE_KEY_VARIABLE,
    PRIVATE_KEY_PATH_VARIABLE,
    "ECOS_WEBHOOK_SECRET",
    "ECOS_GITHUB_API_URL",
    POLL_VARIABLE,
    *OAUTH_CLIENT_VARIABLES,
)
"""The variables that belong to one App. If the environment sets one, it overrides the new settings file."""
_RULESET_ADVICE = (
    "To hold back pull requests, set `checks: gate` in ecosystem.yml, and require ecos's check "
    "in a ruleset (docs/github-app.md). "
    "On GitHub's free plan, private repositories cannot require checks"
)
_MERGE_QUESTION = (
    "ecos can merge pull requests when a person comments `/ecos merge`, and run failed workflows again.\n"
    "For that, the App needs write access to your code, workflows and Actions. Whoever has its key can use that too.\n"
    "Give the App these permissions?"
)
_UPDATES_QUESTION = (
    "When a master issue changes, ecos can propose an update in the master issues that are linked with it.\n"
    "If you set a model, ecos then sends it their texts by itself, which can cost money.\n"
    "Propose such updates?"
)
_MANIFEST_CODE = re.compile(r"[\w-]{8,100}")


@dataclass(frozen=True, slots=True)
class Options:
    """The command-line options of ``ecos setup``."""

    url: str | None
    org: str
    name: str
    github: str | None
    public: bool
    port: int
    replace: bool
    dashboard: str | None = None
    merge: bool | None = None
    propose_updates: bool | None = None


@click.command("setup")
@click.option(
    "--url",
    help="The public address of ecos for webhooks, such as https://ecos.example.org. Without it, "
    "ecos asks GitHub for changes.",
)
@click.option("--dashboard", metavar="URL", help="Turn on the dashboard, for browsers at this address.")
@click.option("--org", default="", metavar="NAME", help="Let this organization own the App, instead of your account.")
@click.option("--name", default="", help="The App's name. It must be unique on GitHub.")
@click.option("--github", metavar="URL", help="The address of your GitHub Enterprise server.")
@click.option("--public", is_flag=True, help="Let other accounts install the App, and sign in to the dashboard.")
@click.option(
    "--merge/--no-merge",
    default=None,
    help="Give the App the permissions for merging. By default ecos asks, and without a terminal it gives none.",
)
@click.option(
    "--propose-updates/--no-propose-updates",
    default=None,
    help="Propose an update when a linked master issue changes. By default ecos asks, and without a terminal "
    "it proposes none.",
)
@click.option("--port", type=click.IntRange(0, 65_535), default=DEFAULT_PORT, show_default=True,
              help="The port of the set-up page on this machine.")  # fmt: skip
@click.option("--replace", is_flag=True, help="Replace the key and the settings of an earlier App.")
@json_option()
@click.pass_obj
def setup_command(terminal: Terminal, /, **chosen: Any) -> None:
    """Make a GitHub App for ecos in the browser, and write its key and the settings.

    They go to the data folder (ECOS_DATA_DIR), where `ecos serve` finds them. Without --url the App's webhook is off,
    and ecos asks GitHub for changes, so it needs no public address. The settings of `ecos init` stay.

    A new installation also gets an ecosystem.yml there. One that exists is never changed.
    """
    options = Options(**chosen)
    environment = terminal.load_settings()
    if options.github:
        environment = {**environment, "ECOS_GITHUB_API_URL": derive_api_url(options.github)}
    settings = read_settings(environment, complete=False)
    existing_files = files.list_existing_app_files(settings.data_dir)
    if existing_files and not options.replace:
        raise Misconfigured(
            f"{' and '.join(map(str, existing_files))} exist{'s' if len(existing_files) == 1 else ''} already, "
            "and nothing was "
            "changed: name another folder in ECOS_DATA_DIR, or replace the App with --replace"
        )
    dashboard_url, dashboard_settings = _configure_dashboard(options, environment)
    new_app = replace(_describe_new_app(options, settings), dashboard=dashboard_url)
    new_app = replace(new_app, kind=_fetch_owner_kind(new_app), may_merge=choose_merging(options.merge))
    needs_policy = not existing_files and first_policy.needs_first_policy(settings)
    propose_updates = needs_policy and choose_updates(options.propose_updates)
    if (reason := explain_why_public(new_app.owners, options.org)) and not options.public:
        print_safe_text(
            f"The App will be public, since {reason}: a private one can be installed only on its owner's account. "
            "ecos ignores accounts that ecosystem.yml does not list.\n"
        )
    if not new_app.hook:
        print_safe_text("Without --url the App's webhook is off, and ecos asks GitHub for changes.\n")
    app = asyncio.run(_register_app(new_app, options, settings, environment, dashboard_settings))
    new_policy = None
    if needs_policy:
        try:
            new_policy = first_policy.write_first_policy(
                settings.data_dir, app.owner, new_app, propose_updates=propose_updates
            )
        except Misconfigured as error:  # The App exists now, so its next steps must still be shown.
            print_safe_text(f"{error}.", err=True)
    policy_steps = [*_list_policy_steps(new_app, settings, new_policy, propose_updates=options.propose_updates)]
    _show_next_steps(app, new_app, settings, terminal.environment, policy_steps)


def choose_merging(option: bool | None) -> bool:
    """Return whether a person wants the App to merge, by ``--merge`` or else by an answer."""
    if option is not None:
        return option
    return has_terminal() and click.confirm(_MERGE_QUESTION, err=True)


def choose_updates(option: bool | None) -> bool:
    """Return whether a person wants updates across master issues, by ``--propose-updates`` or else by an answer."""
    if option is not None:
        return option
    return has_terminal() and click.confirm(_UPDATES_QUESTION, err=True)


def _describe_new_app(options: Options, settings: Settings) -> NewApp:
    """Describe the App to register, from the options and the policy's owners. Raises Misconfigured."""
    owners = settings.policy.owners if settings.policy else ()
    if len(options.name) > MAX_APP_NAME_LENGTH:
        raise Misconfigured(f"--name has {len(options.name)} characters: GitHub takes {MAX_APP_NAME_LENGTH} at most")
    owner = options.org or next(iter(owners), "")
    return NewApp(
        api=settings.github_api_url,
        pages=settings.github_url,
        hook=derive_webhook_url(options.url, settings.github_url) if options.url is not None else "",
        org=options.org,
        name=options.name or f"ecos-{owner}"[:MAX_APP_NAME_LENGTH].rstrip("-"),
        public=options.public or bool(explain_why_public(owners, options.org)),
        owners=tuple(owners),
    )


def _fetch_owner_kind(new_app: NewApp) -> AccountKind:
    """Ask GitHub whether the App's future owner is a person or an organization.

    Raises Misconfigured if ``--org`` names a person, since GitHub would then show a page that says only 404.
    """
    login = new_app.org or next(iter(new_app.owners), "")
    kind = asyncio.run(fetch_account_kind(new_app.api, login)) if login else AccountKind.UNKNOWN
    if new_app.org and kind is AccountKind.PERSON:
        raise Misconfigured(
            f"--org: {new_app.org} is a personal account, not an organization: leave out --org, "
            f"and sign in on GitHub as {new_app.org}"
        )
    return kind


def _configure_dashboard(options: Options, environment: Mapping[str, str]) -> tuple[str, dict[str, str]]:
    """Return the dashboard's URL, to which GitHub redirects users after sign-in, and the settings that turn it on."""
    port = environment.get(dashboard.PORT_VARIABLE) or dashboard.SUGGESTED_DASHBOARD_PORT
    if not options.dashboard:
        url = environment.get(dashboard.URL_VARIABLE) or f"http://127.0.0.1:{port}"
        return dashboard.parse_public_url(dashboard.URL_VARIABLE, url), {}
    url = dashboard.parse_public_url("--dashboard", options.dashboard)
    direct_port = url.startswith("http:") and urlsplit(url).port
    return url, {dashboard.URL_VARIABLE: url, dashboard.PORT_VARIABLE: str(direct_port or port)}


async def _register_app(
    new_app: NewApp,
    options: Options,
    settings: Settings,
    environment: Mapping[str, str],
    extra_settings: Mapping[str, str],
) -> RegisteredApp:
    """Serve the local setup page until the App is registered and stored, and return the App."""
    extra_settings = {**_build_extra_settings(new_app, environment), **extra_settings}
    store_app = partial(_store_app, settings.data_dir, extra_settings, replace=options.replace)
    with _listen_on_loopback(options.port) as listener:
        site = SetupSite(new_app, get_socket_url(listener), settings.data_dir.absolute(), store_app, print_safe_text)
        server = HttpServer(site.build_asgi_app())
        server_task = asyncio.create_task(server.serve(sockets=[listener]))
        _open_setup_page(site, environment)
        loop = asyncio.get_running_loop()
        paste_tasks: set[asyncio.Task[None]] = set()
        is_reading_stdin = _watch_stdin(
            loop, lambda line: paste_tasks.add(loop.create_task(_handle_pasted_line(site, line)))
        )
        try:
            return await site.stored_app
        finally:
            if is_reading_stdin:
                loop.remove_reader(sys.stdin.fileno())
            files.get_redirect_file_path(settings.data_dir).unlink(missing_ok=True)
            server.should_exit = True
            await server_task


def _build_extra_settings(new_app: NewApp, environment: Mapping[str, str]) -> Mapping[str, str]:
    """Return the settings to save that do not come with the App: GitHub's API URL, the policy's path and polling.

    The path of a policy inside the data folder is relative, since that folder may move.
    """
    policy_text = environment.get("ECOS_ECOSYSTEM", "").strip()
    folder = get_data_dir(environment).absolute()
    policy = Path(policy_text).absolute()
    policy = policy.relative_to(folder) if policy.is_relative_to(folder) else policy
    policy_setting = {"ECOS_ECOSYSTEM": str(policy)} if policy_text else {}
    poll_setting: dict[str, str] = {}
    if not new_app.hook:
        poll_setting[POLL_VARIABLE] = "yes"
    elif environment.get(POLL_VARIABLE):
        poll_setting[POLL_VARIABLE] = "no"
    return {"ECOS_GITHUB_API_URL": new_app.api, **policy_setting, **poll_setting}


def _store_app(folder: Path, extra_settings: Mapping[str, str], app: RegisteredApp, *, replace: bool) -> None:
    """Write the App's key and settings. Raises Outage if that fails, so that the user can try again on the page."""
    try:
        files.write_app_files(folder, app, extra_settings, replace=replace)
    except (OSError, Misconfigured) as error:
        reason = f"{error.filename}: {error.strerror}" if isinstance(error, OSError) else error
        raise Outage(
            f"{app.name} is registered, but its key cannot be written ({reason}): "
            "fix this, and try again on the page while this command runs"
        ) from None


def _listen_on_loopback(port: int) -> socket.socket:
    try:
        return socket.create_server(("127.0.0.1", port))
    except OSError as error:
        # Python adds the address to the error's own words, and Windows has no others.
        reason = error.strerror if WINDOWS else os.strerror(error.errno or 0)
        raise Misconfigured(f"--port: cannot listen on port {port} ({reason}): name another one") from None


def _open_setup_page(site: SetupSite, environment: Mapping[str, str]) -> None:
    """Print the setup page's address and open it in a browser. Without a screen, explain how to reach it over SSH."""
    page = site.url + site.path
    port = urlsplit(site.url).port
    for note in filter(None, (site.new_app.ownership_warning, site.new_app.privacy_note)):
        print_safe_text(f"{note}.\n")
    print_safe_text(f"Open this page in your browser, and follow it to GitHub:\n\n    {page}\n")
    if _has_display(environment):
        with suppress(OSError):  # the address is shown above
            link = files.write_redirect_file(site.folder, page)
            # Some browsers return only when they are closed.
            Thread(target=webbrowser.open, args=(link,), daemon=True).start()
        return
    server = (environment.get("SSH_CONNECTION", "").split() or ["", "", socket.gethostname()])[2]
    user = environment.get("SUDO_USER") or environment.get("USER") or "USER"
    print_safe_text(
        "If your browser is on another machine, run this there first, and keep it open:\n\n"
        f"    ssh -L {port}:127.0.0.1:{port} {user}@{server}\n\n"
        f"If GitHub then leads to a page that does not open, paste its address here."
    )


def _has_display(environment: Mapping[str, str]) -> bool:
    """Return whether a graphical browser can be opened here.

    Without a display, Python may start a browser that takes over the terminal.
    """
    if environment.keys() & {"SSH_CONNECTION", "SUDO_USER"}:
        return False
    return bool(environment.get("DISPLAY") or environment.get("WAYLAND_DISPLAY")) or (
        sys.platform in ("darwin", "win32") and has_terminal()
    )


def _watch_stdin(loop: asyncio.AbstractEventLoop, on_line: Any) -> bool:
    """Have ``loop`` call ``on_line`` with each line that the user types, and return whether that is possible.

    The loop cannot wait for standard input if that is a file, or on Windows.
    """

    def read_available_lines() -> None:
        text = os.read(sys.stdin.fileno(), 65_536).decode("utf-8", "replace")
        if not text:
            loop.remove_reader(sys.stdin.fileno())
        for line in filter(None, map(str.strip, text.splitlines())):
            on_line(line)

    try:
        loop.add_reader(sys.stdin.fileno(), read_available_lines)
    except OSError, ValueError, NotImplementedError:
        return False
    return True


async def _handle_pasted_line(site: SetupSite, line: str) -> None:
    """Finish the registration from a pasted line: the address to which GitHub sent the browser, or the code in it."""
    query = parse_qs(urlsplit(line).query)
    code = query.get("code", [""])[0]
    state = query.get("state", [""])[0]
    try:
        if code:
            await site.verify_state_and_redeem(code, state)
        elif _MANIFEST_CODE.fullmatch(line):
            # No state is checked: whoever types in this terminal has started the set-up.
            await site.redeem_code(line)
        else:
            print_safe_text("This is not the address of that page: it has `code=` in it.")
    except (UserMistake, Outage) as error:
        print_safe_text(f"{error}.")


def _show_next_steps(
    app: RegisteredApp, new_app: NewApp, settings: Settings, exported: Mapping[str, str], policy_steps: list[str]
) -> None:
    folder = settings.data_dir
    overriding = _list_overriding_variables(exported, folder)
    steps = [*filter(None, [new_app.advise_making_public(app.owner, app.slug)])]
    if overriding:
        steps.append(
            f"Remove {' and '.join(overriding)} from the environment (`{format_unset_variables(overriding)}`): "
            f"what it sets comes before {get_settings_path(folder)}"
        )
    steps.append(f"Install it on your repositories: {app.install_url}")
    steps += policy_steps
    if new_app.hook and not app.webhook_secret:
        steps.append(f"Set a webhook secret on {app.page}, and in {get_settings_path(folder)}")
    steps += [
        *list_start_steps(new_app, settings, exported),
        "Have ecos keep roll-ups, labels and checks up to date without being asked: `ecos adopt`",
        _RULESET_ADVICE,
        "Track a plan, add a model for drafts, and start a runner for agents (docs/github-app.md)",
    ]
    print_safe_text(
        f"\n{app.name} is registered for {app.owner}. Only you can read these files:\n"
        f"    {get_app_key_path(folder)}   its private key\n    {get_settings_path(folder)}  the settings\n\nNext:"
    )
    app_fields = {"app_id": app.number, "name": app.name, "owner": app.owner, "install": app.install_url}
    paths = {"key_file": get_app_key_path(folder), "settings_file": get_settings_path(folder)}
    numbered = (f" {number}. {step}" for number, step in enumerate(steps, start=1))
    show_result({**app_fields, **paths, "next": steps}, numbered)


def list_start_steps(new_app: NewApp, settings: Settings, exported: Mapping[str, str]) -> list[str]:
    """List the steps that start ecos and check it, with the commands that suit this installation."""
    if is_container_image():
        serve = "docker compose up --detach (without Compose, see docs/reference/running.md)"
        doctor = "docker compose exec ecos ecos doctor"
    else:
        data_dir_setting = {"ECOS_DATA_DIR": str(settings.data_dir)} if exported.get("ECOS_DATA_DIR") else {}
        serve = format_command_line("serve" if new_app.hook else "serve --poll", **data_dir_setting)
        doctor = format_command_line("doctor", **data_dir_setting)
    start = "Start ecos, or restart it if it runs" if settings.poll else "Start ecos"
    proxy = f"Let your HTTPS proxy pass {new_app.hook} on to it (docs/reference/running.md), and check all"
    return [f"{start}: {serve}", f"{proxy if new_app.needs_proxy else 'Check all'}: {doctor}"]


def _list_policy_steps(
    new_app: NewApp, settings: Settings, new_policy: Path | None, *, propose_updates: bool | None
) -> Iterator[str]:
    if new_policy:
        yield f"Read {new_policy}, which says what ecos and agents may do"
        return
    if settings.policy is None:
        yield (
            "Write an ecosystem.yml with your owners and master issues (docs/reference/running.md), and add the line "
            f"ECOS_ECOSYSTEM=/its/path to {get_settings_path(settings.data_dir)}"
        )
    if new_app.may_merge and not (settings.policy and settings.policy.merge):
        yield "To turn merging on, add `merge: true` to your ecosystem.yml"
    if propose_updates is not None and not (settings.policy and settings.policy.propose_updates == propose_updates):
        yield f"Set `propose_updates: {str(propose_updates).lower()}` in your ecosystem.yml"


def _list_overriding_variables(exported: Mapping[str, str], folder: Path) -> list[str]:
    """Return the App's variables that the environment sets to another value than the settings file does."""
    saved = read_settings_file(folder)
    values = {name: exported.get(name, "").strip() for name in APP_VARIABLES}
    if values[PRIVATE_KEY_PATH_VARIABLE]:
        values[PRIVATE_KEY_PATH_VARIABLE] = str(Path(values[PRIVATE_KEY_PATH_VARIABLE]).absolute())
    return [name for name, value in values.items() if value and value != saved.get(name)]
