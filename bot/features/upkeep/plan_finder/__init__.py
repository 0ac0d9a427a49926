"""Lists the files of each base branch, at one request for each push, and finds plans and libraries among them.

``bot/text/plan/paths.py`` says which paths are plans. ``uses/`` reads the manifests.
"""
