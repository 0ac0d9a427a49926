"""The dependencies that a split proposes for the issues that a plan has already.

``section.py`` writes them into the draft, ``approval.py`` reads the ticked ones, and ``links.py`` links them and
takes them back. ``../dependency_check.py`` says which may be linked. ``new_issues.py`` finds those that wait for a
proposed issue.
"""
