"""Implements the bus in Redis 7.0 or later, or in a Redis Cluster.

A topic is the stream with its name, and each entry has one field, ``event``. The hash ``{TOPIC}:last`` says
what was published last. A queue is the string ``ecos:queue:NAME``.

Even reads are scripts that may write. A Redis replica refuses those, so ecos never reads from a former
primary.

Entries have Redis's own ids. With the log's index as the id, one foreign ``XADD *`` would block the stream for good.
"""

import asyncio
from collections.abc import Callable, Sequence
from math import ceil
from time import monotonic
from typing import Any

from bot.basics.vocabulary import Duration, Instant
from bot.messaging.bus.port import (
    MAX_BATCH_MESSAGES,
    MAX_MESSAGE_BYTES,
    MESSAGE_RETENTION_MS,
    BusMessage,
    ReceivedMessage,
)
from bot.messaging.bus.redis_nodes import RedisConnectionPool
from bot.state.pending import MAX_CLOCK_SKEW
from bot.system.clock import wall_clock

CONSUMER_NAME = "ecos"

_LUA_HEADER = "#!lua"
"""The first line of a script that adds data, which Redis refuses when it is out of memory."""
_LUA_HEADER_ALLOW_OOM = "#!lua flags=allow-oom"
"""The first line of a script that Redis runs even when it is out of memory."""
_LUA_FIELDS_FUNCTION = """
local function fields(list)
  local map = {}
  for i = 1, #list, 2 do map[list[i]] = list[i + 1] end
  return map
end
"""
# The stream is the one that ecos wrote to if it has an entry from then, or has counted all of those as removed.
_LUA_FIND_LAST_ID = """
local function info() return fields(redis.call('XINFO', 'STREAM', KEYS[1])) end
local last, entry, added = unpack(redis.call('HMGET', KEYS[2], 'id', 'entry', 'added'))
local stream = redis.call('EXISTS', KEYS[1]) == 1 and info()
added = tonumber(added)
if last and not (stream and entry and added and stream['entries-added'] >= added and (
    stream['entries-added'] - stream['length'] >= added
    or redis.call('XRANGE', KEYS[1], '-', entry, 'COUNT', 1)[1])) then
  redis.call('DEL', KEYS[2])
  last = false
end
"""
_LAST_ID_SCRIPT = f"{_LUA_HEADER_ALLOW_OOM}{_LUA_FIELDS_FUNCTION}{_LUA_FIND_LAST_ID}return last"
# Redis does not undo a script that fails, so permissions are checked before the first write.
_PUBLISH_SCRIPT = f"""{_LUA_HEADER}{_LUA_FIELDS_FUNCTION}{_LUA_FIND_LAST_ID}
if (last and '=' .. last or '') ~= ARGV[1] then return 0 end
if not (redis.acl_check_cmd('HSET', KEYS[2], 'id', '') and redis.acl_check_cmd('XINFO', 'STREAM', KEYS[1])) then
  return redis.error_reply('NOPERM HSET or XINFO is not allowed')
end
for i = 3, #ARGV do entry = redis.call('XADD', KEYS[1], '*', 'event', ARGV[i]) end
redis.call('HSET', KEYS[2], 'id', ARGV[2], 'entry', entry, 'added', info()['entries-added'])
return 1
"""
_READ_SCRIPT = f"""{_LUA_HEADER_ALLOW_OOM}{_LUA_FIELDS_FUNCTION}
local function read(call, from)
  return call('XREADGROUP', 'GROUP', ARGV[1], '{CONSUMER_NAME}', \
'COUNT', {MAX_BATCH_MESSAGES}, 'STREAMS', KEYS[1], from)
end
local found, messages = read(redis.pcall, '0'), {{}}
if found.err then
  if not found.err:find('NOGROUP') then return found end
  redis.call('XGROUP', 'CREATE', KEYS[1], ARGV[1], '0', 'MKSTREAM')
end
if found.err or #found[1][2] == 0 then found = read(redis.call, '>') end
for i, entry in ipairs(found and found[1][2] or {{}}) do
  local body = entry[2] and fields(entry[2]).event
  local fault = not entry[2] and 'it was deleted' or not body and 'it has no field `event`'
    or #body > {MAX_MESSAGE_BYTES} and 'it has ' .. #body .. ' bytes, more than {MAX_MESSAGE_BYTES}'
  messages[i] = {{entry[1], fault and '' or body, fault}}
end
return messages
"""
_TRIM_SCRIPT = f"""{_LUA_HEADER_ALLOW_OOM}{_LUA_FIELDS_FUNCTION}
if redis.call('EXISTS', KEYS[1]) == 0 then return end
local now = redis.call('TIME')
now = now[1] * 1000 + math.floor(now[2] / 1000)
local time, number = math.max(0, math.min(now, tonumber(ARGV[2])) - ARGV[1]), 0
local function keep(id, offset)
  local t, n = id:match('(%d+)-(%d+)')
  t, n = tonumber(t), n + offset
  if t < time or t == time and n < number then time, number = t, n end
end
for _, group in ipairs(redis.call('XINFO', 'GROUPS', KEYS[1])) do
  group = fields(group)
  keep(group['last-delivered-id'], 1)
  if group.pending > 0 then keep(redis.call('XPENDING', KEYS[1], group.name)[2], 0) end
end
redis.call('XTRIM', KEYS[1], 'MINID', string.format('%.0f-%.0f', time, number))
"""
_LOAD_QUEUE_SCRIPT = f"{_LUA_HEADER_ALLOW_OOM}\nreturn redis.call('GET', KEYS[1])"
_SWAP_QUEUE_SCRIPT = f"""{_LUA_HEADER}
if (redis.call('GET', KEYS[1]) or '') ~= ARGV[1] then return 0 end
redis.call('SET', KEYS[1], ARGV[2])
return 1
"""


