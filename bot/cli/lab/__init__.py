"""The commands that run ecos against simulations, without the real GitHub."""
