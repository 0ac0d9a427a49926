"""Real git repositories behind the simulated GitHub, served over HTTP."""
