"""Runs ecos as a replica or as the executor of a PBFT group, whose replicas do not trust each other.

See docs/dev/consensus.md#pbft.
"""
