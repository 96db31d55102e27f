# shellcheck shell=sh
#- setup
t_network 1 --clock script --start 2024-12-02T09:00:00+08:00 --instrument CEA25:2025:70.00
t_documents
t_both ministry emission edition publish --year 2025 --document E-1
t_both region emission enrol entity-1 --year 2025 --document L-1
carbonledger emission template plant/2025.csv --sector power --year 2025 --example
t_as entity-1 emission file facilities plant/2025.csv
t_as entity-1 emission file plan plant/2025.csv --file plant/plan.txt
t_as timekeeper clock set 2026-01-05T09:00:00+08:00
t_as entity-1 emission file month plant/2025.csv --month 1,2,3,4,5,6,7,8,9,10,11,12
t_as region emission finding close entity-1 1 2 3 4 5 6 7 8 9 10 --year 2025 --text accepted
t_as entity-1 emission file report plant/2025.csv --file plant/report.txt --declare --writer verifier
t_both region emission correct-writer entity-1 --year 2025 --document W-1
t_both region emission commission entity-1 --year 2025 --body verifier --document C-1
#- end
t_stop documents wuhan-1
