"""Connections between the members of a group: TCP with mutual TLS."""
