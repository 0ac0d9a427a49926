"""How one committed entry changes the state. ``evolve`` is the entry point."""
