"""Chooses the set-up and test commands that ecos proposes for a repository, from the checks that its files suggest."""
