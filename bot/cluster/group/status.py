"""The condition of a group as one member sees it: for ``ecos group status`` and ``/metrics``."""

from collections.abc import Callable, Iterator, Mapping
from dataclasses import dataclass, replace

from prometheus_client.core import GaugeMetricFamily, Metric
from prometheus_client.registry import Collector

from bot.cluster.group.member import Member
from bot.consensus.pbft.committee import quorum
from bot.record.group import Seat

UP = ("leader", "follower", "primary", "backup", "executor")
LOST = " If too many disks are lost, restore a backup: docs/machines.md."


@dataclass(frozen=True, slots=True)
class Row:
    """``role``: one of :data:`UP`, learner (it joins) or down. ``same_state``, ``same_app``: as the member that was
    asked; the second includes the webhook secret. ``lied``: there is proof of that. ``checks``: it is able to check
    the requests of a PBFT group.
    """

    name: str
    address: str
    repositories: tuple[str, ...]
    role: str = "down"
    entry: int | None = None
    version: str | None = None
    same_state: bool | None = None
    same_app: bool | None = None
    note: str = ""
    lied: bool = False
    checks: bool = True

    @property
    def healthy(self) -> bool:
        agrees = bool(self.same_app) and self.same_state is not False
        return self.role in UP and agrees and self.checks and not self.lied


@dataclass(frozen=True, slots=True)
class SignedVote:
    """In hexadecimal digits. ``signature``: Ed25519, of the bytes in ``message``, which contain ``digest``."""

    digest: str
    message: str
    signature: str


@dataclass(frozen=True, slots=True)
class Lie:
    """A replica of a PBFT group signed two ``votes`` that contradict each other. ``what``: a sentence on that."""

    name: str
    what: str
    public_key: str
    votes: tuple[SignedVote, SignedVote]


@dataclass(frozen=True, slots=True)
class GroupStatus:
    """``asked``: whose view this is. ``acting``: the leader decides and writes. ``spare``: how many more may fail.

    With PBFT, ``leader`` is the primary, and ``term`` its view.
    """

    group: str
    engine: str
    asked: str
    leader: str | None
    term: int
    acting: bool
    spare: int
    healthy: bool
    version: str | None
    members: tuple[Row, ...]
    lies: tuple[Lie, ...] = ()


def status_of(member: Member, problems: Mapping[str, str]) -> GroupStatus:
    """``problems``: why there is no connection, by name."""
    roster, electorate, up = member.roster, member.engine.electorate, member.reports.current
    rows = tuple(_row(member, seat, problems) for seat in roster.seats.values())
    leader = roster.joined.get(member.leader) if member.leader else None
    acting = leader is not None and member.leader in up and up[member.leader].able
    needed = len(electorate.voters) // 2 + 1 if electorate else 1
    return GroupStatus(
        group=roster.group,
        engine="etcd" if electorate is None else "raft",
        asked=member.peers.me.name,
        leader=leader.name if leader else None,
        term=member.engine.get_status().term,
        acting=acting,
        spare=max(0, sum(row.role in UP for row in rows) - needed),
        healthy=acting and all(row.healthy for row in rows),
        version=str(roster.version) if roster.version else None,
        members=rows,
    )


def summary(status: GroupStatus) -> str:
    if status.engine == "pbft":
        return _of_pbft(status)
    up = f"{sum(row.role in UP for row in status.members)} of {len(status.members)} members are up"
    if joining := sum(row.role == "learner" for row in status.members):
        up += f" ({joining} more joining)"
    if not status.members:
        source = "etcd" if status.engine == "etcd" else "a member that leads"
        return f"{status.asked} has no log yet: it waits for {source}. Its own output, or another member, tells more."
    if status.leader is None:
        needed = "etcd must answer" if status.engine == "etcd" else "a majority must be connected"
        return f"{status.asked} knows no leader, and refuses webhooks: {up}, and {needed}.{LOST}"
    if not status.acting:
        return f"{status.leader} leads, but decides nothing yet: {up}."
    return f"{status.leader} leads (term {status.term}). {up}; {status.spare or 'none'} of them may fail."


def has_quorum(status: GroupStatus) -> bool:
    """Of a PBFT group, whose first member is the executor."""
    replicas = status.members[1:]
    return sum(row.role in UP for row in replicas) >= quorum(len(replicas))


def _of_pbft(status: GroupStatus) -> str:
    executor, *replicas = status.members
    count = sum(row.role in UP for row in replicas)
    up, needed = f"{count} of {len(replicas)} replicas are up", quorum(len(replicas))
    lied = "".join(f" {one.name} has lied." for one in status.lies)
    if not has_quorum(status):
        return f"Nothing is decided: {up}, and {needed} are needed.{lied}"
    if status.leader is None:
        return f"The replicas are changing their primary: {up}.{lied}"
    if not status.acting:
        state = "is starting" if executor.role in UP else "is down"
        return f"The executor {state}, so no webhook is checked and nothing is written: {up}.{lied}"
    spare = f"{status.spare or 'no'} more" if lied else status.spare or "none"
    more = f"{spare} of them may fail"
    return f"{status.leader} is the primary (view {status.term}). {up}; {more}.{lied}"


def _row(member: Member, seat: Seat, problems: Mapping[str, str]) -> Row:
    row, up = Row(seat.name, seat.address, seat.repositories), member.reports.current
    me, electorate, agreed = member.peers.me, member.engine.electorate, member.roster.version
    peer = next((one for one in (me, *member.peers.connected) if one.serial == seat.serial), None)
    if peer is None or peer.replica not in up or me.replica not in up:
        return replace(row, note=problems.get(seat.name, "no answer"))
    report = up[peer.replica]
    votes = peer.replica in (electorate.voters if electorate else member.roster.joined)
    same, joined = report.agrees(up[me.replica]), votes and not report.starting
    theirs, own = report.setup, member.setup
    same_app = theirs.secrets == own.secrets or bool(theirs.secrets & own.secrets)
    notes = {
        f"its ECOS_APP_ID or ECOS_WEBHOOK_SECRET differs from that of {me.name}": not same_app,
        "its ecos is too old for this group": not report.version.can_read(agreed),
        f"its state differs from that of {me.name}": same is False,
        "has a new disk, and cannot vote before a leader admits it": not (votes or member.leader),
        "waits for a leader": not (joined or member.leader),
        "catches up with the log": not joined,
        "waits until all have the newer ecos": report.version != agreed,
        "its ecosystem.yml is not in force": theirs.policy not in ("", member.policy_hash),
    }
    return replace(
        row,
        role="leader" if peer.replica == member.leader else "follower" if joined else "learner",
        entry=report.applied,
        version=f"{report.release} ({report.version})",
        same_state=same,
        same_app=same_app,
        note=next((note for note, holds in notes.items() if holds), ""),
    )


@dataclass(frozen=True)
class GroupMeters(Collector):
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
