"""The page on which a person reviews a plan: its pull requests, with their diffs from GitHub."""
