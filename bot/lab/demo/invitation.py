"""The text for visitors of the sandbox: which page to open, whom to act as and what to type."""

import re
from itertools import chain
from pathlib import Path

from bot.basics.vocabulary import IssueId, ItemKind, RepoName
from bot.config.folder import get_bot_address_path
from bot.config.pbft import EXECUTOR_NAME
from bot.github.writes.check_run import DEPENDENCIES_CHECK_NAME
from bot.lab.sandbox.model.records import Issue
from bot.lab.sandbox.model.store import Store
from bot.lab.sandbox.world import World
from bot.record.policy import Policy
from bot.system.terminal import format_command_line, format_program_invocation, format_set_variables, shell_quote

_LAST = re.compile(r"(?:([\w-]+)/)?([\w.-]+)#([0-9]+)$")
"""The item at the end of a check's title, such as "Waits for FLUENCE#20"."""


def invitation(world: World, policy: Policy, url: str, folder: Path) -> str:
    """``folder``: where the bot's ledger is; another terminal finds the bot by it."""
    store = world.store
    named = ((store.repository_named(ref.repo), ref.number) for ref in policy.masters)
    known = (IssueId(repo.id, number) for repo, number in named if repo is not None)
    item = next((one for one in chain(known, store.issues) if one in store.issues), None)
    if item is None:
        return f"Look at  {url}\n{_reader(folder, 'status')}\nCtrl-C ends it."
    repo = store.repositories[item.repo]
    able = [(role, store.users[user].login) for (at, user), role in store.roles.items() if at == repo.id]
    cast = [login for role, login in sorted(able, key=lambda one: -one[0].value) if role.value]
    typed = f"{repo.name}#{item.number}"  # some shells read # as a pattern
    return (
        f"Look at  {page_of(store, store.issues[item], url)}\n"
        f"Be       {' or '.join(cast[:1] + cast[1:][-1:]) or 'anybody'}, below the comment box\n"
        "Type     /ecos help  (then /ecos status, /ecos why, /ecos link …) and watch the answer arrive\n"
        f"{_about_replicas(world, folder)}"
        f"{_turning_green(store, url)}"
        f"{_reader(folder, f'status {shell_quote(typed)}')}\n"
        f"{_reader(folder, 'events --follow')}\n"
        f"{_reader(folder, 'ready')}\n"
        f"{_reader(folder, 'brief')}\n"
        "Or type  /ecos split  (proposes the issues that the plan lacks; /ecos approve files them)\n"
        "Or type  /ecos research --papers-sync --domain multi-agent-systems  (arXiv and Crossref are simulated)\n"
        f"Next     {format_program_invocation()} demo --story agents  (agents and people share a plan; you can join)\n"
        "Ctrl-C ends it."
    )


def team_invitation(page: str, folder: Path, token: str) -> str:
    """``token``: that of the guest agent."""
    place, ecos = str(folder.absolute()), format_program_invocation()
    settings = format_set_variables({"ECOS_DATA_DIR": place, "ECOS_TOKEN": token})
    return (
        f"Look at  {page}  (the comment of ecos shows who works on what)\n"
        "Join     as the agent guest, in another terminal:\n"
        f"         {settings} {ecos} next\n"
        f"         (for MCP: ECOS_URL={get_bot_address_path(folder).read_text('utf-8').strip()})\n"
        f"Then     {ecos} context ITEM, and {ecos} done ITEM --token NUMBER\n"
        'Or be    visitor, below the comment box of an issue, and press "Assign yourself"\n'
        "Ctrl-C ends it."
    )


def _about_replicas(world: World, folder: Path) -> str:
    if not world.replicas:
        return ""
    if world.replicas[0][0] != EXECUTOR_NAME:
        return 'Press    "Kill the leader", at the top of the page, and type again\n'
    return (
        'Press    "Kill the executor", at the top of the page, and type again; it restarts at once\n'
        "See      the proof of the lie: sign in to the dashboard, and open Replicas\n"
        f"{_reader(folder, 'group status')}\n"
    )


def page_of(store: Store, item: Issue, url: str = "") -> str:
    room = "pull" if item.kind is ItemKind.PULL_REQUEST else "issues"
    return f"{url}/{store.full_name(store.repositories[item.at.repo])}/{room}/{item.at.number}"


def _turning_green(store: Store, url: str) -> str:
    """Which issue to close so that the check of a pull request passes; nothing if none waits for a single issue."""
    for pull in sorted(store.issues.values(), key=lambda one: one.id):
        for run in store.checks_of(pull.branch.head) if pull.open and pull.branch else ():
            if run.name == DEPENDENCIES_CHECK_NAME and run.conclusion == "failure":
                awaited = _named_last(store, pull, run.output.title or "")
                if awaited is not None and awaited.open and awaited.kind is ItemKind.ISSUE:
                    return (
                        f"Or close {page_of(store, awaited, url)}\n"
                        f"and see  {page_of(store, pull, url)}  (its check turns green)\n"
                    )
    return ""


def _named_last(store: Store, pull: Issue, title: str) -> Issue | None:
    found = _LAST.search(title)
    if found is None:
        return None
    owner = found[1] or store.full_name(store.repositories[pull.at.repo]).owner
    repo = store.repository_named(RepoName(owner, found[2]))
    return store.issues.get(IssueId(repo.id, int(found[3]))) if repo else None


def _reader(folder: Path, command: str) -> str:
    """How to reach this bot from another terminal: with its folder, and the ``ecos`` that runs here."""
    line = format_command_line(command, ECOS_DATA_DIR=str(folder.absolute()))
    return f"Or       {line}  (in another terminal)"
