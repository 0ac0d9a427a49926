"""The texts in which the terminal and the dashboard advise operators about replicas that lie."""

from bot.cluster.group.status import GroupStatus
from bot.consensus.pbft.committee import compute_max_faulty, compute_quorum_size

HOW_TO_VERIFY = "In hexadecimal. Each message has an Ed25519 signature, and they differ only in their digests."


def describe_fault_tolerance(replica_count: int) -> str:
    """Return a sentence that says how many replicas of a group may fail, and how many may lie."""
    max_failures, max_liars = (replica_count - compute_quorum_size(replica_count), compute_max_faulty(replica_count))
    if max_failures == max_liars:
        return f"Of {replica_count} replicas, {max_liars} may lie or fail."
    return f"Of {replica_count} replicas, {max_failures} may fail, but only {max_liars} may lie."


def render_advice_on_lies(status: GroupStatus) -> str:
    """Return what the operator should do about the replicas that have lied, or an empty string if none has."""
    if not status.lies:
        return ""
    if len(status.lies) > (max_liars := compute_max_faulty(len(status.members) - 1)):
        return (
            f"{len(status.lies)} replicas have lied, and only {max_liars} may: "
            "the log may have forged entries. Stop the "
            "executor, check what ecos wrote, and make a new group without them from an earlier backup "
            "(docs/reference/machines.md#pbft)."
        )
    return (
        f"Tell whoever runs {' and '.join(lie.name for lie in status.lies)}: the key was stolen, ecos was changed, or "
        "the ledger was lost or replaced by an older one. To replace a replica, make a new group from a backup of "
        "the executor (docs/reference/machines.md#pbft)."
    )
