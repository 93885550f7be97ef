package io.raftlock.client.internal.bridge;

import java.io.IOException;
import java.net.InetAddress;
import java.net.NetworkInterface;
import java.net.SocketException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.stream.Stream;

/**
 * Finds this machine's host name, or else one of its addresses. Avoids DNS, because a lookup takes
 * half a minute if the machine's own name does not resolve.
 */
final class MachineName {
    private static final Path LINUX_HOSTNAME = Path.of("/proc/sys/kernel/hostname");

    private MachineName() {}

    static String find() {
        return find(System.getenv(), LINUX_HOSTNAME);
    }

    static String find(Map<String, String> environment, Path file) {
        return Stream.of(
                        environment.getOrDefault("HOSTNAME", ""),
                        environment.getOrDefault("COMPUTERNAME", ""),
                        readOrEmpty(file))
                .filter(name -> !name.isBlank())
                .findFirst()
                .orElseGet(MachineName::address);
    }

    private static String readOrEmpty(Path file) {
        try {
            return Files.readString(file).strip();
        } catch (IOException notLinux) {
            return "";
        }
    }

    private static String address() {
        try {
            return NetworkInterface.networkInterfaces()
                    .flatMap(NetworkInterface::inetAddresses)
                    .filter(each -> !each.isLoopbackAddress() && !each.isLinkLocalAddress())
                    .map(InetAddress::getHostAddress)
                    .findFirst()
                    .orElse("unknown");
        } catch (SocketException noInterfaces) {
            return "unknown";
        }
    }
}
