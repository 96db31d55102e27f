# shellcheck shell=sh
#- end
t_await t_prints 'Cosigned by' curl -fsS http://127.0.0.1:8080/en/log
t_prints 'Practice network' curl -fsS http://127.0.0.1:8080/en/
kill "$(cat web.pid)"
