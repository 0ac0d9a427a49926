"""Checks: pull requests show what they depend on, and whether that is done, so that nothing merges too early.

``verdict`` puts into words what a pull request waits for, and ``wanted`` says when to write it.
``reruns`` answers the buttons, "re-run" and merge queues.
"""
