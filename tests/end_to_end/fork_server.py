"""Imports all commands once, and forks for each that is asked for: an import takes longer than most commands."""

import json
import os
import select
import signal
import socket
import sys
from contextlib import suppress
from importlib import import_module
from pathlib import Path

import bot
from bot.cli.index import COMMANDS_BY_NAME
from bot.cli.main import main
from bot.system.garbage_collector import freeze_and_tune_collector
from bot.text.templates import MessageTemplates
from bot.vocabulary import Language
from tests.pauses import HASTE, hasten_bot, shorten_pauses_of_uvicorn


def serve(address: str) -> int:
    """Until standard input ends. Returns in the fork that ran a command, too, with its exit code."""
    for module in (
        *(one.import_path for one in COMMANDS_BY_NAME.values()),
        "bot.cli.output.logs",
        "httpcore",
    ):
        import_module(module)
    for file in Path(bot.__file__).parent.rglob("texts.en.md"):
        MessageTemplates(str(file))[Language("en")]
    shorten_pauses_of_uvicorn()
    freeze_and_tune_collector()
    with socket.socket(socket.AF_UNIX) as listening:
        listening.bind(address)
        listening.listen()
        print("ready", flush=True)
        signal.signal(signal.SIGCHLD, signal.SIG_IGN)  # nobody waits for who waits for a command
        while sys.stdin not in select.select([listening, sys.stdin], [], [])[0]:
            connection, _ = listening.accept()
            if os.fork() == 0:
                listening.close()
                return attend(connection)
            connection.close()
    return 0


def attend(connection: socket.socket) -> int:
    """Run the command in a fork and tell how it ended; kill it when the client is gone."""
    said, streams, _, _ = socket.recv_fds(connection, 1 << 20, 3)
    while not said.endswith(b"\n"):
        said += connection.recv(1 << 20)
    ended, waking = socket.socketpair()
    waking.setblocking(False)
    signal.signal(signal.SIGCHLD, lambda *_: None)
    signal.set_wakeup_fd(waking.fileno())
    process = os.fork()
    if process == 0:
        signal.set_wakeup_fd(-1)
        signal.signal(signal.SIGCHLD, signal.SIG_DFL)
        for one in (connection, ended, waking):
            one.close()
        return run(streams, *json.loads(said))
    for stream in streams:
        os.close(stream)
    connection.sendall(f"{process}\n".encode())
    if connection in select.select([connection, ended], [], [])[0]:
        os.kill(process, signal.SIGKILL)
    _, status = os.waitpid(process, 0)
    with suppress(BrokenPipeError):  # the client was killed
        connection.sendall(f"{os.waitstatus_to_exitcode(status)}\n".encode())
    os._exit(0)


def run(
    streams: list[int], arguments: list[str], environment: dict[str, str], folder: str, mask: int
) -> int:
    for number, stream in enumerate(streams):
        os.dup2(stream, number)
        os.close(stream)
    os.chdir(folder)
    os.umask(mask)
    os.environ.clear()
    os.environ.update(environment)
    if HASTE in environment:
        hasten_bot()
    return main(arguments)


if __name__ == "__main__":
    sys.exit(serve(sys.argv[1]))
