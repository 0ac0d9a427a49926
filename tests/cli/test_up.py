"""Who may run ``ecos up``, and what it keeps of a model."""

import pytest

from bot.cli.up.model import read_model
from bot.cli.up.place import choose_data_folder
from bot.config.crews import model_secrets, read_crew_settings
from bot.config.variables import texts_of
from bot.errors import Misconfigured

KEY = "the_key_itself"
ENVIRONMENT = {"GATEWAY": KEY, "GH_TOKEN": "of-github", "ALIAS": "ghp_" + "0" * 36}
MODEL = "http://localhost:4000/v1 house"


@pytest.mark.parametrize("name", ["ECOS_IN_RUN", "ECOS_TOKEN", "ECOS_URL"])
def test_only_the_operator_gets_a_data_folder(name, tmp_path):
    with pytest.raises(Misconfigured, match="is for the operator"):
        choose_data_folder({"HOME": str(tmp_path), "ECOS_DATA_DIR": str(tmp_path), name: "1"})


@pytest.mark.parametrize("variable", ["GATEWAY", "$GATEWAY", "$env:GATEWAY", "%GATEWAY%"])
def test_only_the_name_of_the_keys_variable_is_kept(variable):
    saved = read_model(f"{MODEL} {variable}", ENVIRONMENT)

    settings = ENVIRONMENT | saved
    assert KEY not in str(saved)
    assert read_crew_settings(texts_of(settings), settings).model.key == KEY
    assert KEY in model_secrets(settings)


@pytest.mark.parametrize("answer", [KEY, f"{MODEL} {KEY}", f"{MODEL} GH_TOKEN", f"{MODEL} ALIAS"])
def test_a_key_or_a_token_for_github_is_refused_and_not_repeated(answer):
    with pytest.raises(Misconfigured) as refusal:
        read_model(answer, ENVIRONMENT)

    assert KEY not in str(refusal.value)
