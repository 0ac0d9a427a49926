# Two people take a sentence to its merge, and use only GitHub. bot/lab/from_github/story.py has what they do,
# and bot/lab/examples/cards.yml the code and the plan.
name: github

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

acts:
  - {at: 2026-03-02T21:00:00Z, by: marie, write: guide, path: README.md, body: "# The shop\n"}

expect:
  - {kind: comment, on: "core#1", contains: 5 of 5}
