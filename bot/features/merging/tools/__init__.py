"""The handlers of the operations, which the dashboard uses too."""
