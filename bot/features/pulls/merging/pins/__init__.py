"""Holds the commit that moves a pull request's pins against what its requester was shown."""
