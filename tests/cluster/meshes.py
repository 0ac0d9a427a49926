"""Runs the meshes (the TLS connections between members) of one group on this machine."""

import asyncio
from collections.abc import AsyncIterator, Callable
from contextlib import asynccontextmanager
from pathlib import Path

from bot.api.server import open_listening_socket
from bot.basics.vocabulary import ReplicaId
from bot.cluster.mesh.certificates import CertificateAuthority, TlsCredentials
from bot.cluster.mesh.mesh import Mesh


class Meshes:
    """The meshes of all members of a test group. The n-th mesh that is started has the id ``replica-n``."""

    def __init__(self, folder: Path) -> None:
        self.folder = folder
        self.authority = CertificateAuthority.generate("g")
        self.addresses: dict[str, str] = {}
        self.tasks: dict[Mesh, asyncio.Task[None]] = {}

    @property
    def all(self) -> list[Mesh]:
        return list(self.tasks)

    def issue_credentials(self, name: str, authority: CertificateAuthority | None = None) -> TlsCredentials:
        """Issue a certificate for ``name``, signed by ``authority`` or else by the group's own authority."""
        path = self.folder / f"{name}.pem"
        path.write_text((authority or self.authority).issue_certificate(name))
        return TlsCredentials.read(path)

    def start(self, name: str, group: str = "g", authority: CertificateAuthority | None = None) -> Mesh:
        """Start the mesh of the member ``name``. It connects to the members that were started before."""
        replica = ReplicaId(f"replica-{len(self.tasks) + 1}")
        mesh = Mesh(group, replica, self.issue_credentials(name, authority))
        mesh.update_connections_and_revocations(dict(self.addresses), ())
        listening = open_listening_socket("127.0.0.1", 0)
        self.addresses[name] = f"127.0.0.1:{listening.getsockname()[1]}"
        self.tasks[mesh] = asyncio.create_task(mesh.run(listening))
        return mesh

    async def stop(self, *to_stop: Mesh) -> None:
        for mesh in to_stop:
            self.tasks[mesh].cancel()
        await asyncio.gather(*(self.tasks[mesh] for mesh in to_stop), return_exceptions=True)


async def until(condition: Callable[[], object]) -> None:
    """Poll until ``condition`` is true."""
    while not condition():  # noqa: ASYNC110 any condition
        await asyncio.sleep(0.005)


@asynccontextmanager
async def open_meshes(folder: Path, *names: str) -> AsyncIterator[Meshes]:
    """Start a mesh for each of ``names``, and yield the group once all members are connected."""
    group = Meshes(folder)
    try:
        for name in names:
            group.start(name)
        await until(lambda: all(len(mesh.connected) == len(names) - 1 for mesh in group.all))
        yield group
    finally:
        await group.stop(*group.all)
