#- setup
t_network 3
mv carbonledger.toml wuhan-1.toml
carbonledger status --config wuhan-1.toml --wait --check

#- end
curl -fsS "http://$(t_setting wuhan-1 metrics-listen)/metrics" | grep '^carbonledger_serving'
#- output
carbonledger_serving 1
