"""Awareness: finds and ranks signals, which point out work that needs a person's attention.

Commands silence the rules that find the signals, or ask for a weekly digest.
"""
