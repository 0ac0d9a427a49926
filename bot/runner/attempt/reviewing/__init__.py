"""Has an issue's tested work reviewed by an agent before the push, and gives its author one chance to answer."""
