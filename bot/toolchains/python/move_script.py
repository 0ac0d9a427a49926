"""Does those steps of a move of pins that no installer has a command for. The user's Python runs a copy of this file.

It must run on Python 3.8, with the standard library alone.
"""

from __future__ import annotations

import codecs
import json
import re
import shutil
import subprocess
import sys
from base64 import urlsafe_b64encode
from hashlib import sha256
from pathlib import Path
from zipfile import ZipFile


def constrain_to_builds(spec_file: Path, constraints: Path) -> None:
    """Write the constraints that hold an installer to the local builds, as a file and into the spec's manifests."""
    spec = json.loads(spec_file.read_text("utf-8"))
    lines = []
    for build in spec["builds"]:
        wheel = copy_wheel(next(Path(build["folder"]).glob("*.whl")), constraints.parent, build["lowest_version"])
        lines.append(f"{build['package']} @ {wheel.absolute().as_uri()}")
    constraints.write_text("\n".join(lines), "utf-8")
    for path, text in spec["manifests"].items():
        Path(path).write_text(text.replace(spec["placeholder"], '", "'.join(lines)), "utf-8")


def copy_wheel(wheel: Path, folder: Path, lowest_version: str) -> Path:
    """Copy ``wheel`` with at least ``lowest_version``. A library may get its true version only when it is released."""
    name, version, tags = wheel.name.split("-", 2)
    if version == lowest_version or read_release(version) > read_release(lowest_version):
        return Path(shutil.copyfile(wheel, folder / wheel.name))
    copy = folder / f"{name}-{lowest_version}-{tags}"
    stem = f"{name}-{lowest_version}"
    record = f"{stem}.dist-info/RECORD"
    rows = [f"{record},,\n"]
    with ZipFile(wheel) as old, ZipFile(copy, "w") as new:
        for entry in old.infolist():
            content = old.read(entry)
            entry.filename = re.sub(r"^[^/]+(?=\.(dist-info|data)/)", stem, entry.filename)
            if entry.filename == f"{stem}.dist-info/METADATA":
                content = re.sub(rb"(?m)^Version: *\S+", f"Version: {lowest_version}".encode(), content, count=1)
            if entry.filename != record and not entry.is_dir():
                new.writestr(entry, content)
                digest = urlsafe_b64encode(sha256(content).digest()).decode().rstrip("=")
                rows.append(f'"{entry.filename}",sha256={digest},{len(content)}\n')
        new.writestr(record, "".join(rows))
    return copy


def read_release(version: str) -> list[int]:
    """Return the numbers with which ``version`` starts, without the zeros after the last other one."""
    release = re.sub(r"(\.0+)*(\.?[^\d.].*)?$", "", version)
    return [int(number) for number in release.split(".") if number]


def avoid_mirror(spec_file: Path, lock: Path) -> None:
    """Lock again with the project's own registry, if the user's settings have put another in its place.

    The first attempt cannot name that registry, since that would hide a password that the settings have for it.
    """
    spec = json.loads(spec_file.read_text("utf-8"))

    def list_replaced_registries() -> list[str]:
        registries = set(re.findall(r'registry = "(\w+://[^"]+)"', lock.read_text("utf-8")))
        added = (address.partition("://")[2].rstrip("/") for address in registries - set(spec["registries"]))
        has_mirror = any(address not in spec["settings"] for address in added)
        return sorted(set(spec["registries"]) - registries) if has_mirror else []

    replaced = list_replaced_registries()
    has_failed = False
    if len(replaced) == 1:
        lock.write_bytes(spec["lock"].encode())
        has_failed = subprocess.call([*spec["command"], f"--default-index={replaced[0]}"]) != 0  # noqa: S603 it is uv
    if has_failed or list_replaced_registries():
        sys.stderr.write(
            f"Your settings of uv would write another registry into {lock}, such as your mirror. "
            "Let uv use the lock file's registry, or move the pin yourself.\n"
        )
        sys.exit(78)  # This is REFUSAL_EXIT_CODE, which a script cannot import.


def renew_export(output: Path, export: Path) -> None:
    """Put ``output`` below the two lines of the header of ``export``, with that file's encoding and line ends."""
    content = export.read_bytes()
    # Windows PowerShell writes UTF-16.
    encoding = {codecs.BOM_UTF16_LE: "utf-16-le", codecs.BOM_UTF16_BE: "utf-16-be"}.get(content[:2], "utf-8")
    header = "".join(content.decode(encoding, "replace").splitlines(keepends=True)[:2])
    line_end = "\r\n" if header.endswith("\r\n") else "\n"
    export.write_bytes((header + output.read_text("utf-8").replace("\n", line_end)).encode(encoding))


def main() -> None:
    step, source, destination = sys.argv[1:]
    steps = {"constrain": constrain_to_builds, "avoid-mirror": avoid_mirror, "renew": renew_export}
    steps[step](Path(source), Path(destination))


if __name__ == "__main__":
    main()
