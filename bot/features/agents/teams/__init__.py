"""Forms teams and assigns tasks to workers. No result depends on the order of the input.

The formulas are in docs/dev/teams.md. The running bot calls them through ``planner.py``.
"""
