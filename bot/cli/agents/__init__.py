"""The commands about agents, their work and their sessions."""
