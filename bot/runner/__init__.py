"""``ecos run``: starts coding agents on ready work, supervises them, and opens pull requests.

The runner is a client of the bot's public operations. It never merges.
"""
