"""``ecos sandbox``: runs the simulated GitHub on its own, so that other tools can be tried against it."""

import asyncio
import json
import os
import shlex
from collections.abc import Iterator
from contextlib import AsyncExitStack
from copy import replace
from dataclasses import dataclass
from functools import partial
from pathlib import Path
from tempfile import TemporaryDirectory
from typing import Any
from urllib.parse import urlsplit

import click

from bot.basics.errors import Misconfigured, UserMistake
from bot.basics.persistent_map import Map
from bot.basics.vocabulary import Permission
from bot.cli.lab import sandbox_folder as files
from bot.cli.lab.stories import AUDITED_STORY, build_story_error, read_story, resolve_story_path
from bot.cli.lab.tutorial_sandbox import run_tutorial_sandbox
from bot.cli.output.formatting import print_safe_text
from bot.config.folder import get_app_key_path, get_ledger_path, get_local_group_path
from bot.config.values import read_key_file, validate_http_url
from bot.lab.demo.dashboard import port_beside
from bot.lab.git_hosting.git_server import serve_git
from bot.lab.sandbox import shell
from bot.lab.sandbox.model.records import Repository, User
from bot.lab.sandbox.model.rights import role_of
from bot.lab.sandbox.model.store import Store
from bot.lab.sandbox.stories.ecosystem import shift_dates
from bot.lab.sandbox.stories.seed import Identity, public_half, seed
from bot.lab.sandbox.stories.story import Story
from bot.lab.sandbox.wire import Webhook
from bot.lab.sandbox.world import World
from bot.system.clock import wall_clock
from bot.system.event_loop import new_event_loop
from bot.system.signals import create_stop_event
from bot.system.terminal import WINDOWS, format_command_line

DEFAULT_PORT = 8030


@dataclass(frozen=True, slots=True)
class Options:
    """The command-line options of ``ecos sandbox``."""

    port: int
    data: Path
    webhook: str | None
    secret: str | None
    """The file that holds the webhook secret, or None to use the sandbox's own secret."""
    app: bool = True
    git: bool = False

    @property
    def dashboard_port(self) -> int:
        """The port for the dashboard of ecos, or 0 (any free port) if the webhook address uses that port."""
        port = port_beside(self.port)
        return 0 if port == urlsplit(self.webhook or "").port else port


@click.command("sandbox")
@click.option(
    "--port",
    type=click.IntRange(0, 65_535),
    default=DEFAULT_PORT,
    help="The port to listen on. The default is 8030, and 0 takes any free port.",
)
@click.option("--story", metavar="FILE", default=AUDITED_STORY, help="Take the accounts of another story.")
@click.option(
    "--data", metavar="FOLDER", default=".ecos/sandbox", help="Write the App's key and the tokens to this folder."
)
@click.option("--webhook", metavar="URL", help="Send webhooks to this address.")
@click.option("--secret-file", metavar="FILE", help="Sign the webhooks with the secret in this file.")
@click.option("--no-app", is_flag=True, help="Install no App, to try `ecos init` with a token.")
@click.option("--git", is_flag=True, help="Serve git repositories, to try `ecos run`.")
@click.option("--up", is_flag=True, help="Also run `ecos up`, to try the path from a sentence to a merge.")
@click.option("--agent", metavar="PROFILE", help="With --up, start this coding agent in place of the scripted one.")
@click.argument("clones", metavar="[CLONE]...", nargs=-1, type=click.Path(exists=True, file_okay=False, path_type=Path))
def sandbox_command(story: str, data: str, git: bool, **given: Any) -> None:
    """Run a simulated GitHub, to try other tools or ecos with.

    It has the accounts and repositories of a story, an App, and tokens of people with different access. What is
    written to it is lost when it ends.

    With --up, it has the two repositories of the tutorial instead, or a copy of each local git CLONE that you name.
    Your clones and your real installation of ecos stay as they are.
    """
    if given["up"]:
        _start_tutorial_sandbox(given["clones"], given["agent"], given["port"])
        return
    if given["clones"] or given["agent"]:
        raise click.UsageError("CLONE and --agent need --up: add it.")
    options = Options(
        port=given["port"],
        data=Path(data),
        webhook=given["webhook"],
        secret=given["secret_file"],
        app=not given["no_app"],
        git=git,
    )
    if options.webhook is not None:
        validate_http_url("--webhook", options.webhook, "http://127.0.0.1:8000/webhooks")
    path = resolve_story_path(story)
    try:
        parsed = read_story(path, needs_acts=False)
        with asyncio.Runner(loop_factory=new_event_loop) as runner:
            runner.run(_serve_sandbox(parsed, options))
    except UserMistake as mistake:
        raise build_story_error(path, mistake) from mistake


