"""The handlers of the tools for claims, and of `ecos agent`. They do IO, so the rules do not import them."""
