"""Invents packages and an app for the tests with the real npm and pnpm."""

from contextlib import contextmanager

from tests.toolchains.kits.kit import write_files
from tests.toolchains.kits.npm import format_manifest
from tests.toolchains.rows_harness import Workbench

USES_HALF = "require('assert').equal(require('{}').half(4), 2);\n"


@contextmanager
def open_bench(kit_class, tmp_path):
    with kit_class(tmp_path / "kit") as kit:
        bench = Workbench(kit, tmp_path)
        bench.first_commit = bench.seed_library()
        yield bench


def publish(bench, name, version, code="", **fields):
    code = code or f"exports.version = '{version}';\n"
    files = {"package.json": format_manifest(name, version, **fields), "index.js": code}
    bench.kit.registry.publish(files)


def seed_app(bench, test, files=None, options=(), **fields):
    app = bench.locate("app")
    write_files(app, {"package.json": format_manifest("app", **fields), "test.js": test})
    write_files(app, {".gitignore": "node_modules\n", **(files or {})})
    bench.kit.run(app, *bench.kit.write_lock, *options)
    bench.commit("app", {})


def expect_version(name, version):
    return f"require('assert').equal(require('{name}').version, '{version}');\n"
