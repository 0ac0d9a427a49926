"""Keeps a member with a newer ecos from writing what the others cannot read yet."""

import json
from collections.abc import AsyncIterator, Collection, Iterator, Sequence
from dataclasses import dataclass

from bot.cluster.group.roster import Roster
from bot.log.outcome import NotCommitted
from bot.log.port import Fence, Log, Receipt
from bot.orchestrator.rules.ruleset import RULES_VERSION
from bot.record import upcasters
from bot.record.entry import CommittedEntry, Proposal
from bot.record.group import ReleaseVersion
from bot.record.kind import ALL_KINDS
from bot.state.fold.evolve import FOLD_VERSION
from bot.vocabulary import Index


def own_version() -> ReleaseVersion:
    kinds = tuple((kind, upcasters.get_current_version(kind)) for kind in sorted(ALL_KINDS.rows))
    return ReleaseVersion(FOLD_VERSION, RULES_VERSION, kinds)


def oldest(versions: Collection[ReleaseVersion]) -> ReleaseVersion | None:
    """The one that all support."""
    return next((one for one in versions if all(other.can_read(one) for other in versions)), None)


@dataclass(frozen=True, slots=True)
class AgreedLog:
    """Implements ``Log``. It refuses entries with a kind that the group has not agreed on."""

    log: Log
    roster: Roster
    own: ReleaseVersion

    async def append(self, batch: Sequence[Proposal]) -> tuple[Receipt, ...]:
        agreed = self.roster.version
        if agreed is None:
            raise NotCommitted("this member has not joined its group yet")
        if agreed != self.own:
            known = dict(agreed.kinds)
            for kind, version in (used for one in batch for used in kinds_in(one)):
                if known.get(kind, 0) < version:
                    raise NotCommitted(f"{kind} needs the newer ecos on all members")
        return await self.log.append(batch)

    def follow_entries(self, after: Index) -> AsyncIterator[tuple[CommittedEntry, ...]]:
        return self.log.follow_entries(after)

    async def confirm_leadership(self, fence: Fence) -> None:
        await self.log.confirm_leadership(fence)


def kinds_in(proposal: Proposal) -> Iterator[tuple[str, int]]:
    """Its own kind and those of its parts, each with its version."""
    yield proposal.kind, upcasters.get_current_version(proposal.kind)
    values = [json.loads(proposal.payload)]
    for value in values:
        if isinstance(value, dict):
            if "kind" in value and "data" in value:
                yield value["kind"], value.get("version", 1)
            values += value.values()
        elif isinstance(value, list):
            values += value
