"""Fixtures for end-to-end tests, in which the GitHub sandbox is served over HTTP and bots are real processes."""

from tests.messaging.redis_servers import redis_server as redis_server
