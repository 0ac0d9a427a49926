"""``ecos setup``: makes the GitHub App in the browser, and writes its key and the settings into the data folder."""

import asyncio
import dataclasses
import os
import re
import socket
import sys
import webbrowser
from collections.abc import Mapping
from contextlib import suppress
from dataclasses import dataclass
from functools import partial
from pathlib import Path
from threading import Thread
from typing import Any
from urllib.parse import parse_qs, urlsplit

import click

from bot.api.server import Server, url_of
from bot.cli.new_app import files
from bot.cli.new_app.account import Account, account_kind
from bot.cli.new_app.exchange import RegisteredApp
from bot.cli.new_app.manifest import LONGEST_NAME, NewApp, api_at, hook_at, why_public
from bot.cli.new_app.site import Site
from bot.cli.output.formatting import show, show_result
from bot.cli.terminal import Terminal, json_option
from bot.config import dashboard
from bot.config.folder import get_app_key_path, get_settings_path
from bot.config.saved import read_settings_file
from bot.config.settings import Settings, read_settings
from bot.config.variables import PRIVATE_KEY_PATH_VARIABLE, PRIVATE_KEY_VARIABLE, get_data_dir
from bot.errors import Misconfigured, Outage, UserMistake
from bot.system.terminal import WINDOWS, format_command_line, format_unset_variables, has_terminal

PORT = 8027
CLIENT = (dashboard.CLIENT_ID_VARIABLE, dashboard.CLIENT_SECRET_VARIABLE)
POLL = "ECOS_POLL"
OF_THE_APP = (
    "ECOS_APP_ID",
    PRIVATE_KEY_VARIABLE,
    PRIVATE_KEY_PATH_VARIABLE,
    "ECOS_WEBHOOK_SECRET",
    "ECOS_GITHUB_API_URL",
    POLL,
    *CLIENT,
)
_RULESET = (
    "To hold back pull requests, require ecos's check in a ruleset (docs/checks.md). "
    "On GitHub's free plan, private repositories cannot require checks"
)
_CODE = re.compile(r"[\w-]{8,100}")


@dataclass(frozen=True, slots=True)
class Options:
    url: str | None
    org: str
    name: str
    github: str | None
    public: bool
    port: int
    replace: bool
    dashboard: str | None = None


@click.command("setup")
@click.option(
    "--url",
    help="Where the internet reaches ecos: https://ecos.example.org. Without it, ecos polls.",
)
@click.option(
    "--dashboard", metavar="URL", help="Turn on the dashboard, for browsers at this address."
)
@click.option(
    "--org",
    default="",
    metavar="NAME",
    help="An organization owns the App, not you.",
)
@click.option("--name", default="", help="The App's name, which nobody else on GitHub has.")
@click.option("--github", metavar="URL", help="GitHub Enterprise: its address.")
@click.option(
    "--public",
    is_flag=True,
    help="Let other accounts install it, and sign in to the dashboard.",
)
@click.option("--port", type=click.IntRange(0, 65_535), default=PORT, show_default=True,
              help="Port of the page on this machine.")  # fmt: skip
@click.option("--replace", is_flag=True, help="Replace the key and the settings of an earlier App.")
@json_option()
@click.pass_obj
def setup_command(terminal: Terminal, /, **chosen: Any) -> None:
    """Make a GitHub App for ecos in the browser, and write its key and the settings.

    They go to the data folder (ECOS_DATA_DIR), where `ecos serve` finds them. Without --url the App's webhook is off,
    and ecos asks GitHub for changes, so it needs no public address. The settings of `ecos init` stay.
    """
    options = Options(**chosen)
    environment = terminal.settings()
    if options.github:
        environment = {**environment, "ECOS_GITHUB_API_URL": api_at(options.github)}
    settings = read_settings(environment, complete=False)
    present = files.present(settings.data_dir)
    if present and not options.replace:
        raise Misconfigured(
            f"{' and '.join(map(str, present))} exist{'s' if len(present) == 1 else ''} already, and nothing was "
            "changed: name another folder in ECOS_DATA_DIR, or replace the App with --replace"
        )
    address, turned_on = _dashboard(options, environment)
    new = dataclasses.replace(_planned(options, settings), dashboard=address)
    new = dataclasses.replace(new, kind=_kind_of_owner(new))
    if (why := why_public(new.owners, options.org)) and not options.public:
        show(
            f"The App will be public, since {why}: a private one can be installed only on its owner's account. "
            "ecos ignores accounts that ecosystem.yml does not list.\n"
        )
    if not new.hook:
        show("Without --url the App's webhook is off, and ecos asks GitHub for changes.\n")
    made = asyncio.run(_register(new, options, settings, environment, turned_on))
    _tell_next(made, new, settings, terminal.environment)


