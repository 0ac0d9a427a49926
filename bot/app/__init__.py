"""Builds the real parts of a bot, connects them, and starts and stops them."""
