"""Findings: all that a person should know about work before merging it, and the verdict that follows from them.

``kinds`` is the one list of what ecos can find, and ``texts.en.md`` words each kind once. ``of_commits`` judges the
commits of an issue. Runners use all of this too, apart from ``stored``, which reads the state.
``features/pulls/merging/findings`` adds what concerns a whole pull request or plan.
"""
