"""The one comment that shows a run on its issue."""
