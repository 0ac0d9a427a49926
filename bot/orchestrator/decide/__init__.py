"""Takes a received cause to its decision in the log: gathers the inputs, runs the rules, and commits the result."""
