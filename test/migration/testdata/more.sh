# shellcheck shell=bash
# Runs under release f66bc66 after its guide, in the same shell, on 2025-01-01. It adds what the guide leaves out.
both() { local who=$1; shift; as "$who" "$@" --cosign "net/keys/$who-2.key" --yes; }
plant() { carbonledger "$@" --party plant --key net/keys/plant-2.key --yes; }
allocate() { issue "$@" --cosign net/keys/region.key; }
open() {
  carbonledger keys new "net/keys/$1.key" --work-factor 10
  as registry account open "$1" --role entity --name "$1" --region region --uscc "$2" --sector "$3" \
    --proven "$(carbonledger keys prove "net/keys/$1.key" --party "$1")" --yes
}
owes() {
  as verifier verification record --entity "$1" --year "$2" --tonnes "$3" --report report.pdf --yes
  as region obligation set --entity "$1" --year "$2" --tonnes "$3" --yes
}

open mill @USCC1 cement
open merged @USCC2 power
open closed @USCC3 power

# An open obligation, partly surrendered, and a negative adjustment.
owes entity-1 2024 30,000
as entity-1 surrender --instrument CEA22 --tonnes 12,345 --year 2024 --application S-9 --yes
both region application decide entity-1/S-9 --approve
allocate --stage adjustment --to entity-1 --instrument CEA22 --tonnes=-200 --document A-1

# Units in the province's account, and a receivable of an entity that holds nothing.
allocate --stage final --to region --beneficiary mill --instrument CEA23 --tonnes 7,000 --document A-2
allocate --stage adjustment --to mill --instrument CEA22 --tonnes=-40 --document A-3

# A closed year with a shortfall that is deducted, and one that is not.
as ministry parameter set obligation.deadline.2022 2024-12-31 --from 2025-01-01 --yes
owes entity-2 2022 900
owes mill 2022 500
as registry year close 2022 --yes
both region deduction record --entity entity-2 --year 2022 --document D-1

# Pledges and freezes: standing, released, and partly lifted.
as entity-1 pledge create P-1 --pledgee bank --instrument CEA22 --tonnes 3,000 --condition 'loan, "L-7"' --yes
as entity-1 pledge create P-2 --pledgee bank --instrument CEA22 --tonnes 500 --condition L-8 --yes
as bank pledge release P-2 --yes
as court freeze F-1 --holder entity-1 --instrument CEA22 --tonnes 2,000 --yes
as court unfreeze F-1 --tonnes 600 --yes

# A merger and a closed account.
allocate --stage final --to merged --instrument CEA22 --tonnes 4,000 --document A-4
as bank deposit --to merged --yuan 77.70 --yes
owes merged 2024 1,500
both registry account merge --from merged --to entity-2 --document M-1 --cosign net/keys/region.key
both registry account close closed --document C-1

# CCER of two holders, and settings of accounts.
as ccer-exchange ccer trade CCER-0017-2024 --seller plant --buyer mill --tonnes 500 --price 85.00 \
  --cosign net/keys/plant-2.key --cosign net/keys/mill.key --yes
as registry account restrict entity-2 --restriction trading --document R-1 --yes
plant account change plant --contact 'Compliance desk'
as ministry parameter set carryover.base 12000 --from 2025-01-01 --yes

# Still waiting: the first export must refuse it.
as entity-1 surrender --instrument CEA22 --tonnes 5 --year 2024 --application S-10 --yes
