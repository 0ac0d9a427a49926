"""The bot's side of `ecos run`: attempts at issues, their limits, and the tokens that are valid for one issue."""
