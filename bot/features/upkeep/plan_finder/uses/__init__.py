"""Reads from the manifests of the base branches which repository uses which."""
