"""Does all work of a runner that is no attempt. ``loop.py`` takes the jobs, and ``kinds/`` does them."""
