# A Prometheus configuration for one carbonledger network. Replace the targets and the manual's address.
global:
  scrape_interval: 15s
  evaluation_interval: 15s
  external_labels:
    # Alerts link to the runbook here. "carbonledger web" serves the manual at /en/guides.
    manual: https://ledger.example/en/guides

rule_files:
  - /usr/share/carbonledger/monitoring/alerts.yml

alerting:
  alertmanagers:
    - static_configs:
        - targets: ["127.0.0.1:9093"]

scrape_configs:
  - job_name: carbonledger
    # Validators speak TLS to other machines. This file holds the tls.pem of every validator, one after the other.
    scheme: https
    tls_config:
      ca_file: /etc/prometheus/carbonledger-validators.pem
    static_configs:
      - targets: ["wuhan-1.example:7081", "wuhan-2.example:7081", "shanghai-1.example:7081", "shanghai-2.example:7081", "beijing-1.example:7081"]

  - job_name: backup-carbonledger
    static_configs:
      - targets: ["backup.example:7082"]

  # Every instance of the document service. Delete this job if you run none.
  - job_name: documents-carbonledger
    static_configs:
      - targets: ["documents.example:7083"]

  # The public site, if it has its own certificate and site-metrics-listen.
  # - job_name: site-carbonledger
  #   static_configs:
  #     - targets: ["10.0.9.2:7084"]

  # Every instance of your keeper, if your institution is one.
  # - job_name: keeper-carbonledger
  #   static_configs:
  #     - targets: ["10.0.9.3:7085"]
