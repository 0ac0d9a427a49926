"""Describes the condition of a group as one member sees it, for ``ecos group status`` and ``/metrics``."""

from collections.abc import Callable, Iterator, Mapping
from copy import replace
from dataclasses import dataclass

from prometheus_client.core import GaugeMetricFamily, Metric
from prometheus_client.registry import Collector

from bot import __version__
from bot.cluster.group.member import GroupMember
from bot.consensus.pbft.committee import compute_quorum_size
from bot.record.group import GroupMemberSeat

ACTIVE_ROLES = ("leader", "follower", "primary", "backup", "executor")
"""The roles of members that count as up."""
LOST_DISKS_ADVICE = " If too many disks are lost, restore a backup: docs/reference/machines.md."


@dataclass(frozen=True, slots=True)
class MemberStatus:
    """The condition of one member: a row of ``ecos group status``."""

    name: str
    address: str
    repositories: tuple[str, ...]
    role: str = "down"
    """One of :data:`ACTIVE_ROLES`, "learner" while the member joins, or "down"."""
    entry: int | None = None
    """The index of the last log entry that the member has applied."""
    version: str | None = None
    """The version of ecos, if the member is connected. One of another version is refused, which ``note`` says."""
    same_state: bool | None = None
    """Whether it has the same state as the member that was asked."""
    same_app: bool | None = None
    """Whether it has the same App and webhook secret as the member that was asked."""
    note: str = ""
    lied: bool = False
    """Whether there is proof that the member has lied."""
    checks: bool = True
    """Whether the member is able to check the requests of a PBFT group."""

    @property
    def healthy(self) -> bool:
        agrees = bool(self.same_app) and self.same_state is not False
        return self.role in ACTIVE_ROLES and agrees and self.checks and not self.lied


@dataclass(frozen=True, slots=True)
class SignedVote:
    """A signed PBFT vote, with each field in hexadecimal digits."""

    digest: str
    message: str
    """The bytes that were signed. They contain ``digest``."""
    signature: str
    """The Ed25519 signature of the bytes in ``message``."""


@dataclass(frozen=True, slots=True)
class LieEvidence:
    """The evidence that a replica of a PBFT group signed two votes that contradict each other."""

    name: str
    what: str
    """A sentence that says what the replica did."""
    public_key: str
    votes: tuple[SignedVote, SignedVote]


@dataclass(frozen=True, slots=True)
class GroupStatus:
    """The condition of a whole group, as one member sees it."""

    group: str
    engine: str
    asked: str
    """The name of the member whose view this is."""
    leader: str | None
    """The name of the leader. With PBFT, it is the primary."""
    term: int
    """The current term. With PBFT, it is the primary's view."""
    acting: bool
    """Whether the leader decides and writes."""
    spare: int
    """How many more members may fail."""
    healthy: bool
    version: str | None
    members: tuple[MemberStatus, ...]
    lies: tuple[LieEvidence, ...] = ()


def build_group_status(member: GroupMember, problems: Mapping[str, str]) -> GroupStatus:
    """Return the status of a Raft or etcd group as ``member`` sees it.

    ``problems`` maps the name of a member to the reason why there is no connection to it.
    """
    roster, electorate, reports = member.roster, member.engine.electorate, member.reports.current
    rows = tuple(_build_member_status(member, seat, problems) for seat in roster.seats.values())
    leader = roster.joined.get(member.leader) if member.leader else None
    acting = leader is not None and member.leader in reports and reports[member.leader].able
    quorum_size = len(electorate.voters) // 2 + 1 if electorate else 1
    return GroupStatus(
        group=roster.group,
        engine="etcd" if electorate is None else "raft",
        asked=member.peers.me.name,
        leader=leader.name if leader else None,
        term=member.engine.get_status().term,
        acting=acting,
        spare=max(0, sum(row.role in ACTIVE_ROLES for row in rows) - quorum_size),
        healthy=acting and all(row.healthy for row in rows),
        version=roster.release or None,
        members=rows,
    )


