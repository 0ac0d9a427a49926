"""Has what the reviews of issues and of plans share."""
