"""Books the reviews of attempts, and has what they share with the reviews of plans."""
