"""Reads the configuration files of repositories, so that settings stand where people keep them.

``ecosystem.yml`` in an owner's ``.github`` repository is for all repositories of that owner, ``.github/ecos.yml`` for
the repository that it is in. A pull request that changes one gets a check.
``bot/state/repo_settings.py`` says which settings apply where.
"""
