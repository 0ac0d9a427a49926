from tests.messaging.members import held as held
from tests.messaging.redis_servers import redis_server as redis_server
