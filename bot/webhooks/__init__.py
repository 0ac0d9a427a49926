"""Implements ``POST /webhooks``, which verifies a delivery, translates it once, and appends it to the log."""
