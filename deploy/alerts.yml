# Alert rules for Prometheus: name this file under `rule_files`, and scrape /metrics as the job `ecos`.
# ecos_waiting and ecos_waiting_seconds leave out what waits on purpose: updates in muted threads, all that is
# for a suspended installation, and imports that lack only what GitHub does not show ecos.
groups:
  - name: ecos
    rules:
      - alert: EcosDown
        expr: up{job="ecos"} == 0
        for: 5m
      - alert: EcosWebhooksMissing # GitHub sent them, and they did not arrive: look at the proxy
        expr: ecos_webhooks_missing > 0
        for: 30m
      - alert: EcosRefusesWebhooks # a wrong secret, or limits that are too low
        expr: sum by (outcome) (increase(ecos_webhooks_total{outcome!~"committed|ignored|not-listed"}[15m])) > 5
      - alert: EcosIsBehind # something fails, or GitHub's rate limit holds it back: `ecos status`
        expr: max by (what) (ecos_waiting_seconds{what!="parked"}) > 3600
        for: 15m
      - alert: EcosParkedWebhooks # a person decides: `ecos parked`
        expr: ecos_waiting{what="parked"} > 0
      - alert: EcosDeadJobs # a person decides: `ecos jobs`
        expr: ecos_jobs{state="dead"} > 0
      - alert: EcosMessagingFails # mostly Redis: `ecos doctor`
        expr: ecos_messaging_faults > 0
        for: 5m
