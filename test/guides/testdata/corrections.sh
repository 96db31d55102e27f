# shellcheck shell=sh
#- after: application decide entity-1/S-2
carbonledger emission status 2025 --party region --key net/keys/region.key
carbonledger query obligations 2025
#- output
...
entity-1  done ... 2,366,974 ...
...
entity-1: 11,628 t of the obligation for 2025 come from a correction of 2025: they are covered (deadline 2027-03-06).
...
#- after: obligation correct
carbonledger query corrections entity-2
#- output
...
Verified emissions: entity-2, 2025 (after its close); recorded on 2027-01-05 by region
  emissions: 85,000 t -> 85,600 t
  obligation: 85,000 t -> 85,600 t
  supplementary obligation: 0 t -> 600 t
  deadline: none -> 2027-03-06
...
