#- after: carbonledger query money
carbonledger submit two.tx --journal sent.journal
carbonledger submit two.tx --journal sent.journal
carbonledger deposit --to entity-2 --yuan 1.00 --party bank --key net/keys/bank.key --out unsent.tx --yes
carbonledger receipt unsent.tx  # exit code 4
#- output
...
two.tx: accepted at height ... (from the journal)
...
