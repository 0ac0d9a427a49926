# Two new private repositories, in which `ecos doctor --trial` can be rehearsed.
name: trial

ecosystem:
  app: ecos
  owners:
    noor: {kind: user}
  users: {}
  repositories:
    noor/ecos-trial-core: {visibility: private}
    noor/ecos-trial-app: {visibility: private}
