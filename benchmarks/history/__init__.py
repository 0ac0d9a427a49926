"""``history``: real commits and planted breaks go through ecos as an agent's work, to see which verdicts they get."""
