"""Gives the judge its facts, and has it say what a request to merge would do now."""
