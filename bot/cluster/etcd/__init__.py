"""The agreed log on etcd. etcd holds the log; each replica copies it into its own ledger. ``layout`` lists the keys."""
