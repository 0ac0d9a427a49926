"""Which files a planner gets, and what counts as a quote of them."""

import pytest

from bot.cli.plans.local_neighbours import collect_neighbours
from bot.record.readings import InputFile, ReadingJob
from bot.runner.folder import Folder
from bot.runner.reading.attachments import Attachments, load_attachments, save_attachments
from bot.text.code_quotes import PrivateCodeDetector, find_shared_phrases


@pytest.mark.parametrize(("folder", "names"), [("cards", ["notes.md", "spec.md"]), ("Downloads", ["spec.md"])])
def test_neighbours_are_the_documents_of_the_plans_own_folder_or_those_it_names(tmp_path, folder, names):
    (tmp_path / folder).mkdir()
    for name in ("tasks.md", "spec.md", "notes.md", ".env"):
        (tmp_path / folder / name).write_text("See spec.md and .env.", "utf-16")

    neighbours = collect_neighbours(str(tmp_path / folder / "tasks.md"), None)

    assert [file.name for file in neighbours.files] == names


@pytest.mark.parametrize(("repository", "count"), [("Shop/API", 1), ("shop/hidden", 0)])
def test_local_files_of_a_hidden_repository_do_not_reach_the_agent(tmp_path, repository, count):
    folder = Folder(tmp_path / "runner")
    job = ReadingJob("draft", "kilo", "shop/api#1", (), (), ("shop/api",))
    save_attachments(folder, job.item, Attachments((InputFile("spec.md", "Été"),), repository))

    notices = []
    assert len(load_attachments(folder, job, notices.append)) == count
    assert len(notices) == 1 - count

    folder.get_issue_files(job.item).attachments.write_bytes(b"{")
    assert load_attachments(folder, job, notices.append) == ()
    assert "cannot be read" in notices[-1]


def test_user_is_told_of_each_neighbour_that_the_planner_does_not_get(tmp_path, capsys):
    (tmp_path / "tasks.md").write_bytes(b"Add cards.")
    (tmp_path / "spec.md").write_bytes(bytes(range(256)))
    (tmp_path / "access.md").write_bytes(b"ghp_" + b"a1B2" * 9)

    assert collect_neighbours(str(tmp_path / "tasks.md"), None).files == ()
    assert capsys.readouterr().err.count("The planner does not get") == 2


@pytest.mark.parametrize(
    ("text", "is_quote"),
    [
        ("Read feeRate.", True),
        ("See src/fees.py.", True),
        ("Set price to: total = net + tax.", True),
        ("Know that we round up for all new customers.", True),
        ("Show the total with tax to customers.", False),
    ],
)
def test_shared_phrases_reveal_each_kind_of_quote(text, is_quote):
    file = "src/fees.py\n# We round up for all new customers\ntotal = net + tax\nfeeRate = 3"
    detector = PrivateCodeDetector(find_shared_phrases([text], [file]), ())

    assert detector.is_quoted_in(text) is is_quote
