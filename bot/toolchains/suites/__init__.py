"""Tells a project's tests from its code, and reads what a run of them prints.

``earlier.py`` says how to put the earlier tests on a commit's code, and ``output.py`` counts tests.
What differs between languages is the ``suite`` of each toolchain's row, which ``conventions.py`` defines.
"""
