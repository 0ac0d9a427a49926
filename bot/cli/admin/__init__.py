"""The commands that run and maintain a bot or a group."""
