# Maintainers tidy up what others wrote: only the command lines that they add themselves are run.
name: edited-commands
ecosystem:
  app: ecos
  owners:
    octo: {kind: organization, enterprise: acme}
  users:
    anna: {enterprise: acme}
    zoe: {}
  repositories:
    octo/docs:
      visibility: public
      roles: {anna: admin}
      issues:
        - {numbers: 3-6, by: anna, title: "Chapter {number}"}
policy:
  owners: [octo]
  adopted: [octo]
acts:
  - {at: 2026-03-02T09:00:00Z, by: zoe, comment: "docs#3", body: "Write:\n```\n/ecos link #4 as uses\n```", as: fenced}
  - {at: 2026-03-02T09:10:00Z, by: anna, edit: fenced, body: "Write:\n\n/ecos link #4 as uses"}
  - {at: 2026-03-02T09:20:00Z, by: zoe, comment: "docs#3", body: "/ecos link #5 as uses", as: refused}
  - {at: 2026-03-02T09:30:00Z, by: anna, edit: refused, body: "/ecos link #5 as uses\n\n/ecos link #6 as uses"}
expect:
  - {kind: no-link, from: "docs#3", to: "docs#4", because: anna only took the code fence away}
  - {kind: no-link, from: "docs#3", to: "docs#5", because: zoe has no right to link}
  - {kind: link, from: "docs#3", to: "docs#6", relation: uses}
