"""The page of a draft, with the editor of a split: what it shows, and what its buttons do."""
