"""Contains the work of a replica: ``decide/`` turns causes into decisions, ``act/`` writes on GitHub,
``sync/`` catches up.

``leader`` runs the workers. Only ``shell`` and ``runtime/`` use asyncio. Clock, random numbers, disk and
network are passed in as ``ports``. The ``rules/`` are pure: they never act, and none imports another.
"""
