"""Shows how a merge goes: its ``steps.py``, and the ``summary.py`` at its end. Nothing here decides a merge."""
