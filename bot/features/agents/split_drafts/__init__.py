"""Defines a draft of issues, which splits, batches and orders share.

``comment.py`` has its format, ``facts.py`` what the log keeps of it, and ``flaws.py`` what can be wrong with it.
"""
