"""The tables that one feature writes and others read too."""
