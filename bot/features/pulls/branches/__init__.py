"""Handles merges: a pull request is done once its change is in the base or the default branch.

``tracking`` records the branches of pull requests, and ``closing`` closes the issues that GitHub leaves open.
``inference`` finds the issues of a pull request from its title and its branch.
"""
