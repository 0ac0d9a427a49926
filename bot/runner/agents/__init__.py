"""Starts and watches coding agents.

``profiles`` describes how to start each agent, ``launch`` builds the command, and ``supervise`` runs it.
"""
