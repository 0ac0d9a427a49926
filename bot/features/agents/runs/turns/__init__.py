"""Says whose turn it is at each open piece of work that agents were asked to do, and why. Nothing here does IO.

``finder.py`` has that answer. For work that could begin, ``runners.py`` asks ``start.py`` about each runner, as the
selector does. That builds on ``guard.py``, which the log checks again, and on ``eligibility.py``, which the report of
performance uses too.
"""
