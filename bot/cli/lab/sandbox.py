"""``ecos sandbox``: the simulated GitHub by itself, to try other tools with."""

import asyncio
import json
import os
import shlex
from collections.abc import Iterator
from contextlib import AsyncExitStack
from dataclasses import dataclass, replace
from functools import partial
from pathlib import Path
from tempfile import TemporaryDirectory
from typing import Any
from urllib.parse import urlsplit

import click
from immutables import Map

from bot.cli.lab import sandbox_folder as files
from bot.cli.lab.stories import AUDITED, read_story, story_path, wrong_story
from bot.cli.output.formatting import show
from bot.config.folder import get_app_key_path, get_ledger_path, get_local_group_path
from bot.config.values import read_key_file, validate_http_url
from bot.errors import Misconfigured, UserMistake
from bot.lab.demo.dashboard import port_beside
from bot.lab.runs.git_server import serve_git
from bot.lab.sandbox import shell
from bot.lab.sandbox.model.records import Repository, User
from bot.lab.sandbox.model.rights import role_of
from bot.lab.sandbox.model.store import Store
from bot.lab.sandbox.stories.seed import Identity, public_half, seed
from bot.lab.sandbox.stories.story import Story
from bot.lab.sandbox.wire import Webhook
from bot.lab.sandbox.world import World
from bot.system.clock import wall_clock
from bot.system.event_loop import new_event_loop
from bot.system.signals import create_stop_event
from bot.system.terminal import WINDOWS, format_command_line
from bot.vocabulary import Permission

PORT = 8030


@dataclass(frozen=True, slots=True)
class Options:
    """The options. ``secret``: the file of the webhook secret, if it is not the sandbox's own."""

    port: int
    data: Path
    webhook: str | None
    secret: str | None
    app: bool = True
    git: bool = False

    @property
    def dashboard(self) -> int:
        port = port_beside(self.port)
        return 0 if port == urlsplit(self.webhook or "").port else port


@click.command("sandbox")
@click.option("--port", type=click.IntRange(0, 65_535), default=PORT, help="8030; 0 for any.")
@click.option(
    "--story", metavar="FILE", default=AUDITED, help="Take the accounts of another story."
)
@click.option(
    "--data", metavar="FOLDER", default=".ecos/sandbox", help="Folder of the key and the tokens."
)
@click.option("--webhook", metavar="URL", help="Send webhooks there.")
@click.option("--secret-file", metavar="FILE", help="Sign them with the secret in this file.")
@click.option("--no-app", is_flag=True, help="Install no App, to try `ecos init` with a token.")
@click.option("--git", is_flag=True, help="Serve git repositories, to try `ecos run`.")
def sandbox_command(story: str, data: str, git: bool, **given: Any) -> None:
    """Run a simulated GitHub, to try other tools or ecos with.

    It has the accounts and repositories of a story, an App, and tokens of people with different rights. What is
    written to it is lost when it ends.
    """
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
    path = story_path(story)
    try:
        parsed = read_story(path)
        with asyncio.Runner(loop_factory=new_event_loop) as runner:
            runner.run(_serve(parsed, options))
    except UserMistake as mistake:
        raise wrong_story(path, mistake) from mistake


async def _serve(story: Story, options: Options) -> None:
    stop = create_stop_event()
    store = _store(story, options)
    server = shell.running(World(store), options.webhook, None, wall_clock, options.port)
    async with AsyncExitStack() as stack:
        try:
            box = await stack.enter_async_context(server)
        except OSError as error:
            reason = error.strerror if WINDOWS else os.strerror(error.errno or 0)
            raise Misconfigured(
                f"--port: cannot listen on port {options.port} ({reason}): name another port"
            ) from None
        if options.git:
            serve_git(box, Path(stack.enter_context(TemporaryDirectory(prefix="ecos-git-"))))
        policy = None if story.policy is None else story.policy.node
        files.write_settings(
            options.data, box.world.store, options.dashboard, policy, options.webhook
        )
        show("\n".join(_instructions(box, options)))
        if options.webhook is not None:
            box.delivered = partial(_warn, options.webhook)
        await stop.wait()


def _warn(url: str, hook: Webhook, status: int) -> None:
    """Say on the terminal that a webhook was not accepted."""
    if not 200 <= status < 300:
        name = ".".join(filter(None, (hook.event, hook.action)))
        answer = f"answered {status}" if status else "did not answer"
        click.echo(f"Webhook {name}: {url} {answer}", err=True)


