# Scrapes the services that are announced as services/SERVICE or services/SERVICE/INSTANCE.
scrape_configs:
  - job_name: services
    http_sd_configs:
      - url: http://localhost:7401/v1/prometheus?prefix=services/
        refresh_interval: 10s
        authorization:
          type: Bearer # Prometheus 2.42 has no default here
          credentials_file: discovery-token # beside this file
    relabel_configs:
      - source_labels: [__meta_roster_name]
        regex: services/([^/]+).*
        target_label: service
      # Without these rules, the metadata keys "job" and "instance" would let a service pose as another.
      - {target_label: job, replacement: services}
      - {action: labeldrop, regex: address|instance}
