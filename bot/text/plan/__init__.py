"""The parts of the reader of outlines. ``bot.text.outline`` is the way in."""
