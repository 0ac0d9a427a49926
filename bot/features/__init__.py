"""The features of ecos, each in its own folder.

A feature's ``feature.py`` lists what it adds to the core, and ``bot/features/feature_list.py`` finds the features.
"""
