"""Carries out requests to merge, and watches what follows from them."""
