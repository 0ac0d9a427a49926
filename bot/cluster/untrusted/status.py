"""Describes the condition of a PBFT group as one member sees it, with the proofs of lies."""

from collections.abc import Callable, Iterator, Mapping
from copy import replace
from dataclasses import dataclass

from prometheus_client.core import CounterMetricFamily, Metric
from prometheus_client.registry import Collector

from bot import __version__
from bot.basics.vocabulary import ReplicaId
from bot.cluster.group.reports import Report
from bot.cluster.group.status import ACTIVE_ROLES, GroupStatus, LieEvidence, MemberStatus, SignedVote
from bot.cluster.pbft.requests import to_pbft_replica_id
from bot.config.pbft import PbftFile
from bot.consensus.pbft.committee import EXECUTOR, Committee
from bot.consensus.pbft.member import PbftMember
from bot.consensus.pbft.messages import Phase, Proof, Vote
from bot.consensus.quorum import NodeId

ReportsByReplica = Mapping[ReplicaId, Report]


@dataclass(frozen=True, slots=True)
class DroppedMessagesCollector(Collector):
    """Exports to Prometheus how many invalid messages this member has dropped, by reason."""

    dropped: Callable[[], Mapping[str, int]]

    def collect(self) -> Iterator[Metric]:
        family = CounterMetricFamily(
            "ecos_pbft_dropped", "Messages of other members that were invalid.", labels=["reason"]
        )
        for reason, count in sorted(self.dropped().items()):
            family.add_metric([reason], count)
        yield family


def build_pbft_status(
    file: PbftFile, member: PbftMember, reports: ReportsByReplica, problems: Mapping[str, str]
) -> GroupStatus:
    """Return the status of a PBFT group as ``member`` sees it.

    ``reports`` holds what the members say of themselves, which may be untrue. ``problems`` maps the name of a
    member to the reason why there is no connection to it.
    """
    committee = member.committee
    rows = tuple(
        _build_member_status(file, member, reports, problems, node) for node in (EXECUTOR, *committee.replicas)
    )
    replicas_up = [row for row in rows[1:] if row.role in ACTIVE_ROLES]
    executor_report = reports.get(to_pbft_replica_id(EXECUTOR))
    can_decide = len(replicas_up) >= committee.quorum_size and not member.in_view_change
    acting = can_decide and executor_report is not None and executor_report.able
    return GroupStatus(
        group=file.group,
        engine="pbft",
        asked=file.name,
        leader=file.members[member.primary].name if can_decide else None,
        term=member.view,
        acting=acting,
        spare=max(0, sum(not row.lied for row in replicas_up) - committee.quorum_size),
        healthy=acting and all(row.healthy for row in rows),
        version=__version__,
        members=rows,
        lies=tuple(_build_lie_evidence(file, committee, member.proofs[node]) for node in sorted(member.proofs)),
    )


def _build_member_status(
    file: PbftFile, member: PbftMember, reports: ReportsByReplica, problems: Mapping[str, str], node: NodeId
) -> MemberStatus:
    party, lied = file.members[node], node in member.proofs
    row = MemberStatus(party.name, party.address, (), lied=lied)
    report, own_report = (reports.get(to_pbft_replica_id(node_id)) for node_id in (node, file.me))
    if report is None or own_report is None:
        return replace(row, note=_sanitize_text(problems.get(party.name, "no answer"), 200))
    same_state, same_app = (report.has_same_state(own_report), bool(report.setup.secrets & own_report.setup.secrets))
    refusal_note = _describe_refusals(file, member, reports, node)
    notes = {
        "it signed two votes that contradict each other": lied,
        f"its ECOS_APP_ID or ECOS_WEBHOOK_SECRET differs from that of {file.name}": not same_app,
        f"its state differs from that of {file.name}": same_state is False,
        f"its last check of a request failed ({_sanitize_text(report.trouble, 200)}): see its log": report.trouble,
        refusal_note: refusal_note,
        "waits for a quorum": report.starting,
    }
    is_primary = node == member.primary and not member.in_view_change
    return replace(
        row,
        role="executor" if node == EXECUTOR else "primary" if is_primary else "backup",
        entry=report.applied,
        version=__version__,
        same_state=same_state,
        same_app=same_app,
        checks=not report.trouble,
        note=next((note for note, applies in notes.items() if applies), ""),
    )


def _describe_refusals(file: PbftFile, member: PbftMember, reports: ReportsByReplica, node: NodeId) -> str:
    """Return a note on how many requests of ``node`` the replicas refused, or an empty string if none.

    Only what f + 1 replicas report counts, so that a liar cannot blame an honest member.
    """
    refusal_rows = []
    for replica in member.committee.replicas:
        report = reports.get(to_pbft_replica_id(replica))
        refusals = (refusal[1:] for refusal in (report.refused if report else ()) if refusal[0] == node)
        refusal_rows.append((*next(refusals, (0, "")), file.members[replica].name))
    count, reason, reporter = sorted(refusal_rows)[-member.committee.max_faulty - 1]
    if count <= 0:
        return ""
    requests = "1 request" if count == 1 else f"{count} requests"
    return f"the replicas refused {requests} from it; {reporter} says: {_sanitize_text(reason, 200)}"


def _build_lie_evidence(file: PbftFile, committee: Committee, proof: Proof) -> LieEvidence:
    def to_signed_vote(vote: Vote) -> SignedVote:
        return SignedVote(vote.digest.hex(), committee.encode_for_signing(vote).hex(), vote.signature.hex())

    vote, party = proof.first, file.members[proof.first.signer]
    if vote.phase is Phase.CHECKPOINT:
        description = f"signed two different checkpoints for batch {vote.seq}"
    else:
        proposed = vote.phase is Phase.PREPARE and vote.signer == committee.get_primary(vote.view)
        verb = "proposed" if proposed else f"voted to {vote.phase.name.lower()}"
        description = f"{verb} two different batches as number {vote.seq} in view {vote.view}"
    votes = to_signed_vote(proof.first), to_signed_vote(proof.second)
    return LieEvidence(party.name, f"{party.name} {description}", party.public_key.hex(), votes)


def _sanitize_text(text: str, max_length: int) -> str:
    """Cut ``text`` to ``max_length`` and remove unprintable characters.

    Another member chose this text, and a terminal will show it.
    """
    return "".join(filter(str.isprintable, text[:max_length]))
