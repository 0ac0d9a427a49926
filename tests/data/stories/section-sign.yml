# A section sign is an ordinary character: on a line that names an item, beside a command, and in a table.
name: section-sign
ecosystem:
  app: ecos
  owners: {octo: {kind: organization}}
  users: {anna: {}, zoe: {}}
  repositories:
    octo/docs:
      visibility: public
      roles: {anna: admin}
      issues:
        - {numbers: 1-9, by: anna, title: "T {number}"}
policy: {owners: [octo], adopted: [octo], checks: gate}
acts:
  - {at: 2026-03-02T08:00:00Z, by: anna, require: docs, check: "ecos / dependencies"}
  - {at: 2026-03-02T09:00:00Z, by: anna, open-pull: docs, number: 10, title: P, body: "Depends-On: #1\n\nAs in §3 of #2."}
  - {at: 2026-03-02T09:10:00Z, by: anna, comment: "docs#3", body: "See §4 of #2\n\n/ecos status", as: cmd}
  - {at: 2026-03-02T09:20:00Z, by: anna, comment: "docs#4", body: "Depends on #5"}
  - {at: 2026-03-02T09:30:00Z, by: zoe, comment: "docs#6", body: "| rule | where |\n|---|---|\n| order | §4 |"}
expect:
  - {kind: link, from: "docs#10", to: "docs#1", relation: depends-on}
  - {kind: check, on: "docs#10", is: failure}
  - {kind: no-mergeable, on: "docs#10"}
  - {kind: reply, to: cmd}
  - {kind: link, from: "docs#4", to: "docs#5", relation: depends-on}
