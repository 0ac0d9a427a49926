"""What a merge brings about: a pull request is done once its change is on the default branch, and closes issues.

``tracking`` keeps the branches of pull requests, and ``closing`` closes the issues that GitHub leaves open.
"""
