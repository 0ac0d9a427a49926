"""Gives commands access to their data: the ledger, the bot on this machine or another one, or a running demo."""
