"""Keeps the runners of version 0.3.0 working, which have operations of their own for each kind of job.

These are translated to the one protocol for jobs. Its rights decide who may do what.
"""
