"""Makes the runner's requests to GitHub, with the user's token."""
