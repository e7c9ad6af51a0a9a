# Scrapes the members of compose.yaml, without TLS.
global:
  scrape_interval: 5s

rule_files: [alerts.yaml]

scrape_configs:
  - job_name: rsl
    static_configs:
      - targets: ['rsl-1:8401', 'rsl-2:8401', 'rsl-3:8401']
