"""Which variables name a source of packages, and which of them hold a password."""

import pytest

from bot.runner.agents.source_variables import has_password, is_source_variable
from bot.toolchains.table import ALL_TOOLCHAINS

INDEX = "https://packages.acme.test/simple"
SOURCES = {
    "pip": ("PIP_INDEX_URL", "PIP_EXTRA_INDEX_URL", "PIP_FIND_LINKS", "PIP_NO_INDEX", "PIP_CONFIG_FILE"),
    "uv": ("UV_DEFAULT_INDEX", "UV_INDEX", "UV_INDEX_URL", "UV_EXTRA_INDEX_URL", "UV_INDEX_ACME_USERNAME"),
    "poetry": ("POETRY_REPOSITORIES_ACME_URL", "POETRY_HTTP_BASIC_ACME_USERNAME", "POETRY_CERTIFICATES_ACME_CERT"),
    "npm": ("npm_config_registry", "npm_config_@acme:registry", "npm_config_userconfig", "npm_config_always_auth"),
    "pnpm": ("pnpm_config_registry", "pnpm_config_@acme:registry", "COREPACK_NPM_REGISTRY"),
    "yarn": ("YARN_REGISTRY", "YARN_NPM_REGISTRY_SERVER"),
    "bun": ("BUN_CONFIG_REGISTRY",),
    "go": ("GOPROXY", "GOPRIVATE", "GONOPROXY", "GONOSUMDB", "GOAUTH"),
    "cargo": ("CARGO_REGISTRIES_ACME_INDEX", "CARGO_REGISTRY_DEFAULT", "CARGO_REGISTRIES_ACME_CREDENTIAL_PROVIDER"),
    "pester": (),
    "submodules": (),
}


OTHER_SOURCES = (
    *("MAMBA_CHANNEL_ALIAS", "MAMBARC", "PIXI_CONFIG_FILE", "PDM_CONFIG_FILE", "JSR_URL", "RUSTUP_DIST_SERVER"),
    *("MVNW_REPOURL", "MAVEN_MIRROR_URL", "COURSIER_REPOSITORIES", "RestoreSources", "GEMRC", "PUB_HOSTED_URL"),
    *("HEX_MIRROR", "JULIA_PKG_SERVER", "RENV_CONFIG_REPOS_OVERRIDE"),
)


@pytest.mark.parametrize("name", OTHER_SOURCES)
def test_source_of_an_installer_without_a_toolchain_is_known_too(name):
    assert is_source_variable(name)


def test_each_toolchain_has_its_sources_here():
    assert {type(toolchain).__name__.lower() for toolchain in ALL_TOOLCHAINS} == SOURCES.keys()


@pytest.mark.parametrize("toolchain", SOURCES)
def test_source_is_known_in_either_case_and_a_plain_address_is_no_password(toolchain):
    names = [spelling for name in SOURCES[toolchain] for spelling in (name.lower(), name.upper())]
    assert [name for name in names if not is_source_variable(name) or has_password(name, INDEX)] == []


@pytest.mark.parametrize("name", ["PIP_TARGET", "UV_PUBLISH_TOKEN", "CARGO_REGISTRY_TOKEN", "NPM_TOKEN", "GOFLAGS"])
def test_other_setting_of_an_installer_is_no_source(name):
    assert not is_source_variable(name)


@pytest.mark.parametrize(
    ("name", "value", "is_password"),
    [
        ("PIP_INDEX_URL", "https://me:pw@acme.test/simple", True),
        ("PIP_INDEX_URL", "https://me@acme.test/simple", False),
        ("PIP_INDEX_URL", "https://acme.test/simple?token=madeup4471", True),
        ("UV_INDEX", f"one={INDEX} two=https://{'a1' * 10}@acme.test", True),
        ("GOPROXY", "https://proxy.test,https://me:pw@acme.test,direct", True),
        ("UV_INDEX_ACME_PASSWORD", "pw", True),
        ("UV_INDEX_ACME_PASSWORD", "", False),
        ("UV_INDEX_ACME_USERNAME", "a1" * 10, True),
        ("POETRY_HTTP_BASIC_ACME_PASSWORD", "pw", True),
        ("POETRY_CERTIFICATES_ACME_CLIENT_CERT", "/keys/me.pem", True),
        ("npm_config_//npm.acme.test/:_authToken", "pw", True),
        ("YARN_NPM_AUTH_IDENT", "me:pw", True),
        ("BUN_CONFIG_TOKEN", "pw", True),
        ("CARGO_REGISTRIES_ACME_TOKEN", "pw", True),
        ("COREPACK_INTEGRITY_KEYS", '{"npm": [{"key": "MFkwEwYHKoZIzj0CAQ"}]}', False),
    ],
)
def test_password_is_found_by_the_name_or_in_an_address(name, value, is_password):
    assert is_source_variable(name)
    assert has_password(name, value) is is_password
