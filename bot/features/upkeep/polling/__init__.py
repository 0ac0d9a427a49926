"""Polling: finds what changed on GitHub by asking, and logs it as the webhooks that GitHub would have sent.

``worker.py`` runs the polling, and ``schedule.py`` says when. ``repository.py`` polls one repository: it
reads the lists of changes (``lists.py``), collects the details of each changed item (``threads.py``), and
logs the resulting payloads (``webhooks.py``). ``comparing.py`` looks for the changes that no list shows.
"""
