"""Holds the jobs that runners do besides their attempts, and says which runner may take which."""
