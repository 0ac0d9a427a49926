"""Replicates the log: the Raft, etcd and PBFT engines, TLS between members, gossip, and the management of a group."""
