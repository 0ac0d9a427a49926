"""The rows uv and pip, and what they share."""
