import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyFactory;
import java.security.MessageDigest;
import java.security.Signature;
import java.security.spec.EdECPrivateKeySpec;
import java.security.spec.NamedParameterSpec;
import java.time.Duration;
import java.util.Arrays;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;
import javax.crypto.Mac;
import javax.crypto.spec.SecretKeySpec;

/** Signs a listed order and submits it, with JDK 17 and no libraries. docs/format.md defines every byte. */
public final class PlaceOrder {
    private static final String USAGE =
        "usage: java PlaceOrder.java GENESIS KEY PARTY REFERENCE YYYYMMDD INSTRUMENT buy|sell FEN TONNES URL...";
    private static final Pattern CHAIN_ID = Pattern.compile("(?m)^chain_id\\s*=\\s*[\"']([^\"']+)");
    private static final Pattern KEY = Pattern.compile("public: ed25519:([0-9a-f]{64})\\s+protected: no\\s+([0-9a-f]{64})");
    private static final Set<Long> RETRY_REASONS = Set.of(259L, 264L); // LEDGER_TIME_BEHIND, BLOCK_FULL
    private static final int ATTEMPTS = 30;

    private record Receipt(long height, long reason, String subject, long order) {}

    private PlaceOrder() {}

    public static void main(String[] args) throws GeneralSecurityException, InterruptedException {
        try {
            System.exit(run(args));
        } catch (IOException e) {
            System.err.println("cannot read " + e.getMessage());
        } catch (IllegalArgumentException e) {
            System.err.println(e instanceof NumberFormatException ? USAGE : e.getMessage());
        }
        System.exit(2);
    }

    private static int run(String[] args) throws GeneralSecurityException, IOException, InterruptedException {
        int side = args.length < 10 ? 0 : List.of("buy", "sell").indexOf(args[6]) + 1;
        if (side == 0) {
            throw new IllegalArgumentException(USAGE);
        }
        String party = args[2], reference = args[3], instrument = args[5];
        long day = Integer.parseInt(args[4]), fen = Long.parseLong(args[7]), tonnes = Long.parseLong(args[8]);
        byte[] placeOrder = delimited(64,
            text(1, reference), integer(2, day), text(3, instrument), integer(4, side), integer(5, fen), integer(6, tonnes));
        byte[] transaction = sign(Path.of(args[0]), Path.of(args[1]), party, reference, placeOrder);
        Optional<Receipt> outcome = submit(transaction, List.of(args).subList(9, args.length));
        if (outcome.isEmpty()) {
            System.err.println("the outcome is unknown: run the same command again");
            return 3;
        }
        Receipt receipt = outcome.get();
        if (receipt.reason() != 0) {
            System.out.println("rejected for reason " + receipt.reason() + ": " + receipt.subject());
            return 1;
        }
        System.out.println("accepted at height " + receipt.height() + " as order " + receipt.order());
        return 0;
    }

    /** Returns a signed transaction. The same arguments give the same bytes. */
    private static byte[] sign(Path genesisFile, Path keyFile, String party, String reference, byte[] operation)
            throws GeneralSecurityException, IOException {
        byte[] genesis = Files.readAllBytes(genesisFile);
        var chain = CHAIN_ID.matcher(new String(genesis, UTF_8));
        if (!chain.find()) {
            throw new IllegalArgumentException(genesisFile + " has no chain_id: give the network's genesis.toml");
        }
        var key = KEY.matcher(new String(Files.readAllBytes(keyFile), UTF_8));
        if (!key.find()) {
            throw new IllegalArgumentException(keyFile + " is not an unencrypted Ed25519 key: give a practice network's key file");
        }
        byte[] network = MessageDigest.getInstance("SHA-256").digest(genesis);
        byte[] seed = HexFormat.of().parseHex(key.group(2));

        var hmac = Mac.getInstance("HmacSHA256");
        hmac.init(new SecretKeySpec(seed, "HmacSHA256"));
        hmac.update(join("carbonledger/salt/v1\0".getBytes(UTF_8), network, (party + "\0" + reference).getBytes(UTF_8)));
        byte[] salt = Arrays.copyOf(hmac.doFinal(), 16);
        byte[] body = join(text(1, chain.group(1)), text(2, party), text(3, reference), delimited(5, operation), delimited(6, salt));

        var signer = Signature.getInstance("Ed25519");
        signer.initSign(KeyFactory.getInstance("Ed25519").generatePrivate(new EdECPrivateKeySpec(NamedParameterSpec.ED25519, seed)));
        signer.update(join("carbonledger/tx/v1\0".getBytes(UTF_8), network, body));
        byte[] publicKey = join(integer(1, 1), delimited(2, HexFormat.of().parseHex(key.group(1))));
        return join(delimited(1, body), delimited(2, delimited(1, publicKey), delimited(2, signer.sign())));
    }

