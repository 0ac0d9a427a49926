"""The passages of a plan: ranges of its lines, which a proposal names and which filing copies into the issues."""
