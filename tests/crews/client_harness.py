"""Drives the model client without a worker, from synchronous tests."""

import asyncio

from bot.crews.llm.errors import CrewAIError
from bot.crews.model_client import ModelClient
from bot.crews.worker.errors import describe_error


def build_model_client(model, budget, clock, sleep, book=lambda spent: None):
    async def wait(seconds):
        sleep(seconds)

    async def store_cost(spent):
        book(spent)

    return ModelClient(model, budget, clock, wait, store_cost)


def get_answer(client, question, call_model):
    """Ask ``question``. What ``call_model`` raises arrives as if a provider's library had raised it in the worker."""

    async def call_in_worker(request):
        try:
            return call_model(request)
        except Exception as error:  # noqa: BLE001 as in the worker
            raise CrewAIError(describe_error(error)) from None

    return asyncio.run(client.get_answer(question, call_in_worker))