def _store(story: Story, options: Options) -> Store:
    """The world at its start. It begins today, whatever date the story has."""
    if not story.ecosystem.repositories:
        raise UserMistake("ecosystem: a sandbox needs a repository")
    files.open_folder(options.data)
    secret = files.secret(options.data)
    if options.secret is not None:
        secret = read_key_file("--secret-file", options.secret, "the webhook secret").strip()
    if not secret:
        raise Misconfigured("--secret-file is empty: write the webhook secret into it")
    try:
        public = public_half(files.key(options.data))
    except ValueError:
        raise Misconfigured(
            f"--data: {get_app_key_path(options.data)} is no private key: delete it"
        ) from None
    store = seed(replace(story, starts=wall_clock()), Identity(files.APP_ID, public, secret))
    persons = (owner for owner in story.ecosystem.owners if not owner.organization)
    logins = [*(user.login for user in story.ecosystem.users), *(owner.login for owner in persons)]
    tokens = files.tokens(options.data, logins)
    people = {text: store.logins[login.casefold()] for text, login in tokens.items()}
    installations = store.installations if options.app else Map()
    return replace(store, user_tokens=Map(people), installations=installations)


def _instructions(box: shell.Sandbox, options: Options) -> Iterator[str]:
    store = box.world.store
    repo = store.repositories[min(store.repositories)]
    yield f"API       {box.api_url}"
    yield f"Pages     {box.url}"
    if options.app:
        yield from _of_the_app(store, options)
    yield f"Tokens    {options.data}, with these roles in {store.full_name(repo)}:"
    people = _people(store, repo)
    for role, user in people:
        yield f"          {files.token_in(options.data, user.login).name:<16} {role.name.lower()}"
    if options.app and get_ledger_path(options.data).exists():
        yield f"Delete {get_ledger_path(options.data)}* before `ecos serve`: it is about an earlier start."
    if options.app and (group := get_local_group_path(options.data)).exists():
        yield f"Delete {group} before `ecos orchestrate`: it is about an earlier start."
    if people:
        token = files.token_in(options.data, people[0][1].login).absolute()
        yield from _examples(box, repo, token)
        if not options.app:
            yield f"\nIn an empty folder, with ECOS_GITHUB_API_URL={box.api_url} and GH_TOKEN from {token}:"
            yield format_command_line(f"init --owner {store.users[repo.owner].login}")
    yield "\nCtrl-C ends it. What was written to it is lost then."


def _of_the_app(store: Store, options: Options) -> Iterator[str]:
    where = f"at http://127.0.0.1:{options.dashboard}" if options.dashboard else "on a free port"
    serve = format_command_line("serve", ECOS_DATA_DIR=str(options.data))
    yield f"Dashboard {where}, with {serve}"
    yield "Papers    stand-ins for arXiv and Crossref, with a few papers"
    yield f"App       {files.APP_ID}, private key: {get_app_key_path(options.data)}"
    for one in sorted(store.installations.values(), key=lambda one: one.id):
        yield f"          installation {one.id} on {store.users[one.account].login}"
    hook = f"to {options.webhook}" if options.webhook else "to nowhere (--webhook URL)"
    yield f"Webhooks  {hook}, secret: {options.secret or files.secret_in(options.data)}"


def _people(store: Store, repo: Repository) -> list[tuple[Permission, User]]:
    """Those with a token, the highest role first."""
    users = (store.users[one] for one in store.user_tokens.values())
    found = ((role_of(store, user, repo), user) for user in users)
    return sorted(found, key=lambda one: (-one[0].value, one[1].id))


def _examples(box: shell.Sandbox, repo: Repository, token: Path) -> Iterator[str]:
    """Two commands that can be pasted into a shell."""
    name = str(box.world.store.full_name(repo))
    issues = shlex.quote(f"{box.api_url}/repos/{name}/issues")
    code = (
        "from github import Auth, Github; "
        f"github = Github(auth=Auth.Token(open({json.dumps(str(token))}).read()), base_url={json.dumps(box.api_url)}); "
        f'print(github.get_repo({json.dumps(name)}).create_issue("Made with PyGithub").html_url)'
    )
    yield f'\ncurl -H "Authorization: Bearer $(cat {shlex.quote(str(token))})" {issues}'
    yield f"\npython -c {shlex.quote(code)}    # after pip install PyGithub"
