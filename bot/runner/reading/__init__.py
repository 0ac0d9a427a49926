"""Does readings: an agent reads scratch checkouts, publishes nothing, and returns one file."""
