"""Has a runner test what a merge would give, and judges the result."""
