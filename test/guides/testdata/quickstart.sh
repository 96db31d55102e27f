#- after: kill -9
# The other validators need a moment to notice the loss.
t_await t_prints 'critical sites *Beijing Shanghai$' carbonledger status

#- before: carbonledger query money
t_await t_prints '150.00' carbonledger query money --party entity-1 --key net/keys/entity-1.key
