"""Raft keeps one log that a majority of replicas agree on. They may crash and lose messages, but must not lie.

``node.RaftNode`` is the state machine. Call ``step`` with a message, or ``tick`` or ``propose``. Then carry
out what ``take_ready`` returns, in order, and call ``advance``. ``step.py`` lists the rules. Sections (§) are
those of Ongaro's dissertation, "Consensus: Bridging Theory and Practice" (2014). The timing of messages
follows etcd/raft.
"""
