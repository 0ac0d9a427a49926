"""The review of a plan or a pull request: its data, the plan's comment, and the check with the verdicts."""
