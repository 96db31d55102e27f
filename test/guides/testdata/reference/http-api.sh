# shellcheck shell=sh
#- after: practice stop shanghai-1
t_await t_prints NOT_CURRENT curl -sS "${at:?}/v1/parties"
