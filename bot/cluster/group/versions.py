"""Keeps a member with a newer ecos from writing entries that the other members cannot read yet."""

import json
from collections.abc import AsyncIterator, Collection, Iterator, Sequence
from dataclasses import dataclass

from bot.basics.vocabulary import Index
from bot.cluster.group.roster import MemberRoster
from bot.log.errors import NotCommitted
from bot.log.port import Fence, Log, Receipt
from bot.orchestrator.rules.ruleset import RULES_VERSION
from bot.record import upcasters
from bot.record.entry import CommittedEntry, Proposal
from bot.record.group import SupportedLogVersions
from bot.record.kind import ALL_KINDS
from bot.state.fold.evolve import FOLD_VERSION


def get_own_version() -> SupportedLogVersions:
    """Return the versions of the fold, the rules and each kind of entry in this ecos."""
    kinds = tuple((kind, upcasters.get_current_version(kind)) for kind in sorted(ALL_KINDS.rows))
    return SupportedLogVersions(FOLD_VERSION, RULES_VERSION, kinds)


def find_common_version(versions: Collection[SupportedLogVersions]) -> SupportedLogVersions | None:
    """Return the one of ``versions`` that all the others support, or None if there is none."""
    return next((version for version in versions if all(other.can_read(version) for other in versions)), None)


@dataclass(frozen=True, slots=True)
class VersionCheckedLog:
    """A ``Log`` that refuses entries whose kind, or version of that kind, the group has not agreed on."""

    log: Log
    roster: MemberRoster
    own: SupportedLogVersions
    """The version of this member's ecos."""

    async def append(self, batch: Sequence[Proposal]) -> tuple[Receipt, ...]:
        agreed = self.roster.version
        if agreed is None:
            raise NotCommitted("this member has not joined its group yet")
        if agreed != self.own:
            agreed_kinds = dict(agreed.kinds)
            for kind, version in (used for proposal in batch for used in iter_kind_versions(proposal)):
                if agreed_kinds.get(kind, 0) < version:
                    raise NotCommitted(f"{kind} needs the newer ecos on all members")
        return await self.log.append(batch)

    def follow_entries(self, after: Index) -> AsyncIterator[tuple[CommittedEntry, ...]]:
        return self.log.follow_entries(after)

    async def confirm_leadership(self, fence: Fence) -> None:
        await self.log.confirm_leadership(fence)


def iter_kind_versions(proposal: Proposal) -> Iterator[tuple[str, int]]:
    """Yield the kind of ``proposal`` and the kinds of its nested parts, each with its version."""
    yield proposal.kind, upcasters.get_current_version(proposal.kind)
    values = [json.loads(proposal.payload)]
    for value in values:
        if isinstance(value, dict):
            if "kind" in value and "data" in value:
                yield value["kind"], value.get("version", 1)
            values += value.values()
        elif isinstance(value, list):
            values += value
