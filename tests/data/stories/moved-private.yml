# A master issue moves from one private repository to another, whose readers may not see what ecos had written on it.
name: moved-private
ecosystem:
  app: ecos
  owners:
    octo: {kind: organization, enterprise: acme}
  users:
    anna: {enterprise: acme}
    bob: {enterprise: acme}
  repositories:
    octo/vault:
      visibility: private
      roles: {anna: admin}
      issues:
        - {number: 3, by: anna, title: Locks, body: "- [ ] Keys (#4)"}
        - {number: 4, by: anna, title: Keys of the safe, body: Keys.}
    octo/shop:
      visibility: private
      roles: {anna: admin, bob: read}
      issues:
        - {number: 1, by: anna, title: Till, body: A till.}
policy:
  owners: [octo]
  adopted: [octo]
  master_issues: ["octo/vault#3"]
acts:
  - {at: 2026-03-02T09:00:00Z, by: anna, comment: "vault#3", body: "Depends on #4"}
  - {at: 2026-03-02T09:10:00Z, by: anna, comment: "vault#3", body: "/ecos status #4", as: asked}
  - {at: 2026-03-02T10:00:00Z, by: anna, transfer: "vault#3", to: octo/shop}
  - {at: 2026-03-02T11:00:00Z, by: anna, comment: "shop#2", body: "/ecos status", as: after}
expect:
  - {kind: reply, to: after, because: what is asked after the move is answered}
  - {kind: comment, on: "shop#2", count: 1, because: what ecos wrote before the move is gone}
  - {kind: no-pinned, on: "shop#2"}
