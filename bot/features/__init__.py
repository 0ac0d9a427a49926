"""The features, a folder each. Its ``feature.py`` lists what it brings; ``bot/feature_list.py`` lists the features."""
