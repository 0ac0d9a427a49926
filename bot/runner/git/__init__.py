"""The runner's git: one bare clone for each repository, and a working tree with a branch for each issue.

::

    FOLDER/ID/git/        the clone of the repository with GitHub's ID; only here git has the user's credentials
    FOLDER/ID/mirror/     a second clone of a library, from which other repositories' set-ups fetch it
    FOLDER/ID/w12/        the working tree of issue 12, with its siblings; its .git borrows the objects of the clone
    FOLDER/ID/w12t/       a fresh checkout of its commit, while the tests run
    FOLDER/ID/12.json     what the runner remembers of it

``git worktree`` is not used: its trees share hooks, configuration and branches, which one agent could change for all.
Start with ``workspace.py``.
"""