def _planned(options: Options, settings: Settings) -> NewApp:
    owners = settings.policy.owners if settings.policy else ()
    if len(options.name) > LONGEST_NAME:
        raise Misconfigured(
            f"--name has {len(options.name)} characters: GitHub takes {LONGEST_NAME} at most"
        )
    owner = options.org or next(iter(owners), "")
    return NewApp(
        api=settings.github_api_url,
        pages=settings.github_url,
        hook=hook_at(options.url, settings.github_url) if options.url is not None else "",
        org=options.org,
        name=options.name or f"ecos-{owner}"[:LONGEST_NAME].rstrip("-"),
        public=options.public or bool(why_public(owners, options.org)),
        owners=tuple(owners),
    )


def _kind_of_owner(new: NewApp) -> Account:
    """Raises Misconfigured if ``--org`` names a person: GitHub would show a page that says only 404."""
    login = new.org or next(iter(new.owners), "")
    kind = asyncio.run(account_kind(new.api, login)) if login else Account.UNKNOWN
    if new.org and kind is Account.PERSON:
        raise Misconfigured(
            f"--org: {new.org} is a personal account, not an organization: leave out --org, "
            f"and sign in on GitHub as {new.org}"
        )
    return kind


def _dashboard(options: Options, environment: Mapping[str, str]) -> tuple[str, dict[str, str]]:
    """Its address, to which GitHub leads users back, and the settings that turn it on."""
    port = environment.get(dashboard.PORT_VARIABLE) or dashboard.SUGGESTED_DASHBOARD_PORT
    if not options.dashboard:
        url = environment.get(dashboard.URL_VARIABLE) or f"http://127.0.0.1:{port}"
        return dashboard.parse_public_url(dashboard.URL_VARIABLE, url), {}
    url = dashboard.parse_public_url("--dashboard", options.dashboard)
    direct = url.startswith("http:") and urlsplit(url).port
    return url, {dashboard.URL_VARIABLE: url, dashboard.PORT_VARIABLE: str(direct or port)}


async def _register(
    new: NewApp,
    options: Options,
    settings: Settings,
    environment: Mapping[str, str],
    more: Mapping[str, str],
) -> RegisteredApp:
    """Serve the page until the App is made and stored."""
    more = {**_further(new, environment), **more}
    keep = partial(_keep, settings.data_dir, more, replace=options.replace)
    with _listen(options.port) as listening:
        site = Site(new, url_of(listening), settings.data_dir.absolute(), keep, show)
        server = Server(site.app())
        serving = asyncio.create_task(server.serve(sockets=[listening]))
        _invite(site, environment)
        loop = asyncio.get_running_loop()
        pasted: set[asyncio.Task[None]] = set()
        reads = _read_lines(loop, lambda line: pasted.add(loop.create_task(_paste(site, line))))
        try:
            return await site.made
        finally:
            if reads:
                loop.remove_reader(sys.stdin.fileno())
            files.link_in(settings.data_dir).unlink(missing_ok=True)
            server.should_exit = True
            await serving


def _further(new: NewApp, environment: Mapping[str, str]) -> Mapping[str, str]:
    """Settings that do not come with the App. The policy's path is relative in the data folder, which may move."""
    text = environment.get("ECOS_ECOSYSTEM", "").strip()
    folder = get_data_dir(environment).absolute()
    policy = Path(text).absolute()
    policy = policy.relative_to(folder) if policy.is_relative_to(folder) else policy
    named = {"ECOS_ECOSYSTEM": str(policy)} if text else {}
    polls: dict[str, str] = {}
    if not new.hook:
        polls[POLL] = "yes"
    elif environment.get(POLL):
        polls[POLL] = "no"
    return {"ECOS_GITHUB_API_URL": new.api, **named, **polls}


def _keep(folder: Path, more: Mapping[str, str], made: RegisteredApp, *, replace: bool) -> None:
    try:
        files.write(folder, made, more, replace=replace)
    except (OSError, Misconfigured) as error:
        why = f"{error.filename}: {error.strerror}" if isinstance(error, OSError) else error
        raise Outage(
            f"{made.name} is registered, but its key cannot be written ({why}): "
            "mend this, and try again on the page while this command runs"
        ) from None


def _listen(port: int) -> socket.socket:
    try:
        return socket.create_server(("127.0.0.1", port))
    except OSError as error:
        # Python adds the address to the error's own words, and Windows has no others.
        reason = error.strerror if WINDOWS else os.strerror(error.errno or 0)
        raise Misconfigured(
            f"--port: cannot listen on port {port} ({reason}): name another one"
        ) from None


