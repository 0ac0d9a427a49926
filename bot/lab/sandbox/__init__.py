"""A GitHub simulator: a world that maps request and time to response and webhooks, and a thin HTTP server around it.

The world does no IO, reads no clock and uses no random numbers. Nothing here may depend on how ecos decides: it imports
only types, errors, what the App asks for (``bot/github/app_permissions.py``), and the port that
``direct.py`` implements.
"""
