"""Computes performance metrics from the log alone.

The code is pure: ``samples`` reads the log, and ``report`` adds up the samples.
"""
