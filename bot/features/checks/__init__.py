"""Checks: pull requests show what they depend on, and whether that is done, so that nothing merges too early.

``findings`` says what a pull request waits for, ``verdict`` puts it into words, and ``wanted`` says when to write it.
``reruns`` answers the buttons, "re-run" and merge queues.
"""
