"""Provides a log for replicas that do not trust each other. ``engine`` runs the protocol of ``bot/consensus/pbft/``."""
