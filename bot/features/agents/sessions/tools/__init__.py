"""The handlers of the tools for sessions. They do IO, so the rules do not import them."""
