"""Says where Linux and its tools keep programs and credentials. A path that is not whole begins in the home folder."""

import re

SYSTEM_PATHS = (
    *("/usr", "/bin", "/sbin", "/lib", "/lib32", "/lib64", "/etc", "/opt", "/nix", "/home/linuxbrew/.linuxbrew"),
    *("/etc/resolv.conf", "/run/systemd/resolve", "/var/lib/ca-certificates"),
)
"""What every program may read. The last three are for name servers and certificates, which may lie outside /etc."""
SYSTEM_FOLDERS_WITH_CLONES = ("/opt", "/usr/src", "/usr/local/src")
WINDOWS_DRIVE = re.compile(r"/mnt/[a-z](/|$)")
"""Matches the folders that WSL adds to the PATH. Their programs would run outside of Linux."""

BROAD_FOLDERS = (".local", ".local/share", ".local/state", ".config", ".cache")
"""The folders in which all programs keep their files. Only parts of them are shown."""
PRIVATE_PATHS = (
    *(".ssh", ".gnupg", ".netrc", ".git-credentials", ".config/git", ".config/gh", ".local/share/keyrings"),
    *(".npmrc", ".pypirc", ".config/pip", ".config/uv", ".local/share/uv/credentials", ".docker/config.json"),
    *(".cargo/credentials", ".cargo/credentials.toml"),
    *(".config/ecos", ".local/state/ecos", "/etc/ecos", "/etc/ecos-runner.env"),
)
"""What stays hidden even if the PATH, or a link, leads there."""
VARIABLES_BY_MOVABLE_FOLDER = {
    ".config": "XDG_CONFIG_HOME",
    ".local/share": "XDG_DATA_HOME",
    ".local/state": "XDG_STATE_HOME",
    ".cache": "XDG_CACHE_HOME",
    ".cargo": "CARGO_HOME",
    ".rustup": "RUSTUP_HOME",
    ".codex": "CODEX_HOME",
    ".claude": "CLAUDE_CONFIG_DIR",
}
MARKS_OF_PRIVATE_FOLDERS = ((".git",), ("HEAD", "objects", "refs"), ("ledger.sqlite",), ("runners", "work"))
"""The entries by which a clone, a bare clone, a data folder of ecos and a runner's folder are known."""
PACKAGE_FOLDER_NAMES = ("node_modules", "site-packages")
"""The folders that are not searched for clones, since they are large, and an installer fills them."""

PROGRAM_FOLDER_NAMES = ("bin", "sbin")
LIBRARY_FOLDER_NAMES = ("lib", "lib64", "libexec")
INSTALLATION_PARTS = (*PROGRAM_FOLDER_NAMES, *LIBRARY_FOLDER_NAMES, "include", "share", "ssl", "pyvenv.cfg")
"""What is shown of an installation. Credentials and people's own files lie beside these."""
MARKS_OF_WHOLE_INSTALLATIONS = ("go.env", "lib/jvm.cfg")
"""The files by which Go and Java are known, which need all their folders."""
VERSION_MANAGER_PATTERN = re.compile(r"/\.?(pyenv|rbenv|nodenv|nvm|asdf|mise|volta|pnpm|linuxbrew)(?=/|$)")
"""Matches the folder of a tool whose shims may start anything in it. Many are installed as a clone."""
MANAGED_INSTALLATIONS = ("versions/*", "versions/node/*", "versions/*/envs/*", "installs/*/*", "tools/image/*/*")
"""Where a version manager has its installations."""
PATHS_BY_PROGRAM = {
    "uv": (".local/share/uv/python/*",),
    "rustup": (".rustup/toolchains/*", ".rustup/settings.toml"),
    "pixi": (".pixi/envs/*",),
    "pwsh": (".local/share/powershell/Modules",),
    "asdf": (".tool-versions",),
}
"""What a program needs, although no link leads there."""

REGISTRY_SETTINGS = (
    *(".npmrc", "npmrc", "etc/npmrc", "lib/node_modules/npm/npmrc", "pip.conf", ".pypirc", "uv.toml", "uv/uv.toml"),
    *(".condarc", "conda/.condarc", "credentials.toml", "apt/auth.conf", "apt/auth.conf.d/*"),
    *(".netrc", ".git-credentials", "gitconfig", "etc/gitconfig"),
)
"""The files in an installation, or in /etc, that may hold a credential. Without one, they may name a needed mirror."""
CREDENTIAL_PATTERN = re.compile(r"https?://[^/\s]+@|(token|password|_auth)\b|authorization:|/t/[\w-]{8}", re.IGNORECASE)
