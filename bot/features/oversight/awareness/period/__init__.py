"""Says for each plan what was finished since a time, what is new, what is blocked, and what comes next.

``status.py`` has the one answer. ``texts.py`` words it for the terminal and the digest, and ``description.py`` for
JSON and the dashboard.
"""
