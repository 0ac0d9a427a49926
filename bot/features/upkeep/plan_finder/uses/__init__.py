"""Reads from the manifests of the default branches which repository uses which."""
