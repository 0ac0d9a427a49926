"""Collects the evidence of why CI failed: the checks and jobs of a commit, their annotations, and the most
relevant lines of their logs.
"""
