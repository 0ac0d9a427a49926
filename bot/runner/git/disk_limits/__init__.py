"""Keeps a commit true to the work on a disk that ignores case, or has no executable bit or symbolic links."""
