"""The messages, checks and sentences of a preflight that both the runner and the bot use.

The bot's own part is in ``bot/features/oversight/preflight/``.
"""
