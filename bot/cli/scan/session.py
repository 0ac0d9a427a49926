"""Runs one scan from start to end: finds the targets' repositories, opens the data folder, and reads GitHub into it."""

import asyncio
from collections.abc import Callable, Sequence
from dataclasses import dataclass, field
from functools import partial
from itertools import filterfalse

from bot.basics.errors import UserMistake
from bot.basics.vocabulary import IssueId, IssueRef, RepoId
from bot.cli.client.targets import ScanTarget
from bot.cli.scan.github import ReadOnlyGitHub, ScanInterrupted
from bot.cli.scan.plans import PlanReader
from bot.cli.scan.readers import record_repository_readers
from bot.cli.scan.replica import run_scan_replica
from bot.cli.scan.repositories import Found, RepositoryFinder
from bot.cli.scan.scanner import MAX_CONCURRENT_REPOSITORIES, Scanner
from bot.config.settings import Settings
from bot.orchestrator.inputs import upstream
from bot.record.inbound import ItemPollDue
from bot.record.policy import TRIAL_NAMES
from bot.state.model import State

ProgressCallback = Callable[[str, int, int | None], None]
"""A function that gets a summary of what a scan has read, the number of finished steps, and their total if known."""


@dataclass(slots=True)
class ScanSession:
    """One scan: its settings, and once it has run, its results."""

    settings: Settings
    github: ReadOnlyGitHub
    is_selected: Callable[[Found], bool]
    """Says which repositories of an owner to read."""
    is_set_up: bool = False
    """Whether this scan is for ``ecos init``. It reads collaborators, and leaves a failing repository to the bot."""
    reads_manifests: bool = False
    selected: list[Found] = field(default_factory=list)
    """The repositories that the targets name, or that ``is_selected`` accepted."""
    left_out: list[Found] = field(default_factory=list)
    """The owners' repositories that ``is_selected`` rejected."""
    blocked: list[Found] = field(default_factory=list)
    """The repositories that would be selected, but that GitHub has blocked or keeps failing for."""
    state: State = field(default_factory=State)
    repos: list[RepoId] = field(default_factory=list)
    """The repositories that are read completely."""
    plans: list[IssueId] = field(default_factory=list)
    """The issues among the targets."""
    failure: ScanInterrupted | None = None
    """The reason why the scan ended early, if it did."""
    refused_lists: dict[RepoId, str] = field(default_factory=dict)
    """For each repository of which GitHub refuses to show a list, the name of that list."""

    async def run(self, targets: Sequence[ScanTarget], on_progress: ProgressCallback) -> None:
        """Scan ``targets``, report the progress to ``on_progress``, and keep the results in this session.

        Raises UserMistake or Misconfigured, and Outage if nothing could be read.
        """
        repositories = RepositoryFinder(self.github)
        repositories_by_target = dict[ScanTarget, list[Found]]()
        for target in sorted(targets, key=lambda target: target.repo is not None):
            repositories_by_target[target] = await repositories.find_for_target(target)
            if not repositories_by_target[target]:
                raise UserMistake(f"GitHub shows no repositories of {target}: check the name and the token")
            if target.repo is None:
                repositories_by_target[target] = self._select_repositories(target, repositories_by_target[target])
        host = repositories_by_target[targets[0]][0].host or self.settings.github_host
        async with run_scan_replica(self.settings.data_dir, self.github, host) as (context, dependencies, replica_task):
            scanner = Scanner(context, dependencies, self.github, repositories)
            read_task = asyncio.create_task(self._read_targets(scanner, repositories_by_target))
            try:
                while not (read_task.done() or replica_task.done()):
                    await asyncio.wait({read_task, replica_task}, timeout=0.2, return_when="FIRST_COMPLETED")
                    summary = f"{len(context.state.items):,} items, {self.github.request_count:,} requests"
                    # Fewer repositories all end at about the same time, so a total would say little.
                    has_many = len(self.repos) > MAX_CONCURRENT_REPOSITORIES
                    on_progress(summary, scanner.steps_done, 2 * len(self.repos) if has_many else None)
                (replica_task if replica_task.done() else read_task).result()
            except ScanInterrupted as failure:
                self.failure = failure
            finally:
                read_task.cancel()
                await asyncio.gather(read_task, return_exceptions=True)
                self.state = context.state
                self.refused_lists = scanner.refused_lists

    def _select_repositories(self, owner: ScanTarget, listed: list[Found]) -> list[Found]:
        """Return the selected ones of an owner's repositories, and add the others to ``left_out``.

        Raises UserMistake if none is selected.
        """
        self.left_out += filterfalse(self.is_selected, listed)
        if selected := [*filter(self.is_selected, listed)]:
            return selected
        if all(repository.read_only for repository in listed):
            raise UserMistake(
                f"No repository of {owner} is selected, and the token may push to none.\n"
                f"  Read one without writing: `ecos scan {owner}/REPO`"
            )
        raise UserMistake(
            f"No repository of {owner} is selected: check the names and topics, "
            f"and that the repositories are neither forks nor archived, nor named {TRIAL_NAMES} "
            "(docs/reference/configuration.md#select-repositories)"
        )

    async def _read_targets(self, scanner: Scanner, repositories_by_target: dict[ScanTarget, list[Found]]) -> None:
        """Record the policy and the repositories, import those that are read completely, and then read the
        single plans.
        """
        await scanner.adopt_policy(self.settings.policy)
        await scanner.catch_up()
        owners = [target.owner for target in repositories_by_target if target.repo is None]
        listed = [repository for repositories in repositories_by_target.values() for repository in repositories]
        left_out = {repository.snapshot.id for repository in self.left_out} - {
            repository.snapshot.id for repository in listed
        }
        await scanner.install_repositories(
            listed, [*await scanner.list_vanished_repositories(owners), *sorted(left_out)]
        )
        self.selected = listed
        if self.is_set_up:
            self.github.dispensable_repositories = {repository.snapshot.name.casefold() for repository in listed}
            await record_repository_readers(scanner, listed)
        fully_read = (
            repository
            for target, repositories in repositories_by_target.items()
            if not target.number
            for repository in repositories
        )
        self.repos = [*dict.fromkeys(repository.snapshot.id for repository in fully_read)]
        for item in [*upstream.list_followed_items(scanner.state)]:
            await scanner.submit_inbound(ItemPollDue(item))
        await scanner.import_all(self.repos)
        self._leave_out_blocked_repositories(scanner)
        refs = [
            IssueRef(repositories[0].snapshot.name, target.number)
            for target, repositories in repositories_by_target.items()
            if target.number
        ]
        self.plans = await PlanReader(scanner).read_plans(refs)
        await scanner.run_import_tasks(*(partial(scanner.record_plan_files, repo) for repo in self.repos))
        if self.reads_manifests:
            await scanner.record_uses(self.repos)

    def _leave_out_blocked_repositories(self, scanner: Scanner) -> None:
        """Move the repositories that GitHub has blocked to ``blocked``. Raises UserMistake if no other is left.

        Their imports stay unfinished, so the next scan tries them again.
        """
        blocked = {
            repository.snapshot.id: repository
            for repository in self.selected
            if repository.snapshot.name.casefold() in self.github.blocked_repositories
        }
        self.blocked = [*blocked.values()]
        self.selected = [repository for repository in self.selected if repository.snapshot.id not in blocked]
        self.repos = [repo for repo in self.repos if repo not in blocked]
        for repo in blocked:
            scanner.refused_lists.pop(repo, None)
        if not self.selected:
            raise UserMistake(" ".join((*self.describe_blocked(), "No other repository is selected.")))

    def describe_blocked(self) -> list[str]:
        """Return a note for each repository that GitHub has blocked, or keeps failing for."""
        return [
            f"GitHub keeps failing for {name} ({failure}), so it is left out for now. The running bot tries it again."
            if (failure := self.github.failing_repositories.get(name.casefold()))
            else f"GitHub has blocked {name}, so it was not read. Its page on GitHub says why."
            for name in (repository.snapshot.name for repository in self.blocked)
        ]
