"""Runs the steps of the Containerfile and the services of compose.yaml without containers.

Folders stand in for an image's paths and for volumes, and free ports of loopback for a container's ports.
"""

import asyncio
import json
import os
import re
import shutil
import subprocess
from collections.abc import AsyncIterator, Awaitable, Callable, Mapping, Sequence
from contextlib import asynccontextmanager
from dataclasses import dataclass, field
from pathlib import Path
from typing import Any

import yaml

from tests.programs import find_free_ports

ROOT = Path(__file__).parents[1]
COMPOSE_FILE = ROOT / "compose.yaml"
IMAGE_PREFIX = "/opt/ecos"
_PATH_IN_VOLUME = re.compile(r"(?<![\w.])/(data|first|redis)\b")
_PORT = re.compile(r"(?:\b([a-z]):)?\b(7000|8000|8040)\b")
"""Matches a port in a container, with the name of a service before it if it is that service's."""


def read_instructions() -> list[tuple[str, str]]:
    """Return the word and the arguments of each instruction of the Containerfile."""
    text = (ROOT / "Containerfile").read_text("utf-8")
    lines = re.sub(r"^#.*\n", "", text, flags=re.MULTILINE).replace("\\\n", " ").splitlines()
    return [(word, rest) for word, _, rest in (line.partition(" ") for line in lines) if word]


def read_services() -> dict[str, dict[str, Any]]:
    services: dict[str, dict[str, Any]] = yaml.safe_load(COMPOSE_FILE.read_text("utf-8"))["services"]
    return services


def run_build_stage(folder: Path, python: str, arguments: Mapping[str, str]) -> Path:
    """Run the Containerfile's first stage in ``folder``, and return the installation that the image would get."""
    source, target = folder / "src", folder / "opt"
    subprocess.run([python, "-m", "venv", folder / "system"], check=True)
    source.mkdir()
    variables = {**os.environ, "PATH": f"{folder}/system/bin:{os.environ['PATH']}"}
    for word, rest in read_instructions()[1:]:
        match word:
            case "FROM":
                break
            case "ARG":
                name, _, default = rest.partition("=")
                variables[name] = arguments.get(name, default)
            case "RUN":
                step = rest.replace(IMAGE_PREFIX, str(target))
                subprocess.run(step, shell=True, cwd=source, check=True, env=variables)
            case "COPY":
                *files, into = rest.split()
                for file in files:
                    place = source / into / (Path(file).name if into.endswith("/") else "")
                    copy = shutil.copytree if (ROOT / file).is_dir() else shutil.copy
                    place.parent.mkdir(exist_ok=True)
                    copy(ROOT / file, place)
            case _:
                assert word == "WORKDIR"
    shutil.rmtree(source)  # as the last stage lacks it
    return target


