"""Performance figures, computed from the log alone. Pure: ``samples`` reads the log, ``report`` adds up."""
