# Scrapes the services that are announced as services/SERVICE or services/SERVICE/INSTANCE.
scrape_configs:
  - job_name: services
    http_sd_configs:
      - &roster
        url: http://localhost:7401/v1/prometheus?prefix=services/
        refresh_interval: 10s
        authorization:
          type: Bearer # Prometheus 2.42 has no default here
          credentials_file: discovery-token # beside this file
    relabel_configs:
      - {action: drop, source_labels: [actuator_prometheus], regex: .+}
      - &service
        source_labels: [__meta_roster_name]
        regex: services/([^/]+).*
        target_label: service
      # Without these rules, the metadata keys "job" and "instance" would let a service pose as another.
      - {target_label: job, replacement: services}
      - {action: labeldrop, regex: address|instance}

  # The Spring starter announces the URL of /actuator/prometheus.
  - job_name: spring-services
    http_sd_configs: [*roster]
    # A metric's own labels win over the target's. Unlike honor_labels, this protects "job" and "instance".
    metric_relabel_configs:
      - {action: labelmap, regex: '((exported_)*(job|instance))', replacement: __tmp_$1}
      - {action: labelmap, regex: 'exported_([^_].*)'}
      - {action: labeldrop, regex: 'exported_[^_].*'}
      - {action: labelmap, regex: '__tmp_(.+)'}
      - {action: labeldrop, regex: '__tmp_.+'}
    relabel_configs:
      - {action: keep, source_labels: [actuator_prometheus], regex: .+}
      - *service
      - {target_label: job, replacement: services}
      - {source_labels: [__address__], target_label: instance}
      - {source_labels: [actuator_prometheus], regex: '(https?)://.+', target_label: __scheme__}
      - {source_labels: [actuator_prometheus], regex: 'https?://([^/]+).*', target_label: __address__}
      - {source_labels: [actuator_prometheus], regex: 'https?://[^/]+(/.*)', target_label: __metrics_path__}
      - {action: labeldrop, regex: address|status|secure|management_port|actuator_prometheus}
