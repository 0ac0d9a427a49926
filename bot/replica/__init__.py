"""One replica, as production and the simulation share it."""
