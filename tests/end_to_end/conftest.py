"""A sandbox on the air, and bots that are real processes."""

from tests.messaging.redis_servers import redis_server as redis_server
