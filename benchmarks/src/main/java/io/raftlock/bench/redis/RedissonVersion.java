package io.raftlock.bench.redis;

import io.raftlock.client.RaftLockClient;
import io.raftlock.harness.host.Folders;
import io.raftlock.harness.host.Programs;
import io.raftlock.redisson.RedissonLocks;

import java.io.File;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/** A version of Redisson with its own dependencies, and the load that runs on it. */
record RedissonVersion(String name, String classPath) {
    private static final Duration FETCH_BOUND = Duration.ofMinutes(10);
    private static final String COPY_DEPENDENCIES =
            "org.apache.maven.plugins:maven-dependency-plugin:3.9.0:copy-dependencies";

    /** The logger comes first, so that its version of the SLF4J API wins. */
    private static final String POM =
            """
            <project>
              <modelVersion>4.0.0</modelVersion>
              <groupId>io.raftlock</groupId>
              <artifactId>redisson-load</artifactId>
              <version>1</version>
              <dependencies>
                <dependency>
                  <groupId>org.slf4j</groupId>
                  <artifactId>slf4j-simple</artifactId>
                  <version>2.0.17</version>
                </dependency>
                <dependency>
                  <groupId>org.redisson</groupId>
                  <artifactId>redisson</artifactId>
                  <version>VERSION</version>
                </dependency>
              </dependencies>
            </project>
            """;

    /** Fetches the version into the cache with Maven, unless it is there. */
    static RedissonVersion fetch(String name, Path cache, Path load) throws IOException {
        Path folder = Files.createDirectories(cache.resolve(name));
        Path lib = folder.resolve("lib");
        if (!Files.isDirectory(lib)) {
            System.out.println("Fetching Redisson " + name + " ...");
            Path pom = Files.writeString(folder.resolve("pom.xml"), POM.replace("VERSION", name));
            Path partial = folder.resolve("partial");
            Folders.delete(partial);
            List<String> command = new ArrayList<>(List.of("mvn", "-B", "-ntp", "-q", "-f"));
            command.addAll(
                    List.of(pom.toString(), COPY_DEPENDENCIES, "-DoutputDirectory=" + partial));
            Programs.check(FETCH_BOUND, command, "");
            Files.move(partial, lib);
        }
        return new RedissonVersion(name, lib.resolve("*") + File.pathSeparator + load);
    }

    /**
     * Copies this program's jar into the folder, away from the libraries that its manifest names.
     * They include another Redisson and another Netty.
     */
    static Path copyLoad(Path folder) throws IOException {
        Path jar = Path.of(System.getProperty("java.class.path"));
        return Files.copy(jar, folder.resolve("load.jar"), StandardCopyOption.REPLACE_EXISTING);
    }

    private static String jarOf(Class<?> type) {
        return Path.of(
                        URI.create(
                                type.getProtectionDomain()
                                        .getCodeSource()
                                        .getLocation()
                                        .toString()))
                .toString();
    }

    /** Returns the command that runs {@link RedissonLoad}. */
    List<String> command(
            String lockPrefix, List<Integer> sentinelPorts, List<String> wrappedEndpoints) {
        List<String> command = new ArrayList<>(List.of(Programs.ofJdk("java")));
        command.addAll(Programs.SMALL_JVM);
        command.addAll(
                List.of(
                        "-XX:MaxDirectMemorySize=512m",
                        "-Dorg.slf4j.simpleLogger.showDateTime=true",
                        "-Dorg.slf4j.simpleLogger.dateTimeFormat=HH:mm:ss.SSS",
                        "-D"
                                + RedissonLoad.WRAP_PROPERTY
                                + "="
                                + String.join(",", wrappedEndpoints),
                        "-cp",
                        String.join(
                                File.pathSeparator,
                                classPath,
                                jarOf(RaftLockClient.class),
                                jarOf(RedissonLocks.class)),
                        RedissonLoad.class.getName(),
                        lockPrefix));
        sentinelPorts.forEach(port -> command.add("redis://127.0.0.1:" + port));
        return command;
    }
}
