"""The build backend of the invented Python packages. Each has a copy, so that a build downloads nothing."""

import os
import tomllib
from pathlib import Path
from zipfile import ZipFile


def write_wheel(source: Path, destination: Path, *, is_editable: bool = False) -> Path:
    project = tomllib.loads((source / "pyproject.toml").read_text("utf-8"))["project"]
    version = project.get("version") or os.environ["SETUPTOOLS_SCM_PRETEND_VERSION"]
    stem = f"{project['name'].replace('-', '_')}-{version}"
    headers = ["Metadata-Version: 2.1", f"Name: {project['name']}", f"Version: {version}"]
    headers.append(f"Requires-Python: {project.get('requires-python', '>=3')}")
    headers += [f"Requires-Dist: {requirement}" for requirement in project["dependencies"]]
    for extra, requirements in project.get("optional-dependencies", {}).items():
        headers.append(f"Provides-Extra: {extra}")
        headers += [f'Requires-Dist: {item}; extra == "{extra}"' for item in requirements]
    modules = {file.relative_to(source).as_posix(): file.read_text("utf-8") for file in source.glob("acme_*/*.py")}
    files = {f"{stem}.pth": str(source)} if is_editable else modules
    files[f"{stem}.dist-info/METADATA"] = "\n".join(headers) + "\n"
    files[f"{stem}.dist-info/WHEEL"] = "Wheel-Version: 1.0\nRoot-Is-Purelib: true\nTag: py3-none-any\n"
    record = f"{stem}.dist-info/RECORD"
    files[record] = "".join(f"{path},,\n" for path in (*files, record))
    wheel = destination / f"{stem}-py3-none-any.whl"
    with ZipFile(wheel, "w") as archive:
        for path, text in files.items():
            archive.writestr(path, text)
    return wheel


def build_wheel(wheel_directory, config_settings=None, metadata_directory=None):
    return write_wheel(Path.cwd(), Path(wheel_directory)).name


def build_editable(wheel_directory, config_settings=None, metadata_directory=None):
    return write_wheel(Path.cwd(), Path(wheel_directory), is_editable=True).name
