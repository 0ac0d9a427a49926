"""How commands reach their data: the ledger, the bot on this machine or another, or a running demo."""
