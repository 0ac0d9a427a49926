"""The tables of the state that one feature writes and that other code reads too."""
