// Reads lines of JSON {root, proof, key, value?}, all in hexadecimal, and prints
// for each whether @confio/ics23 with its tendermintSpec is shown that key has
// this value, or without value that key is absent. It ends with an error where
// protobufjs would write a proof in other bytes.
"use strict";

const { ics23, tendermintSpec, verifyMembership, verifyNonMembership } = require("@confio/ics23");
const { createInterface } = require("readline");

const bytes = (hex) => Buffer.from(hex, "hex");

function answer({ root, proof, key, value }) {
  const decoded = ics23.CommitmentProof.decode(bytes(proof));
  // A blinded proof ends with its opening in field 15, which the library skips.
  const known = ics23.CommitmentProof.encode(decoded).finish();
  const opening = bytes(proof).subarray(known.length);
  if (!bytes(proof).subarray(0, known.length).equals(known) || (opening.length > 0 && opening[0] !== (15 << 3 | 2))) {
    throw new Error(`not the encoding of protobufjs: ${proof}`);
  }
  return value === undefined
    ? verifyNonMembership(decoded, tendermintSpec, bytes(root), bytes(key))
    : verifyMembership(decoded, tendermintSpec, bytes(root), bytes(key), bytes(value));
}

createInterface({ input: process.stdin }).on("line", (line) => {
  console.log(answer(JSON.parse(line)));
});
