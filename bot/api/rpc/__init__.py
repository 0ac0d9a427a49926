"""Sends and answers requests to the bot: JSON-RPC 2.0 over ``POST /rpc``, with a deadline, retries and gzip."""
