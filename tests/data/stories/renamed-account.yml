# An organization is renamed: what it had goes on under its new name, and old names in texts and in the policy mean the same.
name: renamed-account
ecosystem:
  app: ecos
  owners:
    acme: {kind: organization, enterprise: acme}
  users:
    mara: {enterprise: acme}
  repositories:
    acme/hub:
      visibility: public
      roles: {mara: admin}
      issues:
        - {numbers: 1-9, by: mara, title: "Plan {number}"}
    acme/quince:
      visibility: public
      roles: {mara: admin}
      issues:
        - {numbers: 1-9, by: mara, title: "Jam {number}"}
    acme/cellar:
      visibility: private
      roles: {mara: admin}
      issues:
        - {numbers: 1-3, by: mara, title: "Jar {number}"}
    acme/attic:
      visibility: private
      roles: {mara: admin}
      issues:
        - {numbers: 1-3, by: mara, title: "Lid {number}"}
policy:
  owners: [acme]
  adopted: [acme]
  repositories: {acme/quince: [jam]}
  master_issues: ["acme/hub#1"]
  trust: [[acme/cellar, acme/attic]]
acts:
  - {at: 2026-03-02T09:00:00Z, by: mara, comment: "quince#1", body: "Part of: acme/hub#1"}
  - {at: 2026-03-02T10:00:00Z, by: mara, rename-account: acme, login: zenith}
  - {at: 2026-03-02T10:01:00Z, by: mara, comment: "quince#2", as: old, body: "/ecos link acme/hub#1 as part-of"}
  - {at: 2026-03-02T10:02:00Z, by: mara, comment: "quince#3", as: new, body: "/ecos link zenith/hub#1 as part-of"}
  - {at: 2026-03-02T10:03:00Z, by: mara, comment: "hub#2", body: "Uses: jam#4 and acme/quince#5"}
  - {at: 2026-03-02T10:04:00Z, by: mara, comment: "hub#3", body: "Uses: {web}/acme/quince/issues/6"}
  - {at: 2026-03-02T10:05:00Z, by: mara, comment: "cellar#1", as: trusted, body: "/ecos link attic#1 as uses"}
expect:
  - {kind: link, from: "quince#1", to: "hub#1", relation: part-of}
  - {kind: link, from: "quince#2", to: "hub#1", relation: part-of}
  - {kind: link, from: "quince#3", to: "hub#1", relation: part-of}
  - {kind: link, from: "hub#2", to: "quince#4", relation: uses}
  - {kind: link, from: "hub#3", to: "quince#6", relation: uses}
  - {kind: reply, to: old, contains: Linked}
  - {kind: reply, to: new, contains: Linked}
  - {kind: reply, to: trusted, contains: Linked}
  - {kind: comment, on: "hub#1", contains: "0 of 3 done", because: the roll-up is written on}
  - {kind: no-link, from: "hub#9", to: "quince#9"}
