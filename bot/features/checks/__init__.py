"""Checks: pull requests show what they depend on, and whether that is done, so that nothing merges too early.

``findings`` says what a pull request waits for, ``report`` puts it into words, and ``wanted`` says
when to write it. ``asked`` answers the buttons, "re-run" and merge queues. ``plan`` says in which order they can
merge.
"""
