"""What a decision reads and returns: texts, names, keys of the state, and the frozen ``Situation``. Pure."""
