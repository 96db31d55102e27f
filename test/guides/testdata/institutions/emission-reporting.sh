# shellcheck shell=sh
#- setup
t_network 1 --clock script --start 2024-12-02T09:00:00+08:00 --instrument CEA25:2025:70.00
t_documents
t_both ministry emission edition publish --year 2025 --document E-1
t_both region emission enrol entity-1 --year 2025 --document L-1
#- end
t_stop documents wuhan-1
