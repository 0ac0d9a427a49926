"""The findings about a pull request or a plan, of which a merge warns although they do not stop it.

``listing`` lists them, ``warnings`` words them for a reader, and ``in_thread`` lays them out for GitHub.
``reviewed_heads`` says whether the review of a plan is outdated.
"""
