# shellcheck shell=sh
#- before: --timeout 2s
for t_name in shanghai-1 shanghai-2; do
  t_await t_prints "$t_name: no quorum" carbonledger status
done
