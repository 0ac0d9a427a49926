"""Shows the obstacles of a preflight in the comment that proposes a split."""
