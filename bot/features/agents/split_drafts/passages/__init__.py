"""The passages of a plan: ranges of its lines, which a draft names and which filing copies into the issues."""
