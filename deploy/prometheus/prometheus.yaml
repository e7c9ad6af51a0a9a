# Scrapes one group over TLS. Paths are relative to this file. Create the certificate with:
#   rsl-server certs client prometheus --role read-only
rule_files: [alerts.yaml]

scrape_configs:
  # The alerts expect one job per group, named rsl or rsl-SOMETHING.
  - job_name: rsl
    scrape_interval: 5s
    scheme: https
    tls_config:
      ca_file: certs/ca.crt
      cert_file: certs/client-prometheus.crt
      key_file: certs/client-prometheus.key
    # List every member, under a name that its certificate contains.
    static_configs:
      - targets: ['db1:8401', 'db2:8401', 'db3:8401']

  # List the --metrics address of each `backup --follow`, as in ['backup1:8402'].
  - job_name: rsl_archiver
    scrape_interval: 15s
    static_configs:
      - targets: []
