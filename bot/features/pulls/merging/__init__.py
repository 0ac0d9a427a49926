"""Merges pull requests in order: a person asks once, and ecos merges the commits that the person could see.

``tools/`` and ``commands.py`` make a request, which ``request/`` defines. ``guards/`` says what stops or delays each
pull request, ``predicting/`` has that answer for the views, and ``workers/`` waits and merges. The other folders each
find one kind of fact, such as ``checks/`` and ``testing/``.
"""