def render_group_summary(status: GroupStatus) -> str:
    """Describe in a sentence or two who leads the group and how many members are up."""
    if status.engine == "pbft":
        return _render_pbft_summary(status)
    members_up = f"{sum(row.role in ACTIVE_ROLES for row in status.members)} of {len(status.members)} members are up"
    if joining := sum(row.role == "learner" for row in status.members):
        members_up += f" ({joining} more joining)"
    if not status.members:
        source = "etcd" if status.engine == "etcd" else "a member that leads"
        return f"{status.asked} has no log yet: it waits for {source}. Its own output, or another member, tells more."
    if status.leader is None:
        requirement = "etcd must answer" if status.engine == "etcd" else "a majority must be connected"
        return (
            f"{status.asked} knows no leader, and refuses webhooks: {members_up}, and {requirement}.{LOST_DISKS_ADVICE}"
        )
    if not status.acting:
        return f"{status.leader} leads, but decides nothing yet: {members_up}."
    return f"{status.leader} leads (term {status.term}). {members_up}; {status.spare or 'none'} of them may fail."


def has_pbft_quorum(status: GroupStatus) -> bool:
    """Return whether a quorum of a PBFT group's replicas is up. The first member is the executor and does not count."""
    replicas = status.members[1:]
    return sum(row.role in ACTIVE_ROLES for row in replicas) >= compute_quorum_size(len(replicas))


def _render_pbft_summary(status: GroupStatus) -> str:
    executor, *replicas = status.members
    up_count = sum(row.role in ACTIVE_ROLES for row in replicas)
    replicas_up, quorum_size = (f"{up_count} of {len(replicas)} replicas are up", compute_quorum_size(len(replicas)))
    liar_notes = "".join(f" {lie.name} has lied." for lie in status.lies)
    if not has_pbft_quorum(status):
        return f"Nothing is decided: {replicas_up}, and {quorum_size} are needed.{liar_notes}"
    if status.leader is None:
        return f"The replicas are changing their primary: {replicas_up}.{liar_notes}"
    if not status.acting:
        state = "is starting" if executor.role in ACTIVE_ROLES else "is down"
        return f"The executor {state}, so no webhook is checked and nothing is written: {replicas_up}.{liar_notes}"
    spare = f"{status.spare or 'no'} more" if liar_notes else status.spare or "none"
    tolerance = f"{spare} of them may fail"
    return f"{status.leader} is the primary (view {status.term}). {replicas_up}; {tolerance}.{liar_notes}"


def _build_member_status(member: GroupMember, seat: GroupMemberSeat, problems: Mapping[str, str]) -> MemberStatus:
    row, reports = MemberStatus(seat.name, seat.address, seat.repositories), member.reports.current
    me, electorate = member.peers.me, member.engine.electorate
    peer = next((identity for identity in (me, *member.peers.connected) if identity.serial == seat.serial), None)
    if peer is None or peer.replica not in reports or me.replica not in reports:
        return replace(row, note=problems.get(seat.name, "no answer"))
    report = reports[peer.replica]
    is_voter = peer.replica in (electorate.voters if electorate else member.roster.joined)
    same_state, joined = (report.has_same_state(reports[me.replica]), is_voter and not report.starting)
    peer_hashes, own_hashes = report.setup, member.settings_hashes
    same_app = peer_hashes.secrets == own_hashes.secrets or bool(peer_hashes.secrets & own_hashes.secrets)
    notes = {
        f"its ECOS_APP_ID or ECOS_WEBHOOK_SECRET differs from that of {me.name}": not same_app,
        f"its state differs from that of {me.name}": same_state is False,
        "has a new disk, and cannot vote before a leader admits it": not (is_voter or member.leader),
        "waits for a leader": not (joined or member.leader),
        "catches up with the log": not joined,
        "its ecosystem.yml is not in force": peer_hashes.policy not in ("", member.policy_hash),
    }
    return replace(
        row,
        role="leader" if peer.replica == member.leader else "follower" if joined else "learner",
        entry=report.applied,
        version=__version__,
        same_state=same_state,
        same_app=same_app,
        note=next((note for note, applies in notes.items() if applies), ""),
    )


@dataclass(frozen=True)
class GroupMetricsCollector(Collector):
    """Exports the status of the group as Prometheus gauges."""

    status: Callable[[], GroupStatus]

    def collect(self) -> Iterator[Metric]:
        status = self.status()
        for name, meaning, value in (
            ("leads", "1 if this member leads.", status.leader == status.asked),
            ("acting", "1 if the group has a leader that acts.", status.acting),
            ("healthy", "1 if it acts, and all members are up and agree.", status.healthy),
            ("spare", "Members that may still fail.", status.spare),
            ("term", "Rises with each new leader.", status.term),
            ("liars", "Replicas that signed contradicting votes.", len(status.lies)),
        ):
            yield GaugeMetricFamily(f"ecos_group_{name}", meaning, value)
