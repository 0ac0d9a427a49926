"""Maintains the single comment on an issue that shows the attempts of its agent run."""
