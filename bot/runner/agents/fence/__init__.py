"""Puts a program into bubblewrap. The *fence* is what it sees there of this machine's files."""
