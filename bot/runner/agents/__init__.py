"""The agents that the runner starts: ``profiles`` say how, ``launch`` makes the command, ``supervise`` runs it."""
