"""The options that a run of the simulation prints."""

from bot.lab.simulation.options import drawn


def test_each_group_of_options_is_printed():
    groups = [line.split()[0] for line in drawn(1).lines()]

    assert groups == ["seed", "wire", "machines", "disks", "load", "raft", "patience", "compaction"]
