"""One scan from its targets to its end: finds the repositories, opens the data folder, and reads."""

import asyncio
from collections.abc import Callable, Sequence
from dataclasses import dataclass, field
from functools import partial
from itertools import filterfalse

from bot.cli.client.targets import Target
from bot.cli.scan.github import Interrupted, ReadOnly
from bot.cli.scan.plans import PlanReader
from bot.cli.scan.readers import learn_readers
from bot.cli.scan.replica import scanning
from bot.cli.scan.repositories import Found, Repositories
from bot.cli.scan.scanner import REPOSITORIES, Scanner
from bot.config.policy import compute_policy_hash
from bot.config.settings import Settings
from bot.errors import UserMistake
from bot.orchestrator.inputs import upstream
from bot.record.inbound import LookDue
from bot.record.payload import PolicyAdopted
from bot.state.model import State
from bot.vocabulary import IssueId, IssueRef, RepoId

Shown = Callable[[str, int, int | None], None]
"""Is told what a scan has read so far, and how many of how many steps it has done."""


@dataclass(slots=True)
class Session:
    """``wanted``: which repositories of an owner to read. ``left_out``: the others.

    ``repos``: those that are read whole. ``plans``: the issues among the targets.
    ``failure``: why it ended early. ``refused``: lists that GitHub does not show.
    """

    settings: Settings
    github: ReadOnly
    wanted: Callable[[Found], bool]
    reads_collaborators: bool = False
    selected: list[Found] = field(default_factory=list)
    left_out: list[Found] = field(default_factory=list)
    state: State = field(default_factory=State)
    repos: list[RepoId] = field(default_factory=list)
    plans: list[IssueId] = field(default_factory=list)
    failure: Interrupted | None = None
    refused: dict[RepoId, str] = field(default_factory=dict)

    async def run(self, targets: Sequence[Target], shown: Shown) -> None:
        """Raises UserMistake, Misconfigured, and Outage if nothing could be read."""
        repositories = Repositories(self.github)
        found = dict[Target, list[Found]]()
        for target in sorted(targets, key=lambda one: one.repo is not None):
            found[target] = await repositories.of_target(target)
            if not found[target]:
                raise UserMistake(
                    f"GitHub shows no repositories of {target}: check the name and the token"
                )
            if target.repo is None:
                found[target] = self._selected(target, found[target])
        host = found[targets[0]][0].host or self.settings.github_host
        async with scanning(self.settings.data_dir, self.github, host) as (
            context,
            around,
            replica,
        ):
            scanner = Scanner(context, around, self.github, repositories)
            reading = asyncio.create_task(self._read(scanner, found))
            try:
                while not (reading.done() or replica.done()):
                    await asyncio.wait(
                        {reading, replica}, timeout=0.2, return_when="FIRST_COMPLETED"
                    )
                    summary = (
                        f"{len(context.state.items):,} items, {self.github.requests:,} requests"
                    )
                    # Fewer repositories all end at about the same time, so a total would say little.
                    many = len(self.repos) > REPOSITORIES
                    shown(summary, scanner.steps, 2 * len(self.repos) if many else None)
                (replica if replica.done() else reading).result()
            except Interrupted as failure:
                self.failure = failure
            finally:
                reading.cancel()
                await asyncio.gather(reading, return_exceptions=True)
                self.state = context.state
                self.refused = scanner.refused

    def _selected(self, owner: Target, listed: list[Found]) -> list[Found]:
        """Raises UserMistake if none is."""
        self.left_out += filterfalse(self.wanted, listed)
        if selected := [*filter(self.wanted, listed)]:
            return selected
        if all(repository.read_only for repository in listed):
            raise UserMistake(
                f"No repository of {owner} is selected, and the token may push to none: "
                f"`ecos scan {owner}/REPO` reads one without writing"
            )
        raise UserMistake(
            f"No repository of {owner} is selected: check the names and topics, "
            "and that they are no forks or archived (docs/reference/configuration.md#select-repositories)"
        )

    async def _read(self, scanner: Scanner, found: dict[Target, list[Found]]) -> None:
        policy = self.settings.policy
        if policy is not None and compute_policy_hash(policy) != scanner.state.policy_hash:
            await scanner.context.propose(
                PolicyAdopted(compute_policy_hash(policy), policy), compute_policy_hash(policy)
            )
        await scanner.catch_up()
        owners = [target.owner for target in found if target.repo is None]
        listed = [one for some in found.values() for one in some]
        left_out = {one.snapshot.id for one in self.left_out} - {one.snapshot.id for one in listed}
        await scanner.install(listed, [*await scanner.gone(owners), *sorted(left_out)])
        self.selected = listed
        if self.reads_collaborators:
            await learn_readers(scanner, listed)
        whole = (one for target, some in found.items() if not target.number for one in some)
        self.repos = [*dict.fromkeys(one.snapshot.id for one in whole)]
        for item in [*upstream.list_followed_items(scanner.state)]:
            await scanner.say(LookDue(item))
        await scanner.import_all(self.repos)
        refs = [
            IssueRef(some[0].snapshot.name, target.number)
            for target, some in found.items()
            if target.number
        ]
        self.plans = await PlanReader(scanner).read(refs)
        await scanner.run_all(*(partial(scanner.list_plan_files, repo) for repo in self.repos))
