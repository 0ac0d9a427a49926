# Five private repositories. bot/lab/runs/night.py opens the issues, and has the outages.
name: night

ecosystem:
  app: ecos
  owners:
    shop: {kind: organization}
  users: {marie: {}, paul: {}}
  repositories:
    shop/db: &private {visibility: private, roles: {marie: admin, paul: write}}
    shop/api: *private
    shop/web: *private
    shop/app: *private
    shop/docs: *private

policy:
  owners: [shop]
  adopted: [shop]
  agent_rules: {label: false}  # every issue here is meant for the runner
  trust: [["shop/*"]]

acts:
  - {at: 2026-03-02T21:00:00Z, by: marie, write: docs, path: index.md, body: "The shop\n"}

expect:
  - {kind: no-text, contains: the gateway does not answer, because: the output of agents is not written on GitHub}
