# shellcheck shell=sh
#- after: practice start
# The page's verification is refused unless the second correction removes the writer again.
t_both region emission correct-writer entity-1 --year 2025 --writer verifier --document W-1
t_both region emission correct-writer entity-1 --year 2025 --document W-2
#- end
carbonledger emission why entity-1 2025 --changed --party verifier --key net/keys/verifier.key
#- output
...
corrections    unit-1 month 8, fuels.bituminous.amount: 104280 -> 110000 (The stock count shows more coal)
fetch          verification.txt:
                 carbonledger documents get --entity entity-1 --year 2025 ... --sha256 028c0fa758fe65d2
