"""Checks the design of a set-up, for ``ecos wazaa``. ``bot/cli/checkup/architecture.py`` describes the set-up."""
