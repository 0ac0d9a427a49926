"""The webhook endpoint alone: signature, translation, and a ledger with ``synchronous=FULL``; nothing is decided."""

import os
import sys
import time
from collections.abc import AsyncIterator
from contextlib import asynccontextmanager
from pathlib import Path

from prometheus_client import CollectorRegistry
from starlette.applications import Starlette
from starlette.types import ASGIApp

from benchmarks.servers.run import serve
from bot.api.routes import WebhookRouter
from bot.basics.vocabulary import Instant, ReplicaId
from bot.features.feature_list import register_features
from bot.log.ledger import Ledger
from bot.log.salts import generate_salt
from bot.log.solo import SoloLog
from bot.replica.assembly import DEDUPLICATED_KINDS
from bot.webhooks.endpoint import WebhookEndpoint, WebhookSettings
from bot.webhooks.metrics import RequestMetrics
from bot.webhooks.translate import Texts


@asynccontextmanager
async def endpoint() -> AsyncIterator[ASGIApp]:
    ledger = Ledger(Path(os.environ["ECOS_DATA_DIR"]) / "ledger.sqlite", DEDUPLICATED_KINDS)
    solo = SoloLog(ledger, ReplicaId("a"), lambda: Instant(time.time_ns() // 1_000_000))
    await solo.claim_leadership()
    hook = WebhookSettings(int(os.environ["ECOS_APP_ID"]), (os.environ["ECOS_WEBHOOK_SECRET"].encode(),))
    meters = RequestMetrics(CollectorRegistry())
    yield WebhookRouter(
        WebhookEndpoint(
            hook,
            lambda proposal: solo.append([proposal]),
            lambda inbound: True,
            Texts(generate_salt),
            meters.count_webhook,
        ),
        Starlette(),
    )
    await solo.close()
    ledger.close()


if __name__ == "__main__":
    register_features()
    serve(endpoint, int(sys.argv[1]))
