"""Tracks how much of GitHub's rate limits was spent recently. The pacer and the scan use it to decide when a
call may be sent.
"""
