"""A gossip protocol among replicas, without IO. It spreads updates, presence and notifications, and decides nothing."""
