"""Does the part of ``ecos group init`` that concerns etcd: checks the cluster, and copies the founder's log into it."""

from collections.abc import Iterator

import httpx2

from bot.basics.errors import Misconfigured, Outage
from bot.basics.vocabulary import Index
from bot.cluster.etcd import layout
from bot.cluster.etcd.batch import Batch
from bot.cluster.etcd.gateway import TRANSACTION_PATH, EtcdGateway, NoEtcd
from bot.cluster.etcd.keys import ABSENT_KEY, Json, build_transaction, get_first_or_absent
from bot.cluster.etcd.layout import FOUNDED_KEY, HEAD_KEY, FoundingRecord, Position
from bot.config.group import EtcdAddress
from bot.log.history import ENTRIES_PER_PAGE, History

CHECK_TIMEOUT_SECONDS = 5.0
UPLOAD_TIMEOUT_SECONDS = 30.0
"""The time allowed for each transaction of the upload."""
UPLOAD_BATCH_BYTES = 128 * 1024
"""The size limit of an uploaded batch. It is small, since replicas read many batches at once."""


async def check_cluster(address: EtcdAddress) -> None:
    """Raise Misconfigured or Outage unless all endpoints are working nodes of one etcd cluster. It writes nothing."""
    gateway = EtcdGateway(address)
    try:
        answers = [await _probe_endpoint(gateway, endpoint) for endpoint in address.endpoints]
    finally:
        await gateway.close()
    if len({answer["header"]["cluster_id"] for answer in answers}) > 1:
        raise Misconfigured(f"{', '.join(address.endpoints)} are in different etcd clusters: name the nodes of one")


async def upload_log(history: History, address: EtcdAddress) -> None:
    """Copy the committed log with its texts into etcd. After an Outage it may be called again with the same log.

    Raises Misconfigured if the group has another log in etcd.
    """
    gateway, head, position = EtcdGateway(address), history.get_head(), Position()
    keys = gateway.keys
    other_log_error = Misconfigured(f"etcd has another log under {address.key_prefix}: found a new group")
    try:
        for batch in _split_log_into_batches(history, head.hash.hex()[:16]):
            await batch.stage_texts(gateway, UPLOAD_TIMEOUT_SECONDS)
            read = keys.build_get(layout.build_batch_key(position.batches, batch.id), keys_only=True)
            conditions = [
                keys.require_revision(FOUNDED_KEY, 0),
                keys.require_revision(position.key, position.revision),
                keys.require_version_below(HEAD_KEY, position.batches + 1),
            ]
            body = build_transaction([*batch.build_writes(keys, position), read], conditions, [read])
            (stored,) = map(
                get_first_or_absent,
                keys.parse_get_results(await gateway.call(TRANSACTION_PATH, body, UPLOAD_TIMEOUT_SECONDS)),
            )
            if stored is ABSENT_KEY:
                raise other_log_error
            position = Position(position.batches + 1, stored.key, stored.revision)
        founded, read = FoundingRecord(head.index, head.hash, position), keys.build_get(FOUNDED_KEY)
        put = keys.build_put(FOUNDED_KEY, layout.encode_value(founded))
        body = build_transaction([put, read], [keys.require_revision(FOUNDED_KEY, 0)], [read])
        (stored,) = map(
            get_first_or_absent,
            keys.parse_get_results(await gateway.call(TRANSACTION_PATH, body, UPLOAD_TIMEOUT_SECONDS)),
        )
        if layout.decode_value(stored.value, FoundingRecord) != founded:
            raise other_log_error
    except Outage as error:
        cleanup_advice = f"`etcdctl del --prefix {address.key_prefix}` deletes what was copied"
        raise Outage(f"{error}; {cleanup_advice}") from error
    finally:
        await gateway.close()


def _split_log_into_batches(history: History, batch_id: str) -> Iterator[Batch]:
    batch, head_index = Batch(batch_id), history.get_head().index
    after = Index(0)
    while after < head_index:
        page = history.slots(after, min(ENTRIES_PER_PAGE, head_index - after))
        after = page[-1].index  # A page of large entries is shorter than was asked for.
        for slot in page:
            slot_batch = Batch.from_entries([slot], slot.stamped_at)
            while not batch.try_merge(slot_batch, UPLOAD_BATCH_BYTES):
                yield batch
                batch = Batch(batch_id)
    if batch.rows:
        yield batch


async def _probe_endpoint(gateway: EtcdGateway, endpoint: str) -> Json:
    """Send one read to ``endpoint`` and return the answer, or raise an error with advice."""
    read = build_transaction([gateway.keys.build_get(FOUNDED_KEY)])
    try:
        return await gateway.call_endpoint(endpoint, TRANSACTION_PATH, read, CHECK_TIMEOUT_SECONDS)
    except NoEtcd as error:
        raise Misconfigured(f"{error}: name a client URL of etcd 3.4 or later, with --enable-grpc-gateway") from error
    except Outage as error:
        raise _add_connection_advice(error, endpoint) from error


def _add_connection_advice(error: Outage, endpoint: str) -> Exception:
    """Return an Outage or Misconfigured that says what to do about a failed connection to ``endpoint``."""
    cause = error.__cause__
    if "CERTIFICATE_VERIFY_FAILED" in str(cause):
        return Misconfigured(f"{error}: name etcd's CA, and a host that is in its certificate")
    if cause is None or isinstance(cause, httpx2.TimeoutException):
        return Outage(f"{error}: check the cluster with `etcdctl endpoint health`")
    if isinstance(cause, httpx2.ConnectError) and str(cause) and "SSL" not in str(cause):
        return Outage(f"{error}: start etcd, or correct the URL")
    if httpx2.URL(endpoint).scheme == "http":
        return Misconfigured(f"{error}: if this is etcd and it uses TLS, write https://")
    return Misconfigured(f"{error}: name a client certificate that it accepts, or write http:// if it has no TLS")
