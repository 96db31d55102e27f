#- end
carbonledger desk --party entity-1 --key net/keys/entity-1.key --no-browser --pending pending >desk.log 2>&1 &
desk=$!
t_await grep http:// desk.log
curl -fsSL --cookie-jar cookies "$(grep -m1 -o 'http://[^ ]*' desk.log)" >home.html
grep -q 'Entity 1' home.html
kill "$desk"
t_gone "$desk"
