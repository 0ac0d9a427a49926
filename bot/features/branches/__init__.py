"""Merges: a pull request is done once its change is on the default branch, and may close issues.

``tracking`` keeps the branches of pull requests, and ``closing`` closes the issues that GitHub leaves open.
``inference`` finds the issues of a pull request by its title and its branch.
"""
