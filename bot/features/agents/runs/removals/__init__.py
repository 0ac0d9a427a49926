"""Follows what people take out of a runner's pull request, by a revert or a force-push, and what they bring back."""
