"""What `ecos run` asks of the bot: attempts at issues, their limits, and the token of one issue."""
