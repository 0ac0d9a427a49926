"""The state that ecos builds from its log: the linked items, the causes to decide, and the actions to do.

The package is pure: it takes log entries and returns the next state. It never reads a text, a clock, or
anything else that is not in the log.
"""
