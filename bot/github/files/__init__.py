"""Reads the files of a repository: one by its path, or all of a commit."""
