"""Proposes the base and the merge method that the merged pull requests of a repository show."""
