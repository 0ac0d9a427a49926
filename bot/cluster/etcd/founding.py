"""What ``ecos group init`` does with etcd: checks it, and copies the founder's log into it."""

from collections.abc import Iterator

import httpx

from bot.cluster.etcd import layout
from bot.cluster.etcd.batch import Batch
from bot.cluster.etcd.gateway import TXN, Gateway, NoEtcd
from bot.cluster.etcd.keys import ABSENT, Json, only, transaction
from bot.cluster.etcd.layout import FOUNDED, HEAD, Founded, Position
from bot.config.group import EtcdAddress
from bot.errors import Misconfigured, Outage
from bot.log.history import ENTRIES_PER_PAGE, History
from bot.vocabulary import Index

CHECK_TIMEOUT = 5.0
UPLOAD_TIMEOUT = 30.0
"""Seconds for each transaction."""
BATCH_BYTES = 128 * 1024
"""Replicas read many batches at once."""


async def check(address: EtcdAddress) -> None:
    """Raises Misconfigured or Outage unless all endpoints are working nodes of one cluster. Writes nothing."""
    gateway = Gateway(address)
    try:
        answers = [await _probe(gateway, endpoint) for endpoint in address.endpoints]
    finally:
        await gateway.close()
    if len({answer["header"]["cluster_id"] for answer in answers}) > 1:
        raise Misconfigured(
            f"{', '.join(address.endpoints)} are in different etcd clusters: name the nodes of one"
        )


async def upload(history: History, address: EtcdAddress) -> None:
    """Copy the committed log with its texts. After an Outage it may be called again with the same log.

    Raises Misconfigured if the group has another log in etcd.
    """
    gateway, head, position = Gateway(address), history.get_head(), Position()
    keys = gateway.keys
    taken = Misconfigured(f"etcd has another log under {address.key_prefix}: found a new group")
    try:
        for batch in _batches(history, head.hash.hex()[:16]):
            await batch.stage(gateway, UPLOAD_TIMEOUT)
            read = keys.get(layout.log_key(position.batches, batch.id), keys_only=True)
            when = [
                keys.written_at(FOUNDED, 0),
                keys.written_at(position.key, position.revision),
                keys.version_below(HEAD, position.batches + 1),
            ]
            body = transaction([*batch.writes(keys, position), read], when, [read])
            (stored,) = map(only, keys.found(await gateway.call(TXN, body, UPLOAD_TIMEOUT)))
            if stored is ABSENT:
                raise taken
            position = Position(position.batches + 1, stored.key, stored.revision)
        founded, read = Founded(head.index, head.hash, position), keys.get(FOUNDED)
        put = keys.put(FOUNDED, layout.encode(founded))
        body = transaction([put, read], [keys.written_at(FOUNDED, 0)], [read])
        (stored,) = map(only, keys.found(await gateway.call(TXN, body, UPLOAD_TIMEOUT)))
        if layout.decode(stored.value, Founded) != founded:
            raise taken
    except Outage as error:
        undo = f"`etcdctl del --prefix {address.key_prefix}` deletes what was copied"
        raise Outage(f"{error}; {undo}") from error
    finally:
        await gateway.close()


def _batches(history: History, name: str) -> Iterator[Batch]:
    batch, end = Batch(name), history.get_head().index
    for after in range(0, end, ENTRIES_PER_PAGE):
        for slot in history.slots(Index(after), min(ENTRIES_PER_PAGE, end - after)):
            one = Batch.of([slot], slot.stamped_at)
            while not batch.add(one, BATCH_BYTES):
                yield batch
                batch = Batch(name)
    if batch.rows:
        yield batch


async def _probe(gateway: Gateway, endpoint: str) -> Json:
    read = transaction([gateway.keys.get(FOUNDED)])
    try:
        return await gateway.ask(endpoint, TXN, read, CHECK_TIMEOUT)
    except NoEtcd as error:
        raise Misconfigured(
            f"{error}: name a client URL of etcd 3.4 or later, with --enable-grpc-gateway"
        ) from error
    except Outage as error:
        raise _explained(error, endpoint) from error


def _explained(error: Outage, endpoint: str) -> Exception:
    cause = error.__cause__
    if "CERTIFICATE_VERIFY_FAILED" in str(cause):
        return Misconfigured(f"{error}: name etcd's CA, and a host that is in its certificate")
    if cause is None or isinstance(cause, httpx.TimeoutException):
        return Outage(f"{error}: check the cluster with `etcdctl endpoint health`")
    if isinstance(cause, httpx.ConnectError) and str(cause) and "SSL" not in str(cause):
        return Outage(f"{error}: start etcd, or correct the URL")
    if httpx.URL(endpoint).scheme == "http":
        return Misconfigured(f"{error}: if this is etcd and it uses TLS, write https://")
    return Misconfigured(
        f"{error}: name a client certificate that it accepts, or write http:// if it has no TLS"
    )
