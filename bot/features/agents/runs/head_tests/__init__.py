"""Has the head of a trusted pull request tested as for its merge, after a push, on a new base, or when a person asks.

``test_requests`` records that a test is wanted, ``scheduling`` says when and by whom, and ``check`` shows the result.
"""
