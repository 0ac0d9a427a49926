"""Tells of the open issues of earlier splits that no longer match their plan."""
