"""Master issues: their links, and what ecos writes on and around them."""
