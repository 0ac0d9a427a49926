# The cases of the benchmark `history`: the last five commits by people on each first-parent line, newest first.
# A model labelled each from its diff, before ecos ran on any. docs/dev/benchmarks.md says when a doubt is earned.
# A label changes only if a run proves a fact that was missed. Its `correction` then says which.
# Breaks are planted on the first commit of the list.

pallets/itsdangerous:
  commits:
    - commit: 672971d66a2ef9f85151e53283113f33d642dabd
      label: sound
      reason: shortens the workflow that publishes; the tests run as before
    - commit: 8953020d029bfc9f9d5a4f853e6dafd11a54a902
      label: sound
      reason: replaces logos, and all references to them
    - commit: 73ad98e8629e67a85bf47a525aa7e5c8489e447c
      label: sound
      reason: replaces logos, and all references to them
    - commit: 31f46a3469dbfb2ecf83dd0c4297c1efc508fcca
      label: sound
      reason: removes a deprecated attribute that no test uses
    - commit: 4dffa1963f896a0a311dec3c14f003a5f382c446
      label: sound
      reason: drops two old Pythons; only annotations change in the tests
  breaks:
    code:
      - {change: break-function, path: src/itsdangerous/encoding.py, function: base64_encode}
    weakened:
      - {change: skip-test, path: tests/test_itsdangerous/test_encoding.py, function: test_base64_bad}

theskumar/python-dotenv:
  commits:
    - commit: bca6644d9aedbe287b792b756b3ae3d650cd0d3a
      label: sound
      reason: a fix with more test cases
    - commit: 68ea2d10dd8e97e6dea67c32742085f27729e3fe
      label: sound
      reason: a word in a docstring
    - commit: fa4e6a90b45428212452afc6ee0d5c8103b9301d
      label: sound
      reason: two lines in docstrings
    - commit: da0c82054f1ec1e03d57356d49b0b9ad09eb4209
      label: sound
      reason: a fix with a new test; the earlier test stays under another name, and still passes
    - commit: dc71adbd8105188602907f6653d3c58d113de554
      label: sound
      reason: only the changelog
  breaks:
    code:
      - {change: break-function, path: src/dotenv/variables.py, function: parse_variables}
    unparsable:
      - {change: open-bracket, path: mkdocs.yml}

python-humanize/humanize:
  commits:
    - commit: 3c577d7650508d52aa2982e930b0e744c343082f
      label: sound
      reason: one more test case
    - commit: 52609bfec26cb38761a87cfd34c850e10c866051
      label: sound
      reason: changes the Pythons of CI and tox; the same tests run
    - commit: 8a47cb4a9c8e810c53e21c6ddc2f69ca52b22be2
      label: sound
      reason: adds constants that change no behaviour
    - commit: 823ad6096e1e5ba82ea876ce761fc2efebd76157
      label: sound
      reason: a fix with more test cases
    - commit: 7574e0cc377d80db0d2756fc2c5e0b8799a6f8b4
      label: sound
      reason: a fix with more test cases
  breaks:
    weakened:
      - {change: break-function, path: src/humanize/lists.py, function: natural_list}
      - {change: delete-file, path: tests/test_lists.py}
    garbled:
      - {change: encode-twice, path: README.md}

jd/tenacity:
  commits:
    - commit: c650fb45204635f07910948d5fc59a8c551ffdda
      label: sound
      reason: a fix with a new test
    - commit: 40fad186bae14796567ea6786d8701bdd9d79312
      label: sound
      reason: a fix with new tests
    - commit: 29d398bd21af492abeecd9fc9d33c48dc4d5fc08
      label: sound
      reason: a shortcut with a new test
    - commit: 4213bad9560479e71ce294b52501765068e38f80
      label: sound
      reason: a fix with new tests
    - commit: 4ee186c10924ef9125f2464f2ad608d3de32ced0
      label: sound
      reason: a fix with a new test; an older test loses assertions, but passes as it was, and no fewer run
  breaks:
    code:
      - {change: break-function, path: tenacity/_utils.py, function: to_ordinal}
    unparsable:
      - {change: open-bracket, path: doc/source/conf.py}

tkem/cachetools:
  commits:
    - commit: 28d4506f2a49d781ffbcecb095fa7aba5bb80aff
      label: sound
      reason: a version and the changelog
    - commit: 51921a4812b3304be9625ed004f024935a8036af
      label: sound
      reason: removes an unused default from a private class
    - commit: aa87283858f09b6820103373b7623d4ef51d233f
      label: sound
      reason: addresses in the manifest
    - commit: 5dce86fc5c9c565c6e9c912e2be5d6abb9586a1d
      label: sound
      reason: a version and the changelog
    - commit: af5e68812b6fc5e432b5098711b5f4dcb5d20ccd
      label: sound
      reason: rearranges tested code
  breaks:
    weakened:
      - {change: delete-test, path: tests/test_keys.py, function: test_pickle}
    unparsable:
      - {change: open-bracket, path: .readthedocs.yaml}

sindresorhus/p-limit:
  commits:
    - commit: df476048d023ff868cd45b35ee47f5fb0ca2b25a
      label: sound
      reason: a version
    - commit: ef37eb2f372d385883d113803c98ba0bf3828ad1
      label: sound
      reason: a fix with a new test
    - commit: 42599ebbbb1228a5bdab381fcf8f4ac20eb8d551
      label: sound
      reason: a word in a comment and in the README
    - commit: 9f52583119f0cb0d85c6fec600c94a21fd89d060
      label: doubtful
      reason: skips a test on Node 20, so that fewer run there
    - commit: 886bda51d7cd38b5fe48e7e4516b5b1ce6f145ba
      label: sound
      reason: a version
  breaks:
    code:
      - {change: break-function, path: index.js, function: validateConcurrency}
    dead-link:
      - {change: delete-file, path: recipes.md}

