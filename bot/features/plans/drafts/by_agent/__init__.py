"""Has a profile's coding agent write a draft, as a job of a runner."""
