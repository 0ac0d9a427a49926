"""The editor of a split's proposal: what it shows, and what its buttons do."""
