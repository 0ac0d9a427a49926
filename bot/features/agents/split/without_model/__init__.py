"""Makes the issues of a split from the lines of its plan, without a model."""