def _invite(site: Site, environment: Mapping[str, str]) -> None:
    page = site.url + site.path
    port = urlsplit(site.url).port
    for note in filter(None, (site.new.doubt, site.new.privacy)):
        show(f"{note}.\n")
    show(f"Open this page in your browser, and follow it to GitHub:\n\n    {page}\n")
    if _has_screen(environment):
        with suppress(OSError):  # the address is shown above
            link = files.write_link(site.folder, page)
            # Some browsers return only when they are closed.
            Thread(target=webbrowser.open, args=(link,), daemon=True).start()
        return
    server = (environment.get("SSH_CONNECTION", "").split() or ["", "", socket.gethostname()])[2]
    user = environment.get("SUDO_USER") or environment.get("USER") or "USER"
    show(
        "If your browser is on another machine, run this there first, and keep it open:\n\n"
        f"    ssh -L {port}:127.0.0.1:{port} {user}@{server}\n\n"
        f"If GitHub then leads to a page that does not open, paste its address here."
    )


def _has_screen(environment: Mapping[str, str]) -> bool:
    """Without one, Python may start a browser that takes over the terminal."""
    if environment.keys() & {"SSH_CONNECTION", "SUDO_USER"}:
        return False
    return bool(environment.get("DISPLAY") or environment.get("WAYLAND_DISPLAY")) or (
        sys.platform in ("darwin", "win32") and has_terminal()
    )


def _read_lines(loop: asyncio.AbstractEventLoop, use: Any) -> bool:
    """Call ``use`` with what is typed. False if standard input cannot be waited for: a file, or on Windows."""

    def read() -> None:
        text = os.read(sys.stdin.fileno(), 65_536).decode("utf-8", "replace")
        if not text:
            loop.remove_reader(sys.stdin.fileno())
        for line in filter(None, map(str.strip, text.splitlines())):
            use(line)

    try:
        loop.add_reader(sys.stdin.fileno(), read)
    except (OSError, ValueError, NotImplementedError):
        return False
    return True


async def _paste(site: Site, line: str) -> None:
    """Take the address to which GitHub led the browser, or the code in it."""
    query = parse_qs(urlsplit(line).query)
    code = query.get("code", [""])[0]
    state = query.get("state", [""])[0]
    try:
        if code:
            await site.returned(code, state)
        elif _CODE.fullmatch(line):
            # No state is checked: whoever types in this terminal has started the set-up.
            await site.take(line)
        else:
            show("This is not the address of that page: it has `code=` in it.")
    except (UserMistake, Outage) as wrong:
        show(f"{wrong}.")


def _tell_next(
    made: RegisteredApp, new: NewApp, settings: Settings, exported: Mapping[str, str]
) -> None:
    folder = settings.data_dir
    first = _exported_otherwise(exported, folder)
    steps = [*filter(None, [new.out_of_reach(made.owner, made.slug)])]
    if first:
        steps.append(
            f"Remove {' and '.join(first)} from the environment (`{format_unset_variables(first)}`): "
            f"what it sets comes before {get_settings_path(folder)}"
        )
    steps.append(f"Install it on your repositories: {made.install}")
    if settings.policy is None:
        steps.append(
            "Write an ecosystem.yml with your owners and master issues (docs/running.md), and add the line "
            f"ECOS_ECOSYSTEM=/its/path to {get_settings_path(folder)}"
        )
    if new.hook and not made.webhook_secret:
        steps.append(f"Set a webhook secret on {made.page}, and in {get_settings_path(folder)}")
    kept = {"ECOS_DATA_DIR": str(folder)} if exported.get("ECOS_DATA_DIR") else {}
    serve, doctor = (format_command_line(command, **kept) for command in ("serve", "doctor"))
    start = "Start ecos, or restart it if it runs" if settings.poll else "Start ecos"
    proxy = f"Let your HTTPS proxy pass {new.hook} on to it (docs/running.md), and check all"
    steps += [
        f"{start}: {serve}{'' if new.hook else ' --poll'}",
        f"{proxy if new.hook else 'Check all'}: {doctor}",
        _RULESET,
    ]
    show(
        f"\n{made.name} is registered for {made.owner}. Only you can read these files:\n"
        f"    {get_app_key_path(folder)}   its private key\n    {get_settings_path(folder)}  the settings\n\nNext:"
    )
    app = {"app_id": made.number, "name": made.name, "owner": made.owner, "install": made.install}
    paths = {"key_file": get_app_key_path(folder), "settings_file": get_settings_path(folder)}
    numbered = (f" {number}. {step}" for number, step in enumerate(steps, start=1))
    show_result({**app, **paths, "next": steps}, numbered)


def _exported_otherwise(exported: Mapping[str, str], folder: Path) -> list[str]:
    """The variables of this App that the environment sets, and not as the settings file does."""
    saved = read_settings_file(folder)
    given = {name: exported.get(name, "").strip() for name in OF_THE_APP}
    if given[PRIVATE_KEY_PATH_VARIABLE]:
        given[PRIVATE_KEY_PATH_VARIABLE] = str(Path(given[PRIVATE_KEY_PATH_VARIABLE]).absolute())
    return [name for name, value in given.items() if value and value != saved.get(name)]
