"""One scan from its targets to its end: finds the repositories, opens the data folder, and reads."""

import asyncio
from collections.abc import Callable, Sequence
from dataclasses import dataclass, field

from bot.cli.scan.github import Interrupted, ReadOnly
from bot.cli.scan.plans import PlanReader
from bot.cli.scan.replica import scanning
from bot.cli.scan.repositories import Found, Repositories
from bot.cli.scan.scanner import REPOSITORIES, Scanner
from bot.cli.scan.targets import Target
from bot.config.policy import policy_hash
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
    """``repos``: those that are read whole. ``plans``: the issues among the targets.

    ``failure``: why it ended early. ``refused``: lists that GitHub does not show.
    """

    settings: Settings
    github: ReadOnly
    state: State = field(default_factory=State)
    repos: list[RepoId] = field(default_factory=list)
    plans: list[IssueId] = field(default_factory=list)
    failure: Interrupted | None = None
    refused: dict[RepoId, str] = field(default_factory=dict)

    async def run(self, targets: Sequence[Target], shown: Shown) -> None:
        """Raises UserMistake, Misconfigured, and Outage if nothing could be read."""
        repositories, found = Repositories(self.github), dict[Target, list[Found]]()
        for target in sorted(targets, key=lambda one: one.repo is not None):
            found[target] = await repositories.of_target(target)
            if not found[target]:
                raise UserMistake(
                    f"GitHub shows no repositories of {target}: check the name and the token"
                )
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
                    many = len(self.repos) > REPOSITORIES  # fewer all end at about the same time
                    shown(summary, scanner.steps, 2 * len(self.repos) if many else None)
                (replica if replica.done() else reading).result()
            except Interrupted as failure:
                self.failure = failure
            finally:
                reading.cancel()
                await asyncio.gather(reading, return_exceptions=True)
                self.state, self.refused = context.state, scanner.refused

    async def _read(self, scanner: Scanner, found: dict[Target, list[Found]]) -> None:
        policy = self.settings.policy
        if policy is not None and policy_hash(policy) != scanner.state.policy_hash:
            await scanner.context.propose(
                PolicyAdopted(policy_hash(policy), policy), policy_hash(policy)
            )
        await scanner.catch_up()
        owners = [target.owner for target in found if target.repo is None]
        await scanner.install(
            [one for some in found.values() for one in some], await scanner.gone(owners)
        )
        whole = (one for target, some in found.items() if not target.number for one in some)
        self.repos = [*dict.fromkeys(one.snapshot.id for one in whole)]
        for item in [*upstream.followed(scanner.state)]:
            await scanner.say(LookDue(item))
        await scanner.import_all(self.repos)
        refs = [
            IssueRef(some[0].snapshot.name, target.number)
            for target, some in found.items()
            if target.number
        ]
        self.plans = await PlanReader(scanner).read(refs)
