"""Describes the log in words, for ``ecos why`` and the dashboard. It hides nothing, so it is only for operators."""
