"""``ecos checkout``: a person's own clones of a plan's branches, side by side in one folder.

Unlike a workspace, such a clone is no scratch: what ecos has not written there is never changed.
"""
