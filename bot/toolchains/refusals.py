"""Recognises that an installer's own settings have refused a package. Only a person may loosen those."""

import re

_IN_SET_UP = "to the install command of the profile's `setup`"
_REFUSALS = {
    r"\bEALLOWGIT\b": f"npm's settings refuse packages from git: add `--allow-git=all` {_IN_SET_UP}",
    r"\bEALLOWREMOTE\b": f"npm's settings refuse packages from addresses: add `--allow-remote=all` {_IN_SET_UP}",
    r"\bEALLOWFILE\b": f"npm's settings refuse packages from files: add `--allow-file=all` {_IN_SET_UP}",
    r"\bEALLOWDIRECTORY\b": f"npm's settings refuse packages from folders: add `--allow-directory=all` {_IN_SET_UP}",
    r"\bESTRICTALLOWSCRIPTS\b": "npm's settings refuse an install script: name its package in `allowScripts`",
    r"No matching version found for \S+ with a date before": (
        "npm's settings refuse a release as too new: wait, or change `min-release-age` or `before`"
    ),
    r"\bERR_PNPM_(?:IGNORED_BUILDS|GIT_DEP_PREPARE_NOT_ALLOWED)\b": (
        "pnpm's settings refuse a package's build: name that package in `allowBuilds`"
    ),
    r"\bERR_PNPM_EXOTIC_SUBDEP\b": (
        "pnpm's settings refuse a library's dependency from git or an address: turn off `blockExoticSubdeps`"
    ),
    r"\bERR_PNPM_NO_MATURE_MATCHING_VERSION\b": (
        "pnpm's settings refuse a release as too new: wait, or name it in `minimumReleaseAgeExclude`"
    ),
    r"\bERR_PNPM_TRUST_DOWNGRADE\b": "pnpm's settings distrust a release: name it in `trustPolicyExclude`",
    r"[Bb]uilding (?:source distributions|from source).{0,200} is disabled|is marked as `--no-build`": (
        "uv's settings refuse to build a package: turn off `no-build`"
    ),
    r"filtered by `exclude-newer": "uv's settings refuse a release as too new: wait, or change `exclude-newer`",
    r"[Nn]etwork connectivity is disabled|because the network was disabled": (
        "uv's settings keep it offline: turn off `offline`"
    ),
    r"disabled by GOPROXY=off|GOVCS disallows": "Go's settings refuse a module's source: change GOPROXY or GOVCS",
    r"\(running go [\d.]+; GOTOOLCHAIN=": "Go's settings refuse a newer Go: install it, or change GOTOOLCHAIN",
    r"you're using offline mode|but --offline was specified": "cargo's settings keep it offline: unset `net.offline`",
    r"transport '\w+' not allowed": "git's settings refuse the protocol of an address: change `protocol.allow`",
}
"""For the pattern of each refusal, a clause that says what to change. It quotes nothing, so it may be on GitHub."""


def explain_refusal(output: str) -> str:
    """Return which setting has refused a package in the ``output`` of an installer, or "" if none has."""
    return next((clause for pattern, clause in _REFUSALS.items() if re.search(pattern, output)), "")
