"""How coding agents reach ``bot/features/claims``: the ``tools``, who may use them, and MCP."""
