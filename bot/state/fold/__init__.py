"""The fold, which applies one committed log entry to the state. The module ``evolve`` is the entry point."""