    /** Sends the same bytes to one validator after another. Returns nothing if the outcome stays unknown. */
    private static Optional<Receipt> submit(byte[] transaction, List<String> urls) throws InterruptedException {
        var http = HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();
        for (int attempt = 0; attempt < ATTEMPTS; attempt++) {
            if (attempt >= urls.size()) {
                Thread.sleep(1000);
            }
            String url = urls.get(attempt % urls.size()).replaceFirst("/$", "");
            var request = HttpRequest.newBuilder(URI.create(url + "/carbonledger.api.v1.Ledger/Submit"))
                .header("Content-Type", "application/proto")
                .timeout(Duration.ofSeconds(10))
                .POST(HttpRequest.BodyPublishers.ofByteArray(delimited(1, transaction)))
                .build();
            try {
                var response = http.send(request, HttpResponse.BodyHandlers.ofByteArray());
                if (response.statusCode() == 200) {
                    Fields r = new Fields(response.body()).message(1);
                    if (r.bytes(1).length > 0 && !RETRY_REASONS.contains(r.integer(4))) {
                        String subject = new String(r.bytes(6), UTF_8);
                        return Optional.of(new Receipt(r.integer(2), r.integer(4), subject, r.message(17).integer(3)));
                    }
                } else if (response.statusCode() != 429 && response.statusCode() < 500) {
                    throw new IllegalArgumentException("the request was refused: " + new String(response.body(), UTF_8));
                } else {
                    System.err.println(url + ": " + new String(response.body(), UTF_8));
                }
            } catch (IOException e) {
                System.err.println(url + ": " + e);
            }
        }
        return Optional.empty();
    }

    // The canonical encoding has the fields in ascending order, and leaves out zeros and empty texts.

    private static byte[] integer(int field, long value) {
        return value == 0 ? join() : join(varint(field << 3), varint(value));
    }

    private static byte[] text(int field, String value) {
        return value.isEmpty() ? join() : delimited(field, value.getBytes(UTF_8));
    }

    private static byte[] delimited(int field, byte[]... parts) {
        byte[] content = join(parts);
        return join(varint(field << 3 | 2), varint(content.length), content);
    }

    private static byte[] varint(long value) {
        var out = new ByteArrayOutputStream();
        for (; value >>> 7 != 0; value >>>= 7) {
            out.write((int) (value & 127 | 128));
        }
        out.write((int) value);
        return out.toByteArray();
    }

    private static byte[] join(byte[]... parts) {
        var out = new ByteArrayOutputStream();
        Arrays.stream(parts).forEach(out::writeBytes);
        return out.toByteArray();
    }

    /** A decoded message, with the last value of each field. The schema has only varints and delimited fields. */
    private static final class Fields {
        private final Map<Long, Long> integers = new HashMap<>();
        private final Map<Long, byte[]> contents = new HashMap<>();

        Fields(byte[] encoded) {
            for (var in = ByteBuffer.wrap(encoded); in.hasRemaining(); ) {
                long tag = readVarint(in), value = readVarint(in);
                if ((tag & 7) == 0) {
                    integers.put(tag >>> 3, value);
                } else {
                    byte[] content = new byte[Math.toIntExact(value)];
                    in.get(content);
                    contents.put(tag >>> 3, content);
                }
            }
        }

        long integer(long field) {
            return integers.getOrDefault(field, 0L);
        }

        byte[] bytes(long field) {
            return contents.getOrDefault(field, new byte[0]);
        }

        Fields message(long field) {
            return new Fields(bytes(field));
        }

        private static long readVarint(ByteBuffer in) {
            long value = 0;
            for (int shift = 0; ; shift += 7) {
                byte next = in.get();
                value |= (next & 127L) << shift;
                if (next >= 0) {
                    return value;
                }
            }
        }
    }
}
