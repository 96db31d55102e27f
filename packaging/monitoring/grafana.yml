# Copy to /etc/grafana/provisioning/dashboards/carbonledger.yml.
apiVersion: 1
providers:
  - name: carbonledger
    folder: carbonledger
    type: file
    options:
      path: /usr/share/carbonledger/monitoring/dashboards
