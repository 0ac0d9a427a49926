"""Shows the changes of workflows that runners keep, and lets a person approve them before their push."""
