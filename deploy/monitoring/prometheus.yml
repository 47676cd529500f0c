# Scrapes the nodes of deploy/kubernetes/roster.yaml. For fixed hosts, replace dns_sd_configs with static_configs.
global:
  scrape_interval: 15s
  evaluation_interval: 15s

rule_files:
  - alerts.yml

scrape_configs:
  # The alerts and the dashboard tell clusters apart by their job. Begin its name with "roster".
  - job_name: roster
    scheme: https
    authorization:
      # The nodes' metrics token, which allows nothing else. Do not use the admin token.
      credentials_file: /etc/prometheus/roster/metrics-token
    tls_config:
      # The certificates of cert-manager.yaml and of `roster certs roster` have this name. If each node
      # has its own name in its certificate, replace both lines with "insecure_skip_verify: true".
      ca_file: /etc/prometheus/roster/ca.crt
      server_name: roster
    dns_sd_configs:
      - names: [roster-headless.default.svc.cluster.local]
        type: A # AAAA if the pods have IPv6 addresses
        port: 7201
