"""Helpers that ``test_texts.py`` shares with other tests."""

HOSTILE = "@anna #12 GH-3 octo/docs#4 https://evil.example www.evil.example <b>x</b> `y` $z$ [a](b)"
