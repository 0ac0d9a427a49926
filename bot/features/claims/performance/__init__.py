"""How the work went, from the log alone. Pure: ``samples`` reads the log, ``report`` adds up."""
