"""Small projects with a scripted agent, on which a person tries the path from a sentence to a merge."""
