"""Gives pull requests a check run that shows their dependencies and whether these are done.

The aim is that nothing merges too early. ``rendering`` puts into words what a pull request waits for, and
``check_run_builder`` decides when to write the check. ``reruns`` handles the check's buttons, "re-run" and
merge queues.
"""
