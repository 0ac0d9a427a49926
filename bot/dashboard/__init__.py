"""The web dashboard: the pages for people, served on a port of their own."""
