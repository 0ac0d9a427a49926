"""The ``PbftEngine`` of production under faults and with replicas that lie. Start with ``run.py``."""
