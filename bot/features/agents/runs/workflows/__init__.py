"""Shows the changes of workflows and local actions that runners keep, and lets a person approve their push."""
