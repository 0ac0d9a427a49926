"""Reads stories. Those that ship with ecos are the YAML files here."""
