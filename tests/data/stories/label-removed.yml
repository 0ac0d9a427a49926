# A person may remove a label that ecos added. The audit does not count it as lost.
name: label-removed
ecosystem:
  app: ecos
  owners: {mill: {kind: organization}}
  users: {ada: {}}
  repositories:
    mill/gear:
      visibility: public
      roles: {ada: admin}
      issues:
        - {number: 1, by: ada, title: Axle}
        - {number: 2, by: ada, title: Wheel, body: "Blocked by #1"}
policy: {owners: [mill], adopted: [mill], blocked_label: blocked}
acts:
  - {at: 2026-03-03T09:01:00Z, by: ada, unlabel: "gear#2", name: blocked}
expect:
  - {kind: link, from: "gear#2", to: "gear#1", relation: depends-on}
