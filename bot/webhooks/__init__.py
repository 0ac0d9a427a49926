"""``POST /webhooks``: checks a delivery, translates it once, and appends it to the log."""
