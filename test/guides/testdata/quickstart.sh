#- after: kill -9
# The other validators need a moment to notice the loss, and one of them must lead.
t_await t_prints 'critical sites *Beijing Shanghai$' carbonledger status --config net/shanghai-1.toml
t_await t_prints '^leader *\(beijing\|shanghai\)-' carbonledger status --config net/shanghai-1.toml
