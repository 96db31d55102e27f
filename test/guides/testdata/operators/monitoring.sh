#- before: practice stop beijing-1
carbonledger status --config net/wuhan-1.toml --check --ignore old_programs,missing_calendar >/dev/null
curl -fsS "http://$(t_setting wuhan-1 metrics-listen)/metrics" | grep '^carbonledger_serving'
#- output
carbonledger_serving 1
#- end
carbonledger practice stop
