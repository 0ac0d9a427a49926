"""The parts of the home page: what needs the user, and the plans."""