def _start_tutorial_sandbox(clones: tuple[Path, ...], agent: str | None, port: int) -> None:
    """Refuse the options that ``--up`` has no use for, and run it."""
    context = click.get_current_context()
    for name in ("story", "data", "webhook", "secret_file"):
        if context.get_parameter_source(name) is not click.ParameterSource.DEFAULT:
            raise click.UsageError(f"--up has its own account and folder: leave out --{name.replace('_', '-')}.")

    run_tutorial_sandbox(context.obj, clones, agent, port)


async def _serve_sandbox(story: Story, options: Options) -> None:
    """Start the simulated GitHub, write the settings for ecos, print instructions, and run until Ctrl-C."""
    stop = create_stop_event()
    store = _build_initial_store(story, options)
    server = shell.running(World(store), options.webhook, None, wall_clock, options.port)
    async with AsyncExitStack() as stack:
        try:
            sandbox = await stack.enter_async_context(server)
        except OSError as error:
            reason = error.strerror if WINDOWS else os.strerror(error.errno or 0)
            raise Misconfigured(f"--port: cannot listen on port {options.port} ({reason}): name another port") from None
        if options.git:
            serve_git(sandbox, Path(stack.enter_context(TemporaryDirectory(prefix="ecos-git-"))))
        policy = None if story.policy is None else story.policy.node
        files.write_settings(options.data, sandbox.world.store, options.dashboard_port, policy, options.webhook)
        print_safe_text("\n".join(_render_instructions(sandbox, options)))
        if options.webhook is not None:
            sandbox.delivered = partial(_warn_of_failed_delivery, options.webhook)
        await stop.wait()


def _warn_of_failed_delivery(url: str, hook: Webhook, status: int) -> None:
    """Print a warning if the receiver at ``url`` did not accept a webhook."""
    if not 200 <= status < 300:
        name = ".".join(filter(None, (hook.event, hook.action)))
        answer = f"answered {status}" if status else "did not answer"
        click.echo(f"Webhook {name}: {url} {answer}", err=True)


def _build_initial_store(story: Story, options: Options) -> Store:
    """Build the simulated GitHub's initial data from ``story``, with the App's key and people's tokens.

    The simulation begins today, whatever date the story has.
    """
    if not story.ecosystem.repositories:
        raise UserMistake("ecosystem: a sandbox needs a repository")
    files.prepare_folder(options.data)
    secret = files.load_or_create_secret(options.data)
    if options.secret is not None:
        secret = read_key_file("--secret-file", options.secret, "the webhook secret").strip()
    if not secret:
        raise Misconfigured("--secret-file is empty: write the webhook secret into it")
    try:
        public_key = public_half(files.load_or_create_key(options.data))
    except ValueError:
        raise Misconfigured(f"--data: {get_app_key_path(options.data)} is no private key: delete it") from None
    store = seed(_move_story_to_today(story), Identity(files.APP_ID, public_key, secret))
    persons = (owner for owner in story.ecosystem.owners if not owner.organization)
    logins = [*(user.login for user in story.ecosystem.users), *(owner.login for owner in persons)]
    tokens = files.load_or_create_tokens(options.data, logins)
    users_by_token = {token: store.logins[login.casefold()] for token, login in tokens.items()}
    installations = store.installations if options.app else Map()
    return replace(store, user_tokens=Map(users_by_token), installations=installations)