@dataclass
class ComposeProject:
    """The services of compose.yaml as processes, with the commands and variables of that file and of the image."""

    folder: Path
    """The folder that has one subfolder for each volume."""
    installation: Path
    redis_folder: Path | None = None
    """The folder with ``redis-server`` and ``redis-cli``."""
    env_file: dict[str, str] = field(default_factory=dict)
    """The variables that the user has put into ``.env``."""
    services: dict[str, dict[str, Any]] = field(default_factory=read_services)
    _free_ports: list[int] = field(default_factory=lambda: find_free_ports(24))
    _ports: dict[tuple[str, str], int] = field(default_factory=dict)

    def get_port(self, service: str, port: str) -> int:
        """Return the port of loopback that stands in for ``port`` in the container of ``service``."""
        if (service, port) not in self._ports:
            self._ports[service, port] = self._free_ports.pop()
        return self._ports[service, port]

    def get_mounted_folder(self, service: str, target: str = "/data") -> Path:
        """Return the folder of the volume that ``service`` mounts at ``target``."""
        (volume,) = (
            mount.split(":")[0] for mount in self.services[service]["volumes"] if mount.split(":")[1] == target
        )
        (self.folder / volume).mkdir(mode=0o700, exist_ok=True)
        return self.folder / volume

    def build_command(self, service: str, *arguments: str) -> list[str]:
        """Return the command of ``service``. As for ``docker compose run``, ``arguments`` replace its ``command``."""
        definition, image = self.services[service], dict(read_instructions())
        if "image" in definition:
            return self._translate_words(service, definition["command"])
        entrypoint = definition.get("entrypoint") or json.loads(image["ENTRYPOINT"])
        default = [] if "entrypoint" in definition else json.loads(image["CMD"])
        command = self._translate_words(service, definition.get("command", default))
        return [*self._translate_words(service, entrypoint), *(arguments or command)]

    async def spawn(
        self, service: str, command: Sequence[str], output: Any = subprocess.PIPE
    ) -> asyncio.subprocess.Process:
        """Start ``command`` with only the variables of ``service``, and in its volume."""
        definition = self.services[service]
        variables = dict(pair.split("=") for pair in dict(read_instructions())["ENV"].split())
        variables |= definition.get("environment", {})
        variables = dict(zip(variables, self._translate_words(service, [*variables.values()]), strict=True))
        variables["PATH"] = variables["PATH"].replace("$PATH", f"{self.redis_folder or ''}:{os.defpath}".lstrip(":"))
        data_folder = self.get_mounted_folder(service)
        variables = {"HOME": str(data_folder), **(self.env_file if "env_file" in definition else {}), **variables}
        return await asyncio.create_subprocess_exec(
            *command, env=variables, cwd=data_folder, stdin=subprocess.DEVNULL, stdout=output, stderr=subprocess.STDOUT
        )

    async def execute(self, service: str, *command: str) -> tuple[int | None, str]:
        """Run ``command`` as ``docker compose exec`` does, and return its exit code and output."""
        process = await self.spawn(service, command)
        try:
            output, _ = await process.communicate()
        finally:
            if process.returncode is None:
                process.kill()
        return process.returncode, output.decode()

    async def ecos(self, service: str, *arguments: str) -> str:
        """Run a command of ecos that must succeed, and return its output."""
        code, output = await self.execute(service, "ecos", *arguments)
        assert code == 0, output
        return output

    @asynccontextmanager
    async def run_service(self, service: str) -> AsyncIterator[asyncio.subprocess.Process]:
        """Run ``service`` during the block, and then stop it as Docker does."""
        with (self.folder / f"{service}.log").open("ab") as log:
            process = await self.spawn(service, self.build_command(service), log)
        try:
            yield process
        finally:
            if process.returncode is None:
                process.terminate()
            await process.wait()

    async def wait_until_healthy(self, service: str, process: asyncio.subprocess.Process) -> None:
        """Wait until the health check of ``service``, or else that of the image, passes."""
        own_check = self.services[service].get("healthcheck")
        image_check = json.loads(dict(read_instructions())["HEALTHCHECK"].partition("CMD")[2])
        check = self._translate_words(service, own_check["test"][1:] if own_check else image_check)

        async def is_healthy() -> bool:
            assert process.returncode is None, (self.folder / f"{service}.log").read_text("utf-8")
            return (await self.execute(service, *check))[0] == 0

        await repeat_until(is_healthy)

    def _translate_words(self, service: str, words: Sequence[str]) -> list[str]:
        """Replace the paths and addresses of the container of ``service`` by those of this machine."""

        def translate_port(address: re.Match[str]) -> str:
            host = "localhost:" if address[1] else ""
            return f"{host}{self.get_port(address[1] or service, address[2])}"

        def translate_word(word: str) -> str:
            word = _PORT.sub(translate_port, word.replace("$$", "$").replace("0.0.0.0", "127.0.0.1"))
            word = _PATH_IN_VOLUME.sub(lambda path: str(self.get_mounted_folder(service, path[0])), word)
            return word.replace(IMAGE_PREFIX, str(self.installation))

        return [*map(translate_word, words)]


async def repeat_until(is_done: Callable[[], Awaitable[bool]]) -> None:
    while not await is_done():  # noqa: ASYNC110 nothing signals it
        await asyncio.sleep(1)
