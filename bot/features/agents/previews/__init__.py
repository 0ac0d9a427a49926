"""Has a runner look at repositories before anything is written."""
