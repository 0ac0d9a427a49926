"""Fuzzes one target with atheris: ``python -m tests.fuzz.run FOLDER TARGET [options of libFuzzer]``.

FOLDER gets the corpus, and each input that fails.
"""

import sys
from importlib import import_module
from pathlib import Path


def main(folder: str, target: str, *options: str) -> None:
    """Write the seed corpus and the dictionary to ``folder``, and fuzz ``target`` with the options for libFuzzer."""
    atheris = import_module("atheris")
    with atheris.instrument_imports(include=["bot", "markdown_it", "yaml"]):
        from tests.fuzz.seeds import FRAGMENTS, build_seed_inputs  # noqa: PLC0415 to be instrumented
        from tests.fuzz.targets import TARGETS  # noqa: PLC0415

    corpus, dictionary = Path(folder, target), Path(folder, "dictionary")
    corpus.mkdir(parents=True, exist_ok=True)
    for index, seed in enumerate(build_seed_inputs(target)):
        (corpus / f"seed-{index}").write_bytes(seed)
    escaped_fragments = (fragment.encode(errors="surrogatepass").hex(" ").replace(" ", r"\x") for fragment in FRAGMENTS)
    dictionary.write_text("".join(f'"\\x{escaped}"\n' for escaped in escaped_fragments))
    default_options = (f"-dict={dictionary}", f"-artifact_prefix={corpus}-", "-max_len=2000")
    atheris.Setup([target, str(corpus), *default_options, *options], TARGETS[target])
    atheris.Fuzz()


if __name__ == "__main__":
    main(*sys.argv[1:])
