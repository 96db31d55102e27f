# shellcheck shell=sh
#- end
curl -fsS -H 'Content-Type: application/json' --data '{"limit":10}' "${at:?}/carbonledger.api.notices.v1.Notices/ListNotices"
carbonledger practice stop shanghai-1 beijing-1
t_await t_prints NOT_CURRENT curl -sS "$at/v1/parties"
curl -sS "$at/v1/parties?role=region"
curl -fsS "$at/v1/parties?role=region&allow_stale=true"
#- output
{"page":{"height":...,..."notices":[]}...
{"code":"unavailable","message":"wuhan-1 does not serve; its data may be out of date: ...","reason":"NOT_CURRENT",...
{"page":{"height":...
