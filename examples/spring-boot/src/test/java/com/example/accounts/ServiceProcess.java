package com.example.accounts;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.net.ServerSocket;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;

/** An instance of the service, in a process of its own. */
record ServiceProcess(Process process, int port) {
    private static final HttpClient HTTP = HttpClient.newHttpClient();

    /** Starts the service with these arguments, and its log in the folder. */
    static ServiceProcess start(Path folder, List<String> arguments) throws IOException {
        int port = freePort();
        List<String> command =
                new ArrayList<>(
                        List.of(
                                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                                // The optimizing compiler would only slow down such a short run.
                                "-XX:TieredStopAtLevel=1",
                                "-XX:+UseSerialGC",
                                "-jar",
                                System.getProperty("accounts.jar"),
                                "--server.port=" + port));
        command.addAll(arguments);
        Process process =
                new ProcessBuilder(command)
                        .redirectErrorStream(true)
                        .redirectOutput(folder.resolve("service-" + port + ".log").toFile())
                        .start();
        return new ServiceProcess(process, port);
    }

    static int freePort() throws IOException {
        try (ServerSocket free = new ServerSocket(0)) {
            return free.getLocalPort();
        }
    }

    /** Returns whether the deposit was confirmed. One that fails may have been made. */
    boolean deposit(Duration limit) {
        return succeeds(
                HttpRequest.newBuilder(uri("/accounts/7/deposits"))
                        .header("Content-Type", "application/json")
                        .POST(HttpRequest.BodyPublishers.ofString("1"))
                        .timeout(limit)
                        .build());
    }

    boolean isReady() {
        return succeeds(
                HttpRequest.newBuilder(uri("/actuator/health"))
                        .timeout(Duration.ofSeconds(10))
                        .build());
    }

    private static boolean succeeds(HttpRequest request) {
        try {
            return HTTP.send(request, HttpResponse.BodyHandlers.discarding()).statusCode() == 200;
        } catch (IOException failure) {
            return false;
        } catch (InterruptedException interrupted) {
            Thread.currentThread().interrupt();
            return false;
        }
    }

    private URI uri(String path) {
        return URI.create("http://127.0.0.1:" + port + path);
    }

    void awaitReady() throws InterruptedException {
        while (!isReady()) {
            assertThat(process.isAlive()).as("the service runs").isTrue();
            TimeUnit.MILLISECONDS.sleep(100);
        }
    }

    void signal(String name) throws IOException, InterruptedException {
        new ProcessBuilder("sh", "-c", "kill -s " + name + " " + process.pid()).start().waitFor();
    }

    /** Ends the service as a deployment does. */
    void stop() throws IOException, InterruptedException {
        signal("TERM");
        assertThat(process.waitFor(40, TimeUnit.SECONDS)).as("the service has ended").isTrue();
    }
}
