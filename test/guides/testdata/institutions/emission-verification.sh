# shellcheck shell=sh
#- after: practice start
# The page's verification is refused unless the second correction removes the writer again.
t_both region emission correct-writer entity-1 --year 2025 --writer verifier --document W-1
t_both region emission correct-writer entity-1 --year 2025 --document W-2
