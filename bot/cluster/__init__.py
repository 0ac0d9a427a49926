"""What only several replicas need: the engines of Raft, etcd and PBFT, TLS between members, and the life of a group."""
