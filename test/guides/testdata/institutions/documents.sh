#- after: carbonledger documents verify
carbonledger reads --entity entity-1 --party entity-1 --key net/keys/entity-1.key
