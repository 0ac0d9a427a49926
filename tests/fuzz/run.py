"""Fuzzes one target with atheris: ``python -m tests.fuzz.run FOLDER TARGET [options of libFuzzer]``.

FOLDER gets the corpus, and each input that fails.
"""

import sys
from importlib import import_module
from pathlib import Path


def main(folder: str, target: str, *options: str) -> None:
    atheris = import_module("atheris")
    with atheris.instrument_imports(include=["bot", "markdown_it", "yaml"]):
        from tests.fuzz.seeds import FRAGMENTS, seeds  # noqa: PLC0415 to be instrumented
        from tests.fuzz.targets import TARGETS  # noqa: PLC0415

    corpus, dictionary = Path(folder, target), Path(folder, "dictionary")
    corpus.mkdir(parents=True, exist_ok=True)
    for nth, seed in enumerate(seeds(target)):
        (corpus / f"seed-{nth}").write_bytes(seed)
    spelt = (one.encode(errors="surrogatepass").hex(" ").replace(" ", r"\x") for one in FRAGMENTS)
    dictionary.write_text("".join(f'"\\x{one}"\n' for one in spelt))
    own = (f"-dict={dictionary}", f"-artifact_prefix={corpus}-", "-max_len=2000")
    atheris.Setup([target, str(corpus), *own, *options], TARGETS[target])
    atheris.Fuzz()


if __name__ == "__main__":
    main(*sys.argv[1:])
