"""A server that imports all ``ecos`` commands once, and then forks for each command that a client requests.

It exists because importing takes longer than running most commands.
"""

import atexit
import json
import os
import select
import signal
import socket
import sys
import threading
import time
from contextlib import suppress
from importlib import import_module
from pathlib import Path
from typing import NoReturn

import bot
from bot.basics.vocabulary import Language
from bot.cli.index import COMMANDS_BY_NAME
from bot.cli.main import main
from bot.system.garbage_collector import freeze_and_tune_collector
from bot.text.templates import MessageTemplates
from tests.pauses import CLOCK_SHIFT, HASTE, build_shifted_clock, shorten_bot_intervals, shorten_pauses_of_uvicorn


def serve_forks(address: str) -> int:
    """Accept clients at the Unix socket ``address`` until standard input ends, and then return 0.

    The function also returns in each fork that ran a command, with that command's exit code.
    """
    for module in (*(entry.import_path for entry in COMMANDS_BY_NAME.values()), "bot.cli.output.logs", "httpcore2"):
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
                return handle_client(connection)
            connection.close()
    return 0


def handle_client(connection: socket.socket) -> int:
    """Run the client's command in a fork, and send the client its process id and then its exit code.

    The command is killed if the client disconnects first.
    """
    request, streams, _, _ = socket.recv_fds(connection, 1 << 20, 3)
    while not request.endswith(b"\n"):
        request += connection.recv(1 << 20)
    ended, waking = socket.socketpair()
    waking.setblocking(False)
    signal.signal(signal.SIGCHLD, lambda *_: None)
    signal.set_wakeup_fd(waking.fileno())
    pid = os.fork()
    if pid == 0:
        signal.set_wakeup_fd(-1)
        signal.signal(signal.SIGCHLD, signal.SIG_DFL)
        for open_socket in (connection, ended, waking):
            open_socket.close()
        return run_client_command(streams, *json.loads(request))
    for stream in streams:
        os.close(stream)
    connection.sendall(f"{pid}\n".encode())
    if connection in select.select([connection, ended], [], [])[0]:
        os.kill(pid, signal.SIGKILL)
    _, status = os.waitpid(pid, 0)
    with suppress(BrokenPipeError):  # the client was killed
        connection.sendall(f"{os.waitstatus_to_exitcode(status)}\n".encode())
    os._exit(0)


def run_client_command(
    streams: list[int], arguments: list[str], environment: dict[str, str], folder: str, mask: int
) -> int:
    """Take over the client's streams, working directory, umask and environment, run its command, and return
    the exit code.
    """
    for number, stream in enumerate(streams):
        os.dup2(stream, number)
        os.close(stream)
    os.chdir(folder)
    os.umask(mask)
    os.environ.clear()
    os.environ.update(environment)
    if HASTE in environment:
        shorten_bot_intervals()
    if CLOCK_SHIFT in environment:
        time.time_ns = build_shifted_clock(int(environment[CLOCK_SHIFT]))
    return main(arguments)


def exit_without_freeing_modules(exit_code: int) -> NoReturn:
    """Wait for threads, run the exit handlers, flush the output, and exit.

    Python would also free each module. A fork must copy their memory for that, which takes longer than most commands.
    """
    threading._shutdown()
    atexit._run_exitfuncs()
    for stream in (sys.stdout, sys.stderr):
        if not stream.closed:
            stream.flush()
    os._exit(exit_code)


if __name__ == "__main__":
    exit_without_freeing_modules(serve_forks(sys.argv[1]))
