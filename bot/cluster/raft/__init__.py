"""Runs the Raft protocol of ``bot/consensus/raft`` with a disk, a network and a clock."""
