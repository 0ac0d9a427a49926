"""Runs in the process of one crew run: it carries out the tasks that ecos sends, until it is killed.

The supervisor starts this process and never reuses it. It has its own home folder, and knows no secret except
the model's key.
"""

import os
import tempfile

from .channel import Channel, PipeEnd
from .errors import describe_error
from .own_process import isolate_forked_process
from .tasks import run_task


def serve_tasks(variables: dict[str, str], pipe: PipeEnd, parent_pid: int) -> None:
    """Carry out tasks, in the home folder that ``variables`` name. This never returns."""
    try:
        isolate_forked_process(parent_pid, pipe.fileno())
        os.environ.update(variables)
        os.chdir(variables["HOME"])
        tempfile.tempdir = variables["HOME"]
        channel = Channel(pipe)
        message = channel.receive()
        while True:
            try:
                outcome: dict[str, object] = {"result": run_task(message["task"], channel)}
            except Exception as error:  # noqa: BLE001 CrewAI raises errors of any type
                outcome = {"error": describe_error(error)}
            message = channel.ask(**outcome)
    finally:
        os._exit(1)
