"""The simulation with all of ecos above the log: GitHub, people, an operator, and the checks of its promises."""
