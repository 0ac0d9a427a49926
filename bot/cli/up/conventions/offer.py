"""Asks once which of the repositories' conventions to follow, and writes those into the policy.

A base decides where merges go, so only a person accepts one. A repository's history never does, also not by ``--yes``.
"""

import asyncio
from collections import Counter
from collections.abc import Collection, Iterable, Mapping, Sequence
from itertools import batched
from pathlib import Path

from bot.basics.errors import Misconfigured, Outage
from bot.basics.vocabulary import ItemState, RepoId, RepoName
from bot.cli.agents.run_tests import open_github_as_user
from bot.cli.client.ledger import open_ledger_view_or_empty
from bot.cli.output.formatting import print_safe_text
from bot.cli.output.questions import choose_rows, number_rows
from bot.cli.terminal import Terminal
from bot.cli.up.conventions.rule import MIN_PULLS, Convention, find_conventions
from bot.config.folder import get_checked_conventions_path
from bot.config.settings import read_settings
from bot.features.agents.split_drafts.names import can_file_issues
from bot.features.pulls.merging.policy_key import add_policy_entries
from bot.github.merged_pulls import (
    MAX_REPOSITORIES_PER_REQUEST,
    MergeHistory,
    build_merge_histories_call,
    read_merge_histories,
)
from bot.state.base_branches import find_configured_base
from bot.state.model import State
from bot.state.repo_settings import find_chosen_merge_method
from bot.system.files import remove_file
from bot.system.private_files import write_private_file

TIMEOUT_SECONDS = 60
"""The start does not wait longer for GitHub, as it would at a rate limit."""


def offer_conventions(terminal: Terminal, *, may_ask: bool, is_policy_new: bool) -> None:
    """Propose bases and merge methods. Without ``may_ask``, only a new policy gets them listed, and none is saved."""
    if not (may_ask or is_policy_new):
        return
    settings = read_settings(terminal.load_settings(), complete=False)
    if settings.policy is None or settings.policy_file is None:
        return
    checked_file = get_checked_conventions_path(settings.data_dir)
    if is_policy_new:  # The answers were for the policy that it replaces.
        remove_file(checked_file)
    checked = _read_checked(checked_file)
    with open_ledger_view_or_empty(terminal.load_settings()) as ledger:
        state = ledger.state
    state.policy = settings.policy
    repos = _map_repositories_to_check(state, checked)
    if not repos:
        return
    try:
        histories = asyncio.run(_fetch_histories(terminal, [*repos]))
    except Misconfigured:
        return  # The start says what is wrong with the token.
    except Outage as outage:
        print_safe_text(f"No base or merge method is proposed before the next start: {outage}")
        return
    conventions = [
        convention
        for name, history in histories.items()
        for convention in find_conventions(name, history)
        if not _is_set(convention.key, repos[name], state)
    ]
    if conventions:
        print_safe_text("\nBy default, ecos works on the default branch and makes merge commits. These differ:")
        print_safe_text("\n".join(number_rows([_describe(convention) for convention in conventions])))
    if not may_ask:
        if conventions:
            print_safe_text("Nothing of this is set.\n  Choose, on a terminal and without --yes: `ecos up`")
        return
    if conventions:
        _save(choose_rows("Should ecos do the same?", conventions), settings.policy_file)
    with_history = (repos[name] for name, history in histories.items() if len(history.pulls) >= MIN_PULLS)
    _write_checked(checked_file, {*(checked or ()), *with_history})


def _write_checked(file: Path, repos: Collection[RepoId]) -> None:
    try:
        write_private_file(file, "".join(f"{repo}\n" for repo in sorted(repos)))
    except OSError as error:
        print_safe_text(
            f"The next start checks these repositories again, and may ask again, since {file} cannot be written "
            f"({error.strerror}): make it writable"
        )


def _read_checked(file: Path) -> set[RepoId] | None:
    """Read the repositories whose history needs no further check, or return None before the first check."""
    try:
        return {RepoId(int(word)) for word in file.read_text("utf-8").split()}
    except OSError, ValueError:
        return None


def _map_repositories_to_check(state: State, checked: Collection[RepoId] | None) -> dict[RepoName, RepoId]:
    repos = [
        repo
        for repo in state.repositories
        if can_file_issues(repo, state)
        if not (_is_set("base_branches", repo, state) and _is_set("merge_method", repo, state))
    ]
    # The first check cannot go by the ledger, since a scan leaves old pull requests out.
    if checked is not None:
        merged_counts = Counter(item.id.repo for item in state.items.values() if item.state is ItemState.MERGED)
        repos = [repo for repo in repos if repo not in checked and merged_counts[repo] >= MIN_PULLS]
    by_name = {state.repositories[repo].snapshot.name: repo for repo in repos}
    return {name: by_name[name] for name in sorted(by_name, key=str)}


def _is_set(key: str, repo: RepoId, state: State) -> bool:
    find_setting = find_configured_base if key == "base_branches" else find_chosen_merge_method
    return find_setting(state, repo) is not None


async def _fetch_histories(terminal: Terminal, repositories: Iterable[RepoName]) -> Mapping[RepoName, MergeHistory]:
    """Raises Misconfigured and Outage."""
    batches = [*batched(repositories, MAX_REPOSITORIES_PER_REQUEST, strict=False)]
    calls = [build_merge_histories_call(batch) for batch in batches]
    try:
        async with (
            asyncio.timeout(TIMEOUT_SECONDS),
            open_github_as_user(terminal, terminal.load_settings(), "`ecos up`") as github,
        ):
            outcomes = await asyncio.gather(*map(github.send, calls))
    except TimeoutError:
        raise Outage(f"GitHub has not answered within {TIMEOUT_SECONDS} s") from None
    histories: dict[RepoName, MergeHistory] = {}
    for batch, outcome in zip(batches, outcomes, strict=True):
        histories |= read_merge_histories(outcome, batch)
    return histories


def _describe(convention: Convention) -> tuple[str, str, str]:
    setting = f"base {convention.value}" if convention.key == "base_branches" else convention.value
    evidence = f"{convention.matching_count} of its last {convention.total_count} pull requests"
    return str(convention.repository), setting, evidence


def _save(conventions: Sequence[Convention], file: Path) -> None:
    entries: dict[str, dict[str, str]] = {}
    for convention in conventions:
        entries.setdefault(convention.key, {})[str(convention.repository)] = convention.value
    if not entries:
        print_safe_text(f"ecos does not ask again. You can set `base_branches` and `merge_method` in {file}")
        return
    try:
        add_policy_entries(file, entries)
    except Misconfigured as error:
        print_safe_text(f"Your answer is not saved, since {error}")
    else:
        print_safe_text(f"Saved under {' and '.join(f'`{key}`' for key in entries)} in {file}")
