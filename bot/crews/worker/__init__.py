"""A program that runs tasks with CrewAI. It has CrewAI's interpreter, which is older, and imports nothing of ecos.

ecos sends it agents, tasks and tools as data. It decides nothing: it asks ecos before each call to the model, for the
result of each tool, and whether an answer is valid. ``messages.py`` has the protocol.
"""
