"""The workers and renderers that produce the text of each kind of draft."""
