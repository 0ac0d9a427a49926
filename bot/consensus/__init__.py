"""The protocols by which replicas agree, as state machines without IO.

Each takes messages and ticks, and returns what to do. They must not use a clock, a socket, a disk or random
numbers. The caller passes time in as ticks and carries out what is returned, so a simulation can run them.
The protocols do not import one another.
"""
