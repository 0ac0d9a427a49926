"""Keeps runners from acting for people whom their users have not named, until a named person allows it."""
