"""Checks, reloads and completes the user's profiles. ``bot/runner/agents/profiles.py`` defines and reads them."""
