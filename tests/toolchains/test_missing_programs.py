"""Which program the output of a failed command names as missing."""

import pytest

from bot.toolchains.missing_programs import SEARCHED_LINES, read_missing_program

TRACEBACK = """  File "/usr/lib/python3.11/subprocess.py", line 1950, in _execute_child
    raise child_exception_type(errno_num, err_msg, err_filename)
FileNotFoundError: [Errno 2] No such file or directory: 'hugo'"""


@pytest.mark.parametrize(
    "output",
    [
        "hugo --minify\nmake: hugo: No such file or directory\nmake: *** [Makefile:2: all] Error 127",
        "make[1]: hugo: Command not found",
        "make: hugo\N{NO-BREAK SPACE}: Aucun fichier ou dossier de ce type",
        "make: hugo : commande introuvable",
        "/bin/sh: 1: hugo: not found\nnpm error code 127",
        "sh: hugo: not found",
        "./build.sh: 3: exec: hugo: not found",
        "./build.sh: 3: ../tools/steps.sh: hugo: not found",
        "./build.sh: line 3: hugo: command not found",
        "./build.sh: ligne 3: hugo\N{NO-BREAK SPACE}: commande introuvable",
        "zsh:1: command not found: hugo",
        "/usr/bin/env: ‘hugo’: No such file or directory",
        "env: «\N{NO-BREAK SPACE}hugo\N{NO-BREAK SPACE}»: Aucun fichier ou dossier de ce nom",
        "process_begin: CreateProcess(NULL, hugo --minify, ...) failed.",
        "'hugo' is not recognized as an internal or external command,\r\noperable program or batch file.\r\n",
        "'hugo' n'est pas reconnu en tant que commande interne\nou externe, un programme ex\ufffdcutable",
        "'hugo' n\ufffdest pas reconnu en tant que commande interne",
        "hugo : The term 'hugo' is not recognized as the name of a cmdlet, function, script file",
        "hugo: The term 'hugo' is not recognized as a name of a cmdlet, function, script file",
        "hugo : Le terme «hugo» n'est pas reconnu comme nom d'applet de commande",
        "hugo : Le terme \ufffdhugo\ufffd n'est pas reconnu comme nom d'applet de commande",
        "Error: spawnSync hugo ENOENT\n    at Object.spawnSync (node:internal/child_process:1117:20)",
        'exec: "hugo": executable file not found in $PATH',
        TRACEBACK,
        "sh: 1: tput: not found\nsh: 2: hugo: not found",
    ],
)
def test_program_is_read_from_the_message_of_each_shell_and_tool(output):
    assert read_missing_program(output) == "hugo"


@pytest.mark.parametrize(
    "output",
    [
        "",
        "./build.sh: line 3: ./tools/hugo: No such file or directory",
        "sh: 1: tools/hugo: not found",
        "cat: hugo: No such file or directory",
        "FileNotFoundError: [Errno 2] No such file or directory: 'hugo'",
        "Makefile:1: rules.mk: No such file or directory",
        "make: rules.mk: No such file or directory\nmake: *** No rule to make target 'rules.mk'.  Stop.",
        "error: page: not found",
        "sh: 1: hugo: not found" + "\nchecking" * SEARCHED_LINES,
    ],
)
def test_missing_file_and_message_long_before_the_end_name_no_program(output):
    assert read_missing_program(output) == ""
