"""A move gets the settings that the set-up gives its installer, and a refusal by them is recognised."""

import json
from pathlib import PurePath

import pytest

from bot.basics.vocabulary import PinKind
from bot.toolchains.refusals import explain_refusal
from bot.toolchains.table import get_toolchain
from bot.toolchains.toolchain import Library, MoveRequest, MoveTarget, Pin, ProjectFiles

FILES = ProjectFiles(
    texts={
        "package.json": '{"dependencies": {"lib": "^1.0.0"}}',
        "package-lock.json": '{"packages": {}}',
        "pnpm-lock.yaml": "lockfileVersion: '9.0'\n",
        "pyproject.toml": '[project]\nname = "app"\ndependencies = ["lib"]\n',
        "uv.lock": "version = 1\n",
        "Cargo.toml": '[dependencies]\nlib = "1"\n',
        "Cargo.lock": "version = 3\n",
    }
)


@pytest.mark.parametrize(
    ("setup", "options"),
    [
        ("npm ci --allow-git all --allow-remote=root --omit dev", ["--allow-git=all", "--allow-remote=root"]),
        ("npm ci --no-strict-ssl --min-release-age 3", ["--no-strict-ssl", "--min-release-age=3"]),
        ("pnpm install --no-strict-peer-dependencies", ["--no-strict-peer-dependencies"]),
        ("uv sync --fork-strategy fewest -C pure=1", ["--fork-strategy=fewest", "-C=pure=1"]),
        ("cargo fetch --config own.toml --config=net.retry=9", ["--config=own.toml", "--config=net.retry=9"]),
    ],
)
def test_move_gets_the_options_with_which_the_set_up_chooses_packages(setup, options):
    program = setup.split()[0]
    target = MoveTarget(Pin(program, "lib", PinKind.RELEASE, "1.0.0"), Library("acme/lib", ProjectFiles()), "1.1.0")

    move = get_toolchain(program).prepare_moves(MoveRequest(PurePath("tree"), FILES, [tuple(setup.split())], [target]))

    command = next(command for command in move.commands if command[0] == program)
    assert [word for word in command if word in (*options, "--omit=dev")] == options


@pytest.mark.parametrize(
    ("own", "of_library", "options"),
    [
        ("^1.0.0", "npm:other@2", ()),
        ("acme/lib#v1", "1", ("--allow-git=all",)),
        ("https://github.com/acme/lib.git", "1", ("--allow-git=all",)),
        ("^1.0.0", "gitlab:acme/tools/base", ("--allow-git=all",)),
        ("https://files.example/acme/lib.tgz", "1", ("--allow-remote=all",)),
    ],
)
def test_npm_is_proposed_with_the_permissions_that_the_dependencies_need(own, of_library, options):
    manifest = {"dependencies": {"lib": own}, "scripts": {"test": "node test.js"}}
    library = {"dependencies": {"base": of_library}}
    lock = {"packages": {"": manifest, "node_modules/lib": library, "node_modules/base": {}}}
    texts = {"package.json": json.dumps(manifest), "package-lock.json": json.dumps(lock)}

    proposal = get_toolchain("npm").propose_commands(ProjectFiles(texts, texts), lambda _: True)

    assert proposal.setup[0] == ("npm", "ci", *options)


@pytest.mark.parametrize(
    ("output", "advice"),
    [
        ("npm error code EALLOWGIT", "--allow-git=all"),
        ("npm error code EALLOWREMOTE", "--allow-remote=all"),
        ("No matching version found for lib@1.1.0 with a date before 1/1/2027", "min-release-age"),
        ("ERR_PNPM_EXOTIC_SUBDEP", "blockExoticSubdeps"),
        ("hint: Packages were unavailable because the network was disabled.", "offline"),
        ("go: module lookup disabled by GOPROXY=off", "GOPROXY"),
        ("No matching version found for lib@1.1.0.", ""),
        ("npm error code ERESOLVE", ""),
    ],
)
def test_refusal_by_a_setting_names_what_to_change(output, advice):
    explanation = explain_refusal(output)
    assert advice in explanation
    assert bool(explanation) is bool(advice)
