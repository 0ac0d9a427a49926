"""Books the time and money of every agent that a runner starts: for an attempt, a review or a job."""
