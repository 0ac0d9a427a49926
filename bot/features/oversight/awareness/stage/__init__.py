"""Says where a plan of agents is on its way from a draft to its merge. Nothing here does IO.

``finder.py`` decides that from the model of work and the turns, and ``description.py`` words it.
"""
