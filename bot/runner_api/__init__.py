"""What runners and the bot say to each other. Nothing here reads the state."""