class RedisBus:
    """Implements ``Bus`` in Redis. It connects at its first use, and again after a failure."""

    def __init__(self, url: str, now: Callable[[], Instant] = wall_clock) -> None:
        self._now = now
        self._nodes = RedisConnectionPool(url)

    async def check_connection(self) -> str:
        """Connect to Redis, and return a description such as ``Redis 8.8.0, cluster``.

        A failure raises Misconfigured if waiting will not help, and Outage otherwise.
        """
        return await self._nodes.check_connection()

    async def get_last_id(self, topic: str) -> str | None:
        last_id = await self._run_script(_LAST_ID_SCRIPT, _build_topic_keys(topic))
        return None if last_id is None else str(last_id, errors="replace")

    async def publish(self, topic: str, after: str | None, messages: Sequence[BusMessage]) -> bool:
        if not messages:
            return await self.get_last_id(topic) == after
        ids = ("" if after is None else f"={after}", messages[-1].id)
        bodies = (message.body for message in messages)
        return bool(await self._run_script(_PUBLISH_SCRIPT, _build_topic_keys(topic), *ids, *bodies))

    async def receive(self, topic: str, group: str, wait: float) -> Sequence[ReceivedMessage]:
        deadline = monotonic() + wait
        read_command = ("EVAL", _READ_SCRIPT, 1, topic, group)
        rows = await self._nodes.execute([topic], read_command)
        while not rows and (seconds_left := deadline - monotonic()) > 0:
            # The blocking read serves only to wait, and the script then reads again. The entry of the blocking
            # read may not be the oldest, since a broken connection may have taken one before it.
            block_command = (
                "XREADGROUP",
                "GROUP",
                group,
                CONSUMER_NAME,
                "COUNT",
                1,
                "BLOCK",
                ceil(seconds_left * 1000),
            )
            rows = await self._nodes.execute(
                [topic], (*block_command, "STREAMS", topic, ">"), read_command, wait=seconds_left
            )
        return [ReceivedMessage(position.decode(), body, fault and fault.decode()) for position, body, fault in rows]

    async def acknowledge(self, topic: str, group: str, messages: Sequence[ReceivedMessage]) -> None:
        if messages:
            await asyncio.sleep(0)  # other readers get their messages first
            positions = (message.position for message in messages)
            await self._nodes.execute([topic], ("XACK", topic, group, *positions))

    async def trim_topic(self, topic: str, retention: Duration = MESSAGE_RETENTION_MS) -> None:
        """Delete old acknowledged messages, measuring their age by the earlier of ecos's clock and that of Redis.

        The clock of Redis may have jumped ahead.
        """
        await self._run_script(_TRIM_SCRIPT, [topic], retention, self._now() + MAX_CLOCK_SKEW)

    async def delete_topic(self, topic: str) -> None:
        keys = _build_topic_keys(topic)
        await self._nodes.execute(keys, ("DEL", *keys))

    async def load_queue(self, queue: str) -> bytes:
        return await self._run_script(_LOAD_QUEUE_SCRIPT, _build_queue_keys(queue)) or b""

    async def compare_and_swap_queue(self, queue: str, old: bytes, new: bytes) -> bool:
        return bool(await self._run_script(_SWAP_QUEUE_SCRIPT, _build_queue_keys(queue), old, new))

    async def close(self) -> None:
        await self._nodes.close()

    async def _run_script(self, script: str, keys: list[str], *values: str | bytes | int) -> Any:
        return await self._nodes.execute(keys, ("EVAL", script, len(keys), *keys, *values))


def _build_topic_keys(topic: str) -> list[str]:
    """Return the Redis keys of the stream of ``topic`` and of the hash with its last id.

    The two share a hash slot of a cluster if ``topic`` has no braces.
    """
    return [topic, f"{{{topic}}}:last"]


def _build_queue_keys(queue: str) -> list[str]:
    return [f"ecos:queue:{queue}"]
