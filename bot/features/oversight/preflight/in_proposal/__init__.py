"""Shows the findings of a preflight in the comment that proposes a split."""