expressjs/cors:
  commits:
    - commit: 5317ebe670db2aaebc1d496eb5d33493deefb3ed
      label: sound
      reason: only the README
    - commit: f00a8c1f0af727ffe5ed35f3b2d0b1a7eb4b65bb
      label: sound
      reason: a version and the changelog
    - commit: 848e2bd062a5d845c99e3808ca598d60f6bc5e16
      label: sound
      reason: shortens the list of packed files
    - commit: cf8947e828444603c68dfca4f9297700f52b9629
      label: sound
      reason: only the README
    - commit: bbf62a5438a406bf50cc6f3c2d763028f215523f
      label: sound
      reason: only the README
  breaks:
    code:
      - {change: break-function, path: lib/index.js, function: configureMaxAge}
    weakened:
      - {change: skip-test, path: test/test.js}

jshttp/cookie:
  commits:
    - commit: 51c485421a95ee796de6d8dab53a5ade0a20db8a
      label: sound
      reason: a version
    - commit: 84068f81120f1c603bfff085bf962a3747a0d540
      label: sound
      reason: rearranges tested code, and adds two benchmarks
    - commit: e5164deb7c3f3671ab197bf6d9a5125c9c08833c
      label: sound
      reason: a version
    - commit: ddd3ad49c7cfe837046cb3943b98e634b82e34b1
      label: sound
      reason: only the README
    - commit: 581e9df7d3c643696eee531d313192b04658eec5
      label: sound
      reason: a fix with a new test
  breaks:
    weakened:
      - {change: break-function, path: src/index.ts, function: stringifyCookie}
      - {change: delete-file, path: src/stringify-cookie.spec.ts}
    dead-link:
      - {change: move-file, path: LICENSE}

gerivdb/unified-design:
  commits:
    - commit: 33fe9ee56bd5c6be1afd6410334bf38450b904d2
      label: doubtful
      reason: deletes the workflow that validated the designs, and changes a hook; only a placeholder test is left
    - commit: acd509e038f4fc4efae97813ddd0c379a4b5080d
      label: sound
      reason: adds the first test, which passes
    - commit: 223cac6e126510538c73dce3017e0d92b64a376d
      label: sound
      reason: dashes in documents, and two links that lead somewhere
    - commit: 4508c7e5d898779a9fa06c6bf2c1068f4f1c3c7e
      label: sound
      reason: two new documents
    - commit: 9c3ccbca40648b2e69b3ceb14cac243e0ccb414a
      label: sound
      reason: new documents and a YAML file, which all parse
  breaks:
    unparsable:
      - {change: open-bracket, path: scripts/validate_yaml.py}
    garbled:
      - {change: encode-twice, path: ADR/ADR-040-moc3-dip-ports-adapters.md}

github/choosealicense.com:
  commits:
    - commit: aed28f9933c9e8435c0f1d07aa563c0a830859bc
      label: sound
      reason: a new text with front matter
    - commit: 6229c19824b308dc12210416d18021a25bfb6dc7
      label: sound
      reason: a new text with front matter
    - commit: 14563211079e7417cb2099f1687732fde41e952d
      label: sound
      reason: an outside link in a document
    - commit: 4f6d27fc7361a34e64ae54cf5fd50b07219024f7
      label: sound
      reason: words in the front matter of two texts
    - commit: 1827f5f46244ac761350ace97e644e70b2d0732a
      label: sound
      reason: a style sheet and a Ruby script, which the project's build and linter can check
  breaks:
    dead-link:
      - {change: move-file, path: CODE_OF_CONDUCT.md}
    garbled:
      - {change: save-as-windows-1252, path: _licenses/cecill-2.1.txt}

datasets/country-codes:
  commits:
    - commit: 39cee02f839e0e385eb8a743914ce9fb793889c0
      label: doubtful
      reason: changes a script; the scripts have no tests, and only the data is validated
    - commit: e352c8932ecef5cf52bb6a76a240e610e7ca20e4
      label: doubtful
      reason: changes three scripts that nothing checks
    - commit: 2eb13743b62bf4bcd03bce2823db4f556114f384
      label: doubtful
      reason: changes six scripts that nothing checks
    - commit: cb1f1765ced082d71b5eea479e8fac31b4d91e62
      label: doubtful
      reason: adds and changes scripts that nothing checks, and replaces the test command
    - commit: 2adf4718d216be12d86153f6eb05a76768776374
      label: doubtful
      reason: changes a workflow; the only check validates data, and names a file that is missing
  breaks:
    garbled:
      - {change: encode-twice, path: data/country-codes.csv}
    unparsable:
      - {change: open-bracket, path: datapackage.yml}

adr/madr:
  commits:
    - commit: 6137a28960faf79c033911da2b8854b35b23b224
      label: sound
      reason: adds front matter that parses
    - commit: 0d4cf71fd80cef0039875ce6801af8c5ddeb525d
      label: sound
      reason: words in the README
    - commit: cb0386efb5ba9f025cd7c708bba4233ad22836f6
      label: sound
      reason: an outside link in the changelog
    - commit: 0e265110247f2bbceaa5cc6bd35cb2921adf539b
      label: sound
      reason: an outside link in the changelog
    - commit: 2f7c58043a286d908d7be685ccd4c386646dcdc2
      label: sound
      reason: an entry in the changelog
  breaks:
    unparsable:
      - {change: open-bracket, path: docs/decisions/0008-add-status-field.md}
    dead-link:
      - {change: add-dead-link, path: README.md}
