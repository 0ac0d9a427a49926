"""The HTTP server and its clients: ``/rpc``, ``/events``, ``/operator`` and health, with their limits."""
