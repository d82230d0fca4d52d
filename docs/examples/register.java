// Keeps a broker registered at every name server until it is told to end. See README.md. Java 11 or later: java register.java
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

class Register {
    static final String PLACE = "/api/v1/brokers/" + env("BROKER", "bridge-1") + "/members/0";
    static final String ADDRESS = env("ADDRESS", "127.0.0.1:10911");
    static final String MINE = "?brokerAddr=" + ADDRESS; // another program may have registered the name since
    static final String STATEMENT = "{\"clusterName\":\"DefaultCluster\",\"brokerAddr\":\"" + ADDRESS
        + "\",\"heartbeatTimeoutMillis\":" + env("TTL", "60000")
        + ",\"topicConfigTable\":{\"Bridged\":{\"readQueueNums\":4,\"writeQueueNums\":4}}}";
    static final Pattern NEXT = Pattern.compile("\"nextHeartbeatMillis\":(\\d+)");
    // HTTP/2 would go on using a connection that a firewall has dropped.
    static final HttpClient CLIENT = HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1)
        .connectTimeout(Duration.ofSeconds(5)).build();
    static final CountDownLatch OVER = new CountDownLatch(1);
    // Seconds; no longer than between heartbeats.
    static final int MAX_DELAY = Math.max(1, Math.min(15, Integer.parseInt(env("TTL", "60000")) / 3000));
    static final String TOKEN = env("TOKEN", "");
    static final String STATE = env("XDG_STATE_HOME", env("HOME", System.getProperty("user.home")) + "/.local/state");
    static final Path TOKEN_FILE = Path.of(env("TOKEN_FILE", STATE + "/fingerpost/admin-token"));
    static volatile boolean refused;

    static String env(String name, String otherwise) {
        String value = System.getenv(name);
        return value == null || value.isEmpty() ? otherwise : value;
    }

    static HttpResponse<String> ask(String method, String url, String body) throws IOException, InterruptedException {
        String token = TOKEN.isEmpty() ? Files.readString(TOKEN_FILE).trim() : TOKEN;
        return CLIENT.send(HttpRequest.newBuilder(URI.create(url)).timeout(Duration.ofSeconds(10))
            .header("Authorization", "Bearer " + token).header("Content-Type", "application/json")
            .method(method, HttpRequest.BodyPublishers.ofString(body)).build(), HttpResponse.BodyHandlers.ofString());
    }

    static void keep(String server) throws InterruptedException {
        boolean known = false;
        int delay = 1;
        while (OVER.getCount() > 0) {
            String reason;
            try {
                HttpResponse<String> answer = known ? ask("POST", server + PLACE + "/heartbeat" + MINE, "") : ask("PUT", server + PLACE, STATEMENT);
                Matcher next = NEXT.matcher(answer.body());
                int status = answer.statusCode();
                if (status < 300 && next.find()) {
                    if (!known) {
                        System.out.println(server + " registered");
                    }
                    known = true;
                    delay = 1;
                    OVER.await((long) (Long.parseLong(next.group(1)) * ThreadLocalRandom.current().nextDouble(0.9, 1.1)), TimeUnit.MILLISECONDS);
                    continue;
                }
                boolean fromNameServer = answer.body().contains("\"urn:problem:"); // a proxy can send any status
                if (fromNameServer && status == 404 && known) { // forgotten, or restarted: register again
                    System.out.println(server + " has lost the registration");
                    known = false;
                    continue;
                }
                boolean temporary = status >= 500 || status == 408 || status == 429 || (status == 401 && TOKEN.isEmpty());
                if (fromNameServer && !temporary) {
                    System.out.println(server + " " + answer.body().trim());
                    refused = true;
                    if (known && status == 409) { // taken over: leave the other servers to the successor too
                        OVER.countDown();
                    }
                    return; // 409: another has the place
                }
                reason = "status " + status;
            } catch (IOException failure) {
                reason = failure.toString();
            }
            System.out.println(server + " " + reason + "; retrying in " + delay + " s");
            OVER.await(delay, TimeUnit.SECONDS);
            delay = Math.min(2 * delay, MAX_DELAY);
        }
        try {
            ask("DELETE", server + PLACE + MINE, "");
        } catch (IOException failure) {
            System.out.println(server + " " + failure);
        }
    }

    public static void main(String[] args) throws InterruptedException {
        if (TOKEN.isEmpty() && !Files.isReadable(TOKEN_FILE)) {
            System.err.println("cannot read " + TOKEN_FILE + ": set TOKEN or TOKEN_FILE");
            System.exit(1);
        }
        List<Thread> threads = new ArrayList<>();
        for (String server : env("NAMESERVERS", "http://127.0.0.1:8876").trim().split("\\s+")) {
            Thread thread = new Thread(() -> {
                try {
                    keep(server.replaceAll("/$", ""));
                } catch (InterruptedException e) {
                    Thread.currentThread().interrupt();
                }
            });
            thread.start();
            threads.add(thread);
        }
        // SIGTERM runs this before the process ends.
        Runtime.getRuntime().addShutdownHook(new Thread(() -> {
            OVER.countDown();
            for (Thread thread : threads) {
                try {
                    thread.join(15000);
                } catch (InterruptedException e) {
                    return;
                }
            }
        }));
        for (Thread thread : threads) {
            thread.join();
        }
        if (refused) {
            System.exit(1);
        }
    }
}
