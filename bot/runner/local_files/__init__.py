"""Decides which runs get the files that a profile lists under ``local_files``, and its secret variables."""
