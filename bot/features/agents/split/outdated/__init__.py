"""Reports the open issues from earlier splits that no longer match their plan."""
