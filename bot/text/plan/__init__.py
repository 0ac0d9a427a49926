"""Contains the parts of the parser for a plan's outline. ``bot.text.outline`` is the entry point."""
