"""What the terminal and the dashboard tell operators about lies."""

from bot.cluster.group.status import GroupStatus
from bot.consensus.pbft.committee import faulty, quorum

HOW_TO_VERIFY = (
    "In hexadecimal. Each message has an Ed25519 signature, and they differ only in their digests."
)


def tolerance(replicas: int) -> str:
    spare, liars = replicas - quorum(replicas), faulty(replicas)
    if spare == liars:
        return f"Of {replicas} replicas, {liars} may lie or fail."
    return f"Of {replicas} replicas, {spare} may fail, but only {liars} may lie."


def after_lies(status: GroupStatus) -> str:
    """What to do. Empty if nobody has lied."""
    if not status.lies:
        return ""
    if len(status.lies) > (most := faulty(len(status.members) - 1)):
        return (
            f"{len(status.lies)} replicas have lied, and only {most} may: the log may have forged entries. Stop the "
            "executor, check what ecos wrote, and make a new group without them from an earlier backup "
            "(docs/machines.md#pbft)."
        )
    return (
        f"Tell whoever runs {' and '.join(one.name for one in status.lies)}: the key was stolen, ecos was changed, or "
        "the ledger was lost or replaced by an older one. To replace a replica, make a new group from a backup of "
        "the executor (docs/machines.md#pbft)."
    )
