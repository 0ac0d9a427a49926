"""Finds out that an agent only repeats itself: reads its tool calls, looks at its files, and applies one rule."""
