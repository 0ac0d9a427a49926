"""The types, errors and small tools that all packages share."""
