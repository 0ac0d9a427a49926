"""Records the results of CI, finds out why a check failed, and re-runs checks.

``state/feature_tables/ci_runs.py`` draws the conclusions from these results.
"""
