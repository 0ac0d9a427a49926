"""Awareness: finds signals about the work and ranks them. Commands silence its rules or ask for a weekly digest."""
