"""The condition of a PBFT group as one member sees it, with the proofs of lies."""

from collections.abc import Mapping
from dataclasses import dataclass, replace

from bot.cluster.pbft.requests import replica_of
from bot.config.pbft import PbftFile
from bot.consensus.pbft.committee import EXECUTOR, Committee
from bot.consensus.pbft.member import Member
from bot.consensus.pbft.messages import Phase, Proof, Vote
from bot.consensus.quorum import NodeId
from bot.group.reports import Report
from bot.group.status import UP, GroupStatus, Lie, Row, SignedVote
from bot.vocabulary import ReplicaId


@dataclass(frozen=True, slots=True)
class Seen:
    """``reports``: what members say of themselves, true or not. ``problems``: why there is no connection, by name.

    ``refused``: as in ``Review``.
    """

    reports: Mapping[ReplicaId, Report]
    problems: Mapping[str, str]
    refused: Mapping[NodeId, tuple[int, str]]


def status_of(file: PbftFile, member: Member, seen: Seen) -> GroupStatus:
    committee = member.committee
    rows = tuple(_row(file, member, seen, one) for one in (EXECUTOR, *committee.replicas))
    up = [row for row in rows[1:] if row.role in UP]
    executor, own = (seen.reports.get(replica_of(one)) for one in (EXECUTOR, file.me))
    decides = len(up) >= committee.quorum and not member.changing
    acting = decides and executor is not None and executor.able
    return GroupStatus(
        group=file.group,
        engine="pbft",
        asked=file.name,
        leader=file.members[member.primary].name if decides else None,
        term=member.view,
        acting=acting,
        spare=max(0, sum(not row.lied for row in up) - committee.quorum),
        healthy=acting and all(row.healthy for row in rows),
        version=str(own.version) if own else None,
        members=rows,
        lies=tuple(_lie(file, committee, member.proofs[one]) for one in sorted(member.proofs)),
    )


def _row(file: PbftFile, member: Member, seen: Seen, node: NodeId) -> Row:
    party, lied = file.members[node], node in member.proofs
    row = Row(party.name, party.address, (), lied=lied)
    report, own = (seen.reports.get(replica_of(one)) for one in (node, file.me))
    if report is None or own is None:
        return replace(row, note=_plain(seen.problems.get(party.name, "no answer"), 200))
    same, same_app = report.agrees(own), bool(report.setup.secrets & own.setup.secrets)
    count, why = seen.refused.get(node, (0, ""))
    notes = {
        "it signed two votes that contradict each other": lied,
        f"its ECOS_APP_ID or ECOS_WEBHOOK_SECRET differs from that of {file.name}": not same_app,
        f"its ecos differs from that of {file.name}: all need the same version": report.version
        != own.version,
        f"its state differs from that of {file.name}": same is False,
        f"{file.name} has refused {count} of its requests; the last: {why}": count > 0,
        "waits for a quorum": report.starting,
    }
    primary = node == member.primary and not member.changing
    return replace(
        row,
        role="executor" if node == EXECUTOR else "primary" if primary else "backup",
        entry=report.applied,
        version=_plain(f"{report.release} ({report.version})", 60),
        same_state=same,
        same_app=same_app,
        note=next((note for note, holds in notes.items() if holds), ""),
    )


def _lie(file: PbftFile, committee: Committee, proof: Proof) -> Lie:
    def shown(vote: Vote) -> SignedVote:
        return SignedVote(vote.digest.hex(), committee.covered(vote).hex(), vote.signature.hex())

    vote, party = proof.first, file.members[proof.first.signer]
    if vote.phase is Phase.CHECKPOINT:
        what = f"signed two different checkpoints for batch {vote.seq}"
    else:
        proposed = vote.phase is Phase.PREPARE and vote.signer == committee.primary(vote.view)
        did = "proposed" if proposed else f"voted to {vote.phase.name.lower()}"
        what = f"{did} two different batches as number {vote.seq} in view {vote.view}"
    votes = shown(proof.first), shown(proof.second)
    return Lie(party.name, f"{party.name} {what}", party.public_key.hex(), votes)


def _plain(text: str, most: int) -> str:
    """Another member chose these words, and a terminal will show them."""
    return "".join(filter(str.isprintable, text[:most]))
