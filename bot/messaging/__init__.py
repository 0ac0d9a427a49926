"""How other programs work with ecos: they follow its ``events``, take its ``jobs``, and send requests (``jsonrpc``).

The ``bus`` stores topics and queues. They are copies: what is lost there is made again from the log.
"""
