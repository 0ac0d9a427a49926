"""Polling: finds what changed on GitHub by asking, and logs it as the webhooks that GitHub would have sent.

``worker.py`` runs it, and ``schedule.py`` says when. ``repository.py`` polls one repository: it reads ``lists.py``,
completes ``threads.py``, and logs ``webhooks.py``. ``comparing.py`` looks for what no list shows.
"""
