"""Renders quorums and follower progress in the format of etcd/raft's test cases."""

from collections.abc import Collection, Mapping

from bot.basics.vocabulary import Index
from bot.consensus.quorum import NodeId
from bot.consensus.raft.progress import FollowerProgress


def render_quorum_chart(voters: Collection[NodeId], acked: Mapping[NodeId, Index]) -> str:
    """Render one bar for each voter, whose length is the number of voters that it is ahead of.

    A voter that has not acknowledged anything is shown as ``?``.
    """
    if not voters:
        return "<empty majority quorum>"
    width = len(voters)
    lines = [" " * (width + 4) + "idx"]
    for voter in sorted(voters):
        index = acked.get(voter)
        behind = sum(acked.get(other, Index(0)) < (index or 0) for other in voters)
        bar = "?" if index is None else "x" * behind + ">"
        lines.append(f"{bar:<{width + 1}} {index or 0:5}    (id={voter})")
    return "\n".join(lines)


def render_progress(progress: FollowerProgress) -> str:
    """Render what a leader knows about the replication progress of one follower."""
    parts = [f"{progress.state} match={progress.match} next={progress.next}"]
    parts += ["learner"] if progress.learner else []
    parts += ["paused"] if progress.is_paused else []
    parts += [f"pendingSnap={progress.pending_snapshot}"] if progress.pending_snapshot else []
    parts += [] if progress.active else ["inactive"]
    if progress.inflights:
        full = "[full]" * progress.inflights.is_full
        parts.append(f"inflight={len(progress.inflights)}{full}")
    return " ".join(parts)
