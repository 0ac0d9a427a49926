"""The Yjs documents of sessions: their updates are checked, stored, merged, and spread by gossip."""
