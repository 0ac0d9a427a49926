# What ecos suggests after a link takes back that link alone: not the other direction, nor what a person made on GitHub.
name: unlink
ecosystem:
  app: ecos
  owners:
    octo: {kind: organization, enterprise: acme}
  users:
    anna: {enterprise: acme}
  repositories:
    octo/docs:
      visibility: public
      roles: {anna: admin}
      issues:
        - {numbers: 1-4, by: anna, title: "Chapter {number}"}
policy:
  owners: [octo]
  adopted: [octo]
acts:
  - {at: 2026-03-02T09:00:00Z, by: anna, comment: "docs#1", body: "/ecos link #2 as uses"}
  - {at: 2026-03-02T09:10:00Z, by: anna, comment: "docs#2", body: "/ecos link #1 as uses"}
  - {at: 2026-03-02T09:20:00Z, by: anna, block: "docs#1", on: "docs#2"}
  - {at: 2026-03-02T09:30:00Z, by: anna, comment: "docs#3", body: "/ecos unlink docs#2 as uses from docs#1", as: undone}
expect:
  - {kind: reply, to: undone}
  - {kind: no-link, from: "docs#1", to: "docs#2", relation: uses}
  - {kind: link, from: "docs#2", to: "docs#1", relation: uses}
  - {kind: link, from: "docs#1", to: "docs#2", relation: depends-on}
  - {kind: native, from: "docs#1", to: "docs#2", relation: blocked-by}
