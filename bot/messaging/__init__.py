"""Lets other programs work with ecos: they follow its ``events``, take its ``jobs``, and send requests (``jsonrpc``).

The ``bus`` stores topics and queues. Both are only copies: what the bus loses is rebuilt from the log.
"""
