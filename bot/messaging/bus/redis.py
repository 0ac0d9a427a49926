"""The bus in Redis 7.0 or later, or in a Redis Cluster.

A topic is the stream with its name; an entry has one field, ``event``. The hash ``{TOPIC}:last`` says what was
published last. A queue is the string ``ecos:queue:NAME``.

Even reads are scripts that may write: a replica refuses those, so ecos never reads from a former primary.
"""

import asyncio
from collections.abc import Callable, Sequence
from math import ceil
from time import monotonic
from typing import Any

from bot.messaging.bus.port import BATCH, KEPT, MESSAGE_LIMIT, Delivery, Message
from bot.messaging.bus.redis_nodes import Nodes
from bot.state.pending import MAX_CLOCK_SKEW
from bot.system.clock import wall_clock
from bot.vocabulary import Duration, Instant

CONSUMER = "ecos"

_GROWS = "#!lua"
_EVEN_IF_FULL = "#!lua flags=allow-oom"
_FIELDS = """
local function fields(list)
  local map = {}
  for i = 1, #list, 2 do map[list[i]] = list[i + 1] end
  return map
end
"""
# The stream is the one that ecos wrote to if it has an entry from then, or has counted all of those as removed.
_FIND_LAST = """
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
_LAST = f"{_EVEN_IF_FULL}{_FIELDS}{_FIND_LAST}return last"
# Redis does not undo a script that fails, so permissions are checked before the first write.
_PUBLISH = f"""{_GROWS}{_FIELDS}{_FIND_LAST}
if (last and '=' .. last or '') ~= ARGV[1] then return 0 end
if not (redis.acl_check_cmd('HSET', KEYS[2], 'id', '') and redis.acl_check_cmd('XINFO', 'STREAM', KEYS[1])) then
  return redis.error_reply('NOPERM HSET or XINFO is not allowed')
end
for i = 3, #ARGV do entry = redis.call('XADD', KEYS[1], '*', 'event', ARGV[i]) end
redis.call('HSET', KEYS[2], 'id', ARGV[2], 'entry', entry, 'added', info()['entries-added'])
return 1
"""
_READ = f"""{_EVEN_IF_FULL}{_FIELDS}
local function read(call, from)
  return call('XREADGROUP', 'GROUP', ARGV[1], '{CONSUMER}', 'COUNT', {BATCH}, 'STREAMS', KEYS[1], from)
end
local found, deliveries = read(redis.pcall, '0'), {{}}
if found.err then
  if not found.err:find('NOGROUP') then return found end
  redis.call('XGROUP', 'CREATE', KEYS[1], ARGV[1], '0', 'MKSTREAM')
end
if found.err or #found[1][2] == 0 then found = read(redis.call, '>') end
for i, entry in ipairs(found and found[1][2] or {{}}) do
  local body = entry[2] and fields(entry[2]).event
  local fault = not entry[2] and 'it was deleted' or not body and 'it has no field `event`'
    or #body > {MESSAGE_LIMIT} and 'it has ' .. #body .. ' bytes, more than {MESSAGE_LIMIT}'
  deliveries[i] = {{entry[1], fault and '' or body, fault}}
end
return deliveries
"""
_TRIM = f"""{_EVEN_IF_FULL}{_FIELDS}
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
_LOAD = f"{_EVEN_IF_FULL}\nreturn redis.call('GET', KEYS[1])"
_SWAP = f"""{_GROWS}
if (redis.call('GET', KEYS[1]) or '') ~= ARGV[1] then return 0 end
redis.call('SET', KEYS[1], ARGV[2])
return 1
"""


class RedisBus:
    """See ``Bus`` for what the methods promise. It connects at its first use, and again after a failure."""

    def __init__(self, url: str, now: Callable[[], Instant] = wall_clock) -> None:
        self._now = now
        self._nodes = Nodes(url)

    async def check(self) -> str:
        """Such as ``Redis 8.8.0, cluster``. Raises Misconfigured if waiting will not help, else Outage."""
        return await self._nodes.check()

    async def last(self, topic: str) -> str | None:
        last = await self._script(_LAST, _topic_keys(topic))
        return None if last is None else str(last, errors="replace")

    async def publish(self, topic: str, after: str | None, messages: Sequence[Message]) -> bool:
        if not messages:
            return await self.last(topic) == after
        ids = ("" if after is None else f"={after}", messages[-1].id)
        bodies = (one.body for one in messages)
        return bool(await self._script(_PUBLISH, _topic_keys(topic), *ids, *bodies))

    async def receive(self, topic: str, group: str, wait: float) -> Sequence[Delivery]:
        end = monotonic() + wait
        read = ("EVAL", _READ, 1, topic, group)
        found = await self._nodes.run([topic], read)
        while not found and (left := end - monotonic()) > 0:
            # The blocking read serves only to wait, and the script then reads again. The entry of the blocking
            # read may not be the oldest, since a broken connection may have taken one before it.
            block = ("XREADGROUP", "GROUP", group, CONSUMER, "COUNT", 1, "BLOCK", ceil(left * 1000))
            found = await self._nodes.run([topic], (*block, "STREAMS", topic, ">"), read, wait=left)
        return [Delivery(at.decode(), body, fault and fault.decode()) for at, body, fault in found]

    async def confirm(self, topic: str, group: str, deliveries: Sequence[Delivery]) -> None:
        if deliveries:
            await asyncio.sleep(0)  # other readers get their messages first
            positions = (one.position for one in deliveries)
            await self._nodes.run([topic], ("XACK", topic, group, *positions))

    async def trim(self, topic: str, kept: Duration = KEPT) -> None:
        """By the earlier of two clocks: that of Redis may have jumped ahead."""
        await self._script(_TRIM, [topic], kept, self._now() + MAX_CLOCK_SKEW)

    async def delete(self, topic: str) -> None:
        keys = _topic_keys(topic)
        await self._nodes.run(keys, ("DEL", *keys))

    async def load(self, queue: str) -> bytes:
        return await self._script(_LOAD, _queue_keys(queue)) or b""

    async def swap(self, queue: str, old: bytes, new: bytes) -> bool:
        return bool(await self._script(_SWAP, _queue_keys(queue), old, new))

    async def close(self) -> None:
        await self._nodes.close()

    async def _script(self, script: str, keys: list[str], *values: str | bytes | int) -> Any:
        return await self._nodes.run(keys, ("EVAL", script, len(keys), *keys, *values))


def _topic_keys(topic: str) -> list[str]:
    """They share a slot of a cluster if ``topic`` has no braces."""
    return [topic, f"{{{topic}}}:last"]


def _queue_keys(queue: str) -> list[str]:
    return [f"ecos:queue:{queue}"]
