"""Finds which repositories use each other when no plan says so. That takes more evidence than an equal name."""
