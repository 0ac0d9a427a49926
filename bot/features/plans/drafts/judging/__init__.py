"""Lets a model judge the suggestions of a plan whose section updates itself, at most once a day.

No draft comes of that, and none of the model's words is stored: only its verdict on each suggestion.
"""
