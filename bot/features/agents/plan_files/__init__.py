"""Handles plans in files: `ecos split REPO:PATH` makes a master issue from a file, or updates that issue.

The file is never written. ``plan_text.py`` turns the file into the issue's text, with the help of
``defusing.py`` and ``shortening.py``. ``bot.text.plan.source_mark`` defines the mark by which the issue is
found again, and ``merging.py`` says what an update keeps. ``service/`` reads the file and puts the request
into the log, and ``rules.py`` decides it. ``scan_view.py`` shows such issues, and those of splits, to `ecos
scan`.

A typed sentence or a pasted plan takes the same way, as a file without a path: see ``service/typed.py``.
"""
