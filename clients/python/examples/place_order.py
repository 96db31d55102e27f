"""Places and withdraws an order on a practice network: python place_order.py http://HOST:PORT"""

import sys

from carbonledger import Client, Genesis, Key

with Client(Genesis.read("net/genesis.toml"), sys.argv[1], "entity-1", Key.read("net/keys/entity-1.key")) as client:
    order = client.place("CEA23", "sell", 3000, "70.10")
    print(f"order {order.number} offers {order.remaining} t")
    client.withdraw(order)
