# The story `github` in French.
name: github-fr

ecosystem:
  app: ecos
  owners:
    shop: {kind: organization}
  users: {marie: {}, paul: {}}
  repositories:
    shop/core: &private {visibility: private, roles: {marie: admin, paul: write}}
    shop/web: *private
    shop/guide: *private

policy:
  owners: [shop]
  adopted: [shop]
  trust: [["shop/*"]]
  share_code: [["shop/*"]]
  merge: true
  language: fr

acts:
  - {at: 2026-03-02T21:00:00Z, by: marie, write: guide, path: README.md, body: "# The shop\n"}

expect:
  - {kind: comment, on: "core#1", contains: 5 sur 5}
