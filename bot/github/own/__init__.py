"""Distinguishes what ecos wrote with a user's token from what that user wrote. ``authorship.py`` makes that decision.

``port.py`` shows ecos's writes under a bot's account, so no rule needs to know the difference.
"""
