"""What a replica does as a member of a group, with either engine: who belongs to it, who acts, and upgrades."""
