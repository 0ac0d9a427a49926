"""The HTTP server and its clients: ``/rpc``, ``/mcp``, ``/events``, ``/operator`` and health, with their limits."""
