"""The command ``ecos doctor``. Its checks are in ``checkup/``, which other commands use too, and in ``trial/``."""