def _move_story_to_today(story: Story) -> Story:
    """Return ``story`` beginning now, with its items as old as they are at its first act, if it has acts."""
    now = wall_clock()
    offset = now - story.starts if story.acts else 0
    return replace(story, starts=now, ecosystem=shift_dates(story.ecosystem, offset))


def _render_instructions(sandbox: shell.Sandbox, options: Options) -> Iterator[str]:
    """Yield the lines that tell the user the sandbox's addresses and tokens, and what to try."""
    store = sandbox.world.store
    repo = store.repositories[min(store.repositories)]
    yield f"API       {sandbox.api_url}"
    yield f"Pages     {sandbox.url}"
    if options.app:
        yield from _describe_app(store, options)
    yield f"Tokens    {options.data}, with these roles in {store.full_name(repo)}:"
    people = _list_token_holders(store, repo)
    for role, user in people:
        yield f"          {files.get_token_path(options.data, user.login).name:<16} {role.name.lower()}"
    if options.app and get_ledger_path(options.data).exists():
        yield f"Delete {get_ledger_path(options.data)}* before `ecos serve`: it is about an earlier start."
    if options.app and (group := get_local_group_path(options.data)).exists():
        yield f"Delete {group} before `ecos orchestrate`: it is about an earlier start."
    if people:
        token = files.get_token_path(options.data, people[0][1].login).absolute()
        yield from _render_example_commands(sandbox, repo, token)
        if not options.app:
            yield f"\nIn an empty folder, with ECOS_GITHUB_API_URL={sandbox.api_url} and GH_TOKEN from {token}:"
            yield format_command_line(f"init --owner {store.users[repo.owner].login}")
            yield "Set XDG_STATE_HOME to that folder too, or ecos takes the folder for your real installation."
    yield "\nCtrl-C ends it. What was written to it is lost then."


def _describe_app(store: Store, options: Options) -> Iterator[str]:
    """Yield the lines about the sandbox's App: the dashboard, its key, its installations and its webhooks."""
    location = f"at http://127.0.0.1:{options.dashboard_port}" if options.dashboard_port else "on a free port"
    serve = format_command_line("serve", ECOS_DATA_DIR=str(options.data))
    yield f"Dashboard {location}, with {serve}"
    yield "Papers    simulated arXiv and Crossref, with a few papers"
    yield f"App       {files.APP_ID}, private key: {get_app_key_path(options.data)}"
    for installation in sorted(store.installations.values(), key=lambda installation: installation.id):
        yield f"          installation {installation.id} on {store.users[installation.account].login}"
    hook = f"to {options.webhook}" if options.webhook else "to nowhere (--webhook URL)"
    yield f"Webhooks  {hook}, secret: {options.secret or files.get_secret_path(options.data)}"


def _list_token_holders(store: Store, repo: Repository) -> list[tuple[Permission, User]]:
    """Return the users who have a token, each with their role in ``repo``, the highest role first."""
    users = (store.users[user_id] for user_id in store.user_tokens.values())
    holders = ((role_of(store, user, repo), user) for user in users)
    return sorted(holders, key=lambda holder: (-holder[0].value, holder[1].id))


def _render_example_commands(sandbox: shell.Sandbox, repo: Repository, token: Path) -> Iterator[str]:
    """Yield a curl command and a Python command that use the sandbox's API and can be pasted into a shell."""
    name = str(sandbox.world.store.full_name(repo))
    issues = shlex.quote(f"{sandbox.api_url}/repos/{name}/issues")
    code = (
        "from github import Auth, Github; "
        f"github = Github(auth=Auth.Token(open({json.dumps(str(token))}).read()), "
        f"base_url={json.dumps(sandbox.api_url)}); "
        f'print(github.get_repo({json.dumps(name)}).create_issue("Made with PyGithub").html_url)'
    )
    yield f'\ncurl -H "Authorization: Bearer $(cat {shlex.quote(str(token))})" {issues}'
    yield f"\npython -c {shlex.quote(code)}    # after pip install PyGithub"
