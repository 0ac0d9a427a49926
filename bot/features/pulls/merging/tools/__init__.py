"""The handlers of the merge operations, which the terminal and the dashboard both use."""
