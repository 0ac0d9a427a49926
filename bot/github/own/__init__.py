"""Tells what ecos wrote with a user's token from what that user wrote. ``authorship.py`` decides it.

``port.py`` shows ecos's writes under a bot's account, so no rule knows the difference.
"""
