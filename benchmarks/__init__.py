"""Measures the speed and memory of ecos, and compares them with similar programs and with the limits of the machine.

See ``docs/dev/benchmarks.md``. Nothing here is part of the bot.
"""
