"""caller.py GENESIS ADDRESSES PARTY KEY [PENDING]

Makes one trading call for each line of JSON on standard input, and prints one line with its outcome.
"""

import json
import sys

from carbonledger import ApiError, Client, Genesis, Key, OutcomeUnknown, Rejected, Unavailable

genesis, addresses, party, key = sys.argv[1:5]
pending = sys.argv[5] if len(sys.argv) > 5 else None

# A call whose answers are lost lasts as long as the timeout.
with Client(Genesis.read(genesis), addresses, party, Key.read(key), pending=pending, timeout=1) as client:
    for line in sys.stdin:
        call = json.loads(line)
        terms = call["instrument"], "buy", call["tonnes"], call["price"]
        reference = call["reference"] or None
        try:
            if not reference and client.pending():  # calling again would be a new order
                receipt = client.submit(client.pending()[0])
            elif call["kind"] == "take":
                receipt = client.take(*terms, partial=True, reference=reference).receipt
            else:
                receipt = client.place(*terms, reference=reference).receipt
            print("booked", receipt.reference, flush=True)
        except Rejected as error:
            print("rejected", repr(str(error)), flush=True)
        except (OutcomeUnknown, Unavailable, ApiError) as error:  # the last two say nothing about earlier calls
            print("unknown", type(error).__name__, repr(str(error)), flush=True)
