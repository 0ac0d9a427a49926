"""The condition of a PBFT group as one member sees it, with the proofs of lies."""

from collections.abc import Callable, Iterator, Mapping
from dataclasses import dataclass, replace

from prometheus_client.core import CounterMetricFamily, Metric
from prometheus_client.registry import Collector

from bot.cluster.group.reports import Report
from bot.cluster.group.status import UP, GroupStatus, Lie, Row, SignedVote
from bot.cluster.pbft.requests import replica_of
from bot.config.pbft import PbftFile
from bot.consensus.pbft.committee import EXECUTOR, Committee
from bot.consensus.pbft.member import Member
from bot.consensus.pbft.messages import Phase, Proof, Vote
from bot.consensus.quorum import NodeId
from bot.vocabulary import ReplicaId

Reports = Mapping[ReplicaId, Report]


@dataclass(frozen=True, slots=True)
class DropMeters(Collector):
    """The messages that this member dropped, by reason."""

    dropped: Callable[[], Mapping[str, int]]

    def collect(self) -> Iterator[Metric]:
        family = CounterMetricFamily(
            "ecos_pbft_dropped", "Messages of other members that were invalid.", labels=["reason"]
        )
        for reason, count in sorted(self.dropped().items()):
            family.add_metric([reason], count)
        yield family


def status_of(
    file: PbftFile, member: Member, reports: Reports, problems: Mapping[str, str]
) -> GroupStatus:
    """``reports``: what members say, true or not. ``problems``: why there is no connection, by name."""
    committee = member.committee
    rows = tuple(
        _row(file, member, reports, problems, one) for one in (EXECUTOR, *committee.replicas)
    )
    up = [row for row in rows[1:] if row.role in UP]
    executor, own = (reports.get(replica_of(one)) for one in (EXECUTOR, file.me))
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


def _row(
    file: PbftFile, member: Member, reports: Reports, problems: Mapping[str, str], node: NodeId
) -> Row:
    party, lied = file.members[node], node in member.proofs
    row = Row(party.name, party.address, (), lied=lied)
    report, own = (reports.get(replica_of(one)) for one in (node, file.me))
    if report is None or own is None:
        return replace(row, note=_plain(problems.get(party.name, "no answer"), 200))
    same, same_app = report.agrees(own), bool(report.setup.secrets & own.setup.secrets)
    same_version, refused = report.version == own.version, _refused(file, member, reports, node)
    notes = {
        "it signed two votes that contradict each other": lied,
        f"its ECOS_APP_ID or ECOS_WEBHOOK_SECRET differs from that of {file.name}": not same_app,
        f"its ecos differs from that of {file.name}: all need the same version": not same_version,
        f"its state differs from that of {file.name}": same is False,
        f"its last check of a request failed ({_plain(report.trouble, 200)}): see its log": report.trouble,
        refused: refused,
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
        checks=not report.trouble,
        note=next((note for note, holds in notes.items() if holds), ""),
    )


def _refused(file: PbftFile, member: Member, reports: Reports, node: NodeId) -> str:
    """Only what f + 1 replicas report, so that a liar cannot blame an honest member."""
    lines = []
    for replica in member.committee.replicas:
        report = reports.get(replica_of(replica))
        found = (one[1:] for one in (report.refused if report else ()) if one[0] == node)
        lines.append((*next(found, (0, "")), file.members[replica].name))
    count, why, by = sorted(lines)[-member.committee.faulty - 1]
    if count <= 0:
        return ""
    requests = "1 request" if count == 1 else f"{count} requests"
    return f"the replicas refused {requests} from it; {by} says: {_plain(why, 200)}"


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
