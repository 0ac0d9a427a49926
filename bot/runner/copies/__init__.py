"""Copies a file or folder of one repository to the same path in another, without a script or a model."""
